package payments_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// inDoubtSince says whether a transfer is in doubt because of faults that hit the operation and the question for its
// status.
func inDoubtSince(t *testing.T, p *dev.Process) func(dev.Transfer) bool {
	return func(shown dev.Transfer) bool { return shown.Code() == "IN_DOUBT" && hit(t, p) >= 2 }
}

// money is Process.Money when so many cents have moved and nothing is held.
func money(cents int) string {
	left := 100_000 - cents
	return fmt.Sprintf("green %d.%02d (held 0.00), blue %d.%02d", left/100, left%100, cents/100, cents%100)
}

func setFaults(t *testing.T, p *dev.Process, faults ...dev.Fault) {
	t.Helper()
	body, err := json.Marshal(map[string]any{"faults": append([]dev.Fault{}, faults...)})
	if err != nil {
		t.Fatal(err)
	}
	if a := p.Ask(http.MethodPut, "/sim/faults", string(body)); a.Status != http.StatusOK {
		t.Fatalf("the faults are refused: %d %s", a.Status, a.Body)
	}
}

// hit counts the operations that the faults hit so far.
func hit(t *testing.T, p *dev.Process) (n int) {
	t.Helper()
	var plan struct{ Faults []struct{ Hit int } }
	a := p.Ask(http.MethodGet, "/sim/faults", "")
	a.JSON(t, &plan)
	for _, f := range plan.Faults {
		n += f.Hit
	}
	return n
}

// hookHub is a hub whose tenants are in a configuration file.
type hookHub struct {
	taskHub
	config string
	client *sdk.Client
}

// startBound is startHooks without the fee account.
func startBound(t *testing.T, green, blue string, flags ...string) hookHub {
	h := hookHub{config: filepath.Join(t.TempDir(), "payhub.yaml")}
	h.t = t
	h.bind(green, blue)
	h.Process = dev.Start(t, "", append(flags, "--config", h.config)...)
	var err error
	if h.client, err = hubtest.Dial(h.Addresses.GRPC); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.client.Close() })
	h.run("deploy", filepath.Join(dev.Root(), "examples", "fees-and-limits"))
	return h
}

func (h hookHub) bind(green, blue string) {
	text := fmt.Sprintf("hub: {tenants: [{%s}, {%s}]}\n", strings.Trim("id: greenbank, "+green, ", "), strings.Trim("id: bluebank, "+blue, ", "))
	if err := os.WriteFile(h.config+".new", []byte(text), 0o600); err != nil {
		h.t.Fatal(err)
	}
	if err := os.Rename(h.config+".new", h.config); err != nil {
		h.t.Fatal(err)
	}
}

func (h hookHub) cancel(id string) {
	h.t.Helper()
	view, err := h.client.Lookup(h.t.Context(), sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: id})
	if err == nil {
		err = h.client.Cancel(h.t.Context(), view.Key)
	}
	if err != nil {
		h.t.Fatal(err)
	}
}

// startLegs starts a hub with the default flow, and with settings for its two tenants.
func startLegs(t *testing.T, green, blue string) hookHub {
	return startBound(t, green, blue)
}

// onFineract returns the flags of a hub whose two tenants have their accounts at a mock of Fineract.
func onFineract(t *testing.T) []string { return onFineractCharging(t, 0) }

// onFineractCharging is onFineract with a withdrawal charge, in cents.
func onFineractCharging(t *testing.T, charge int64) []string {
	t.Helper()
	_, flags := startFineract(t, charge)
	return flags
}

// startFineract is onFineractCharging that also returns the simulator.
func startFineract(t *testing.T, charge int64) (*fineractdouble.Server, []string) {
	t.Helper()
	core := fineractdouble.New(fineractdouble.Options{
		Tenants: []string{dev.PayerBank, dev.PayeeBank}, User: "hub", Password: "hub", Now: time.Now, WithdrawalFee: charge,
	})
	server, tenants := hubtest.NewServer(t, core), ""
	for _, bank := range [][3]string{{dev.PayerBank, dev.Payer, dev.PayeeBank}, {dev.PayeeBank, dev.Payee, dev.PayerBank}} {
		err := core.OpenAccount(fineractdouble.Account{
			Tenant: bank[0], ExternalID: bank[0] + "-1", Holder: "Ada", Opening: cash.Amount{Minor: 100_000, Currency: "USD"},
			Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: bank[1]}},
		})
		if err != nil {
			t.Fatal(err)
		}
		tenants += fmt.Sprintf("{id: %s, defaultPayee: %s, accountSystem: {kind: fineract, url: %q, tenant: %[1]s, user: hub, password: hub}},",
			bank[0], bank[2], server.URL+fineractdouble.Root)
	}
	return core, []string{"--hub.tenants", "[" + tenants + "]"}
}

// refund has bluebank refund an amount, and returns the state that the refund ends in.
func refund(t *testing.T, p *dev.Process, original, callerID, amount string) string {
	t.Helper()
	a := p.Ask(http.MethodPost, "/channel/transfer/"+original+"/refund", fmt.Sprintf(`{"amount":{"amount":%q,"currency":"USD"}}`, amount),
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+callerID, "Content-Type: application/json")
	var shown dev.Transfer
	if a.JSON(t, &shown); a.Status != http.StatusOK {
		return fmt.Sprint(a.Status, a.Body)
	}
	testkit.Eventually(t, "the refund ends", func() bool {
		p.Ask(http.MethodGet, "/channel/transfer/"+shown.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &shown)
		return shown.CompletedTimestamp != nil
	})
	return shown.TransferState
}

// taskHub drives user tasks through the REST API and the command line.
type taskHub struct {
	*dev.Process
	t *testing.T
}

// run runs a command that must succeed, and returns its output.
func (h taskHub) run(args ...string) string {
	h.t.Helper()
	r := dev.Run(h.t, nil, append(args, "--address", h.Addresses.GRPC, "--http-address", h.Addresses.HTTP)...)
	if r.Code != 0 {
		h.t.Fatalf("%v: %+v", args, r)
	}
	return r.Out
}
