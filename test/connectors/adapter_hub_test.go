//go:build integration || slow

package connectors

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// Each archive has the unchanged Go scaffolds of a release. Its rail has a provider in memory, and pays either singly or in bulk.
func TestAdaptersOfTheReleasesPayThroughTheHub(t *testing.T) {
	archives, _ := filepath.Glob("testdata/adapters-*.tar.gz")
	tests, err := os.Getwd()
	if err != nil || len(archives) == 0 {
		t.Fatalf("no archive was found: %v", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			a := adapters{project: project{t, t.TempDir(), tests}, identity: newIdentity(t), isPlain: true}
			a.must("tar", "-xzf", filepath.Join(tests, archive))
			a.shell("for kind in rail ams; do (cd $kind && go build -o adapter .); done")
			hub := a.startHub(a.start("ams", "SANDBOX=1 ./adapter"), map[string]adapterProcess{
				"single": a.start("rail", "./adapter"), "bulk": a.start("rail", "SUBMISSIONS=1 ./adapter"),
			})
			hub.payOut("single")
			hub.payBatch("bulk")
		})
	}
}

// payThroughAHub pays from the account system to the rail in both ways, and the day must reconcile with the rail's one statement.
func (a adapters) payThroughAHub() {
	system := a.start("ams", a.startSystem) // A new one, because the kit leaves holds.
	provider := a.freeAddress()
	a.launch(".", executable.Path(a.T)+" sim rail sample --currency USD --listen "+provider)
	rail := a.start("rail", a.startRail, "PROVIDER_URL=http://"+provider)
	hub := a.startHub(system, map[string]adapterProcess{"wallets": rail}, "hooks: {payer: {screening: {process: screen}}}")
	witnesses := a.startWitnesses(hub.process.Addresses.GRPC, hub.address)
	requestID, paymentID := hub.payOut("wallets")
	witnesses.follow(requestID, paymentID, hub.process, rail.Process)
	hub.payBatch("wallets")
	testkit.Succeeds(a.T, "the day is CLEAN", func() error {
		out, err := run(a.T, a.dir, []string{"PAYHUB_HTTP_ADDRESS=" + hub.address}, executable.Path(a.T),
			"reconcile", "--tenant", "acme", "--rail", "wallets", "--date", time.Now().UTC().Format(time.DateOnly))
		if err != nil || !strings.Contains(out, "CLEAN") {
			return fmt.Errorf("%v: %s", err, out)
		}
		return nil
	})
}

// adapterHub is a hub whose tenant acme reaches all its places through adapters. Its customer begins with 50.00 USD.
type adapterHub struct {
	adapters
	address string
	system  adapterProcess
	process *executable.Process
}

func (a adapters) startHub(system adapterProcess, rails map[string]adapterProcess, settings ...string) adapterHub {
	access := "kind: http"
	if !a.isPlain {
		access += fmt.Sprintf(", tls: {cert: %q, key: %q, ca: %q}, oauth: {tokenUrl: %q, clientId: hub, clientSecret: s}",
			a.hub.Cert, a.hub.Key, a.hub.CA, a.issuer+"/token")
	}
	var listed []string
	for id, rail := range rails {
		listed = append(listed, fmt.Sprintf("{id: %s, url: %q, %s}", id, rail.url, access))
	}
	places := fmt.Sprintf("accountSystem: {url: %q, %s}, rails: [%s]", system.url, access, strings.Join(listed, ", "))
	tenants := "[{id: acme, " + strings.Join(append(settings, places), ", ") + "}]"
	flags := executable.Dev("--data", a.TempDir(), "--hub.tenants", tenants, "--flows", a.tests+"/testdata/hooks")
	hub := executable.Start(a.T, executable.Command(executable.Path(a.T), flags...))
	a.expect("PUT "+system.url+"/sandbox/accounts/1001", `{"name":"Test","msisdn":"99910000001","currency":"USD","balance":"50"}`, 200)
	return adapterHub{a, hub.Addresses.HTTP, system, hub}
}

func (h adapterHub) call(method, path, body string) string {
	_, text := h.exchange(method, path, body)
	return text
}

// exchange uses the path as the idempotency key.
func (h adapterHub) exchange(method, path, body string) (*http.Response, string) {
	header := http.Header{"Platform-TenantId": {"acme"}, "Idempotency-Key": {path}, "Prefer": {"wait=5"}, "Traceparent": {traceParent}}
	return exchange(h.client, header, method+" http://"+h.address+path, body)
}

func (h adapterHub) hasBalance(amount string) bool {
	return regexp.MustCompile(`"balance":"` + amount + `0*"`).MatchString(h.expect("GET "+h.system.url+"/accounts/1001", "", 200))
}

func payoutOrder(rail, phone, amount string) string {
	const form = `{"from":{"type":"MSISDN","id":"99910000001"},"to":{"type":"MSISDN","id":%q,"institution":%q},"amount":%q,"currency":"USD"}`
	return fmt.Sprintf(form, phone, rail, amount)
}

// payOut pays a wallet for which the provider loses its response.
func (h adapterHub) payOut(rail string) (requestID, paymentID string) {
	response, body := h.exchange("POST", "/v1/payments", payoutOrder(rail, "99900000004", "10.25"))
	var created struct{ ID string }
	if err := json.Unmarshal([]byte(body), &created); err != nil || created.ID == "" {
		h.Fatalf("the payment was not created: %s", body)
	}
	testkit.Eventually(h.T, "the payment is committed and debited", func() bool {
		return strings.Contains(h.call("GET", "/v1/payments/"+created.ID, ""), `"COMMITTED"`) && h.hasBalance("39.75")
	})
	return response.Header.Get("X-Request-Id"), created.ID
}

// payBatch follows payOut, which must have made no submission.
func (h adapterHub) payBatch(rail string) {
	row := payoutOrder(rail, "99900000000", "1.25")
	h.call("POST", "/v1/batches", `{"payments":[`+row+`,{"reference":"second",`+row[1:]+`]}`)
	testkit.Eventually(h.T, "the batch is paid in one submission", func() bool {
		return strings.Count(h.call("GET", "/api/v1/submissions", ""), `"COMPLETED"`) == 1 && h.hasBalance("37.25")
	})
}
