//go:build slow

package years

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// example is a folder of examples, with what its README tells a tenant to set up.
type example struct {
	folder string
	// settings are lines of greenbank's. They may name the rails wallets and bank.
	settings []string
	// accounts are opened at greenbank, beside ada's.
	accounts []string
	play     func(s *site, outside *providers)
}

var examples = []example{
	{"merchant-sweep", []string{"flows: {rail-collection: merchant-sweep}"}, []string{"shop"}, playSweep},
	{"payout-fallback", []string{"flows: {payment-transfer: payout-fallback}"}, []string{"withdrawals"}, playFallback},
	{"standing-order", []string{"grants: [" + rentGrant("v1") + ", " + rentGrant("v2") + "]"}, nil, playStandingOrder},
}

func TestTheExamplesRunOnTheHubOfInit(t *testing.T) {
	for _, e := range examples {
		hubtest.Run(t, e.folder, func(t *testing.T) {
			s, outside := newSite(t, ""), &providers{results: map[string]string{}}
			s.payee = "27713803912"
			url := hubtest.NewServer(t, outside).URL
			rails := fmt.Sprintf("rails: [{id: wallets, kind: http, url: %q}, {id: bank, kind: http, url: %q}]", url+"/wallets", url+"/bank")
			must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(append(e.settings, rails)...), 0o600))
			secrets := t.TempDir()
			must(t, os.WriteFile(filepath.Join(secrets, "NOTICE_URL"), []byte(url+"/notices"), 0o600))
			s.flags = []string{"--connectors.secrets", secrets, "--connectors.http.hosts", "[127.0.0.1]"}
			s.start()
			s.runApproved(admin, "deploy "+filepath.Join(dev.Root(), "examples", e.folder))
			s.openCustomers()
			for _, account := range e.accounts {
				s.act("account open " + account + " --tenant greenbank --holder Holder --currency USD --alias ACCOUNT_ID:" + account)
			}
			e.play(s, outside)
		})
	}
}

// providers are both rails, and the service that tells customers. A rail rejects each party whose id ends with 9.
type providers struct {
	mu sync.Mutex
	// results has those of the operations, by their paths. events has the payouts that were made, and the notices.
	results map[string]string
	events  []string
}

func (p *providers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var body struct {
		Kind, Notice string
		Party        struct{ PartyIdentifier string }
		Amount       struct{ Amount string }
	}
	text, _ := io.ReadAll(r.Body)
	_ = json.Unmarshal(text, &body) // A query has no body.
	service, _, _ := strings.Cut(r.URL.Path[1:], "/")
	switch {
	case service == "notices":
		p.events = append(p.events, body.Notice)
		return
	case strings.HasSuffix(r.URL.Path, "/capabilities"):
		fmt.Fprintf(w, `{"operations":["payout","collect"],"idempotent":true,"issuer":%q}`, service)
		return
	case p.results[r.URL.Path] != "":
	case r.Method != http.MethodPut:
		fmt.Fprint(w, `{"state":"none"}`)
		return
	case strings.HasSuffix(body.Party.PartyIdentifier, "9"):
		p.results[r.URL.Path] = `{"state":"rejected","code":"ACCOUNT_CLOSED"}`
	default:
		p.results[r.URL.Path] = fmt.Sprintf(`{"state":"done","providerReference":"R-%d"}`, len(p.results))
		p.events = append(p.events, strings.Join([]string{service, body.Kind, body.Party.PartyIdentifier, body.Amount.Amount}, " "))
	}
	fmt.Fprint(w, p.results[r.URL.Path])
}

// expect lets the hub work, and compares what has happened since the last call.
func (p *providers) expect(t *testing.T, want ...string) {
	t.Helper()
	time.Sleep(10 * time.Second)
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Equal(p.events, want) {
		t.Errorf("the providers have seen %q, want %q", p.events, want)
	}
	p.events = nil
}

func (s *site) expectBalance(account, want string) {
	s.t.Helper()
	listed := s.run(operator, "account list --tenant greenbank")
	if !regexp.MustCompile(`(?m)^` + account + ` .* ` + regexp.QuoteMeta(want) + ` USD`).MatchString(listed) {
		s.t.Errorf("%s must have %s:\n%s", account, want, listed)
	}
}

func playSweep(s *site, outside *providers) {
	collect := func(phone string) string {
		const order = `{"from":{"type":"MSISDN","id":%q,"institution":"wallets"},"to":{"type":"ACCOUNT_ID","id":"shop"},` +
			`"amount":"40.00","currency":"USD"}`
		return uuid.FindString(s.post("/v1/payments", phone, fmt.Sprintf(order, phone)))
	}
	collect("254711111119")
	outside.expect(s.t)
	id := collect("254711111111")
	outside.expect(s.t, "wallets collect 254711111111 40.00", "wallets payout 254700000001 40.00")
	s.expectBalance("shop", "0.00")
	s.until("payout", operator, "transfer money", id)

	s.act("transfer return --return-id chargeback " + id) // The shop owes the reversal, and its wallet keeps the sweep.
	s.until("shop", operator, "transfer receivables")
	s.act("account fund shop --tenant greenbank --amount 10.00 --currency USD --reference top-up")
	collect("254711111112") // It pays the other 30.00, and is not swept.
	outside.expect(s.t, "wallets collect 254711111112 40.00")
	s.expectBalance("shop", "10.00")
	collect("254711111113")
	outside.expect(s.t, "wallets collect 254711111113 40.00", "wallets payout 254700000001 40.00")
	s.expectBalance("shop", "10.00")
}

func playFallback(s *site, outside *providers) {
	withdraw := func(wallet, account string) string {
		const order = `{"from":{"type":"MSISDN","id":%q},"to":{"type":"ACCOUNT_ID","id":"withdrawals","institution":"greenbank"},` +
			`"amount":"30.00","currency":"USD","metadata":{"wallet":%q,"bankAccount":%q}}`
		return uuid.FindString(s.post("/v1/payments", wallet+account, fmt.Sprintf(order, s.payer, wallet, account)))
	}
	withdraw("254700000002", "1001")
	outside.expect(s.t, "wallets payout 254700000002 30.00")
	withdraw("254700000009", "1001")
	outside.expect(s.t, "bank payout 1001 30.00", "PAID_TO_BANK")
	failed := withdraw("254700000009", "1009")
	outside.expect(s.t, "NOT_PAID")
	s.act("transfer refund " + failed)
	outside.expect(s.t)
	s.expectBalance("ada", "940.00")
	s.expectBalance("withdrawals", "0.00")
}

func rentGrant(version string) string {
	return `{process: standing-order, version: ` + version + `, payer: ada, limit: {period: month, amount: "500.00", currency: USD},` +
		` payees: [{type: MSISDN, id: "27713803912", institution: bluebank}]}`
}

// The limit would allow a second payment in each month, so only the key prevents one.
func playStandingOrder(s *site, _ *providers) {
	untilRent := func(month time.Month) time.Duration {
		return time.Until(time.Date(2000, month, 1, 9, 0, 0, 0, time.UTC))
	}
	expectPaid := func(months, runs int) {
		s.t.Helper()
		time.Sleep(30 * time.Second)
		s.expectBalance("ada", fmt.Sprint(1000-250*months, ".00"))
		if listed := s.listed(operator); len(listed) != months {
			s.t.Errorf("after %d months the payments are %v", months, listed)
		}
		if listed := s.run(operator, "instance list --state COMPLETED --limit 1000"); strings.Count(listed, "standing-order") != runs {
			s.t.Errorf("the process must have run %d times:\n%s", runs, listed)
		}
	}
	s.pass(untilRent(time.January) - time.Minute)
	time.Sleep(untilRent(time.January))
	must(s.t, s.node.Kill(s.dir, grpcAddress, httpAddress, managementAddress)) // A graceful stop writes to the archive too.
	s.start()
	expectPaid(1, 1)

	model, err := os.ReadFile(filepath.Join(dev.Root(), "examples/standing-order/standing-order.bpmn"))
	must(s.t, err)
	changed := strings.Replace(string(model), `value="v1"`, `value="v2"`, 1)
	must(s.t, os.WriteFile(s.path("standing-order.bpmn"), []byte(changed), 0o600))
	s.runApproved(admin, "deploy "+s.path("standing-order.bpmn"))
	expectPaid(1, 1)

	// The restored timer fires again for February.
	s.pass(untilRent(time.February) - 5*time.Minute)
	s.run(admin, "backup create")
	backups := s.completeBackups()
	time.Sleep(untilRent(time.February))
	expectPaid(2, 2)
	s.stop()
	s.loseEngine()
	backup := fmt.Sprint("--backup ", slices.Max(backups))
	s.run("", "backup restore", backup, s.archive(), "--replace --data", s.path("data/node-0"))
	s.run("", "operations rewind --without-stream --from", s.backups, backup, s.stores())
	s.start()
	s.act("backup recover")
	expectPaid(2, 2)
}
