//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// In the simulator, each payment type is mapped to the ledger account with its id.
const (
	paymentTypes     = ", paymentTypes: {default: 1, bluebank: 2, greenbank: 2, internal: 3}"
	clearingAccounts = ", clearingAccounts: {default: 1, bluebank: 2, greenbank: 2, internal: 3}"
)

// fineractHub is a hub with legs on a simulated Fineract. The payee has an account at each bank.
type fineractHub struct {
	hookHub
	core *fineractdouble.Server

	mu       sync.Mutex
	requests []string
	delay    time.Duration
}

// startFineractHub adds settings to both account systems, and green to the payer's tenant.
func startFineractHub(t *testing.T, settings, green string) *fineractHub {
	h := &fineractHub{core: fineractdouble.New(fineractdouble.Options{
		Tenants: []string{dev.PayerBank, dev.PayeeBank}, User: "hub",
		Password: "hub",
	})}
	for _, a := range [][2]string{{dev.PayerBank, dev.Payer}, {dev.PayerBank, dev.Payee}, {dev.PayeeBank, dev.Payee}} {
		err := h.core.OpenAccount(fineractdouble.Account{
			Tenant: a[0], ExternalID: a[0] + a[1], Holder: "Ada", Opening: cash.Amount{Minor: 100_000, Currency: "USD"},
			Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: a[1]}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.mu.Lock()
		if !r.URL.Query().Has("orderBy") || r.URL.Query().Has("types") { // not the scan for stale holds
			h.requests = append(h.requests, r.Method+" "+r.URL.Path)
		}
		delay := h.delay
		h.mu.Unlock()
		if strings.Contains(r.URL.Path, "/parties/") {
			time.Sleep(delay)
		}
		h.core.ServeHTTP(w, r)
	}))
	system := func(tenant string) string {
		return fmt.Sprintf("accountSystem: {kind: fineract, url: %q, tenant: %s, user: hub, password: hub%s}", server.URL+fineractdouble.Root,
			tenant, settings)
	}
	h.hookHub = startLegs(t, system(dev.PayerBank)+", "+green, system(dev.PayeeBank))
	return h
}

// pay makes a payment to a bank, and returns its requests to Fineract.
func (h *fineractHub) pay(id, bank, amount string) []string {
	h.mu.Lock()
	h.requests = nil
	h.mu.Unlock()
	h.expectEnd(h.Begin(id, dev.TransferBody(amount, "USD"), "X-PayeeDFSP-ID: "+bank), "COMMITTED")
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.requests
}

func TestAPaymentMakesFewCallsToFineract(t *testing.T) {
	for _, c := range []struct {
		name, settings, bank string
		calls, postings      int
	}{
		{"between banks", "", dev.PayeeBank, 8, 3},
		{"between banks with payment types", paymentTypes, dev.PayeeBank, 8, 3},
		{"inside a bank with payment types", paymentTypes, dev.PayerBank, 5, 1},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			h := startFineractHub(t, c.settings, "")
			h.pay("first", c.bank, "1.00") // reads the business date
			requests := h.pay("second", c.bank, "1.00")
			if listed := strings.Join(requests, "\n"); len(requests) > c.calls || strings.Count(listed, "POST") != c.postings {
				t.Errorf("expected %d calls with %d postings, got\n%s", c.calls, c.postings, listed)
			}
			time.Sleep(time.Second)
			h.ExpectReconciled(dev.PayerBank, "")
			h.ExpectReconciled(c.bank, "")
		})
	}
}

func TestFeesReachFineractsLedgerAndReconcileOnALaggingBusinessDate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFineractHub(t, paymentTypes+clearingAccounts, strings.Replace(feeHook, "feeAccount: fees", `feeAccount: "gl:7"`, 1))
		for _, bank := range []string{dev.PayerBank, dev.PayeeBank} {
			h.core.SetBusinessDate(bank, time.Now().AddDate(0, 0, -2))
		}
		h.pay("between", dev.PayeeBank, "50.00")
		h.pay("inside", dev.PayerBank, "50.00")
		got := fmt.Sprint(h.core.LedgerBalance(dev.PayerBank, 7), h.core.LedgerBalance(dev.PayerBank, 3),
			h.core.LedgerBalance(dev.PayerBank, 2), h.core.LedgerBalance(dev.PayeeBank, 2))
		if got != "150 0 5000 -5000" {
			t.Errorf("fee income, internal clearing and the two banks' positions are %s", got)
		}
		time.Sleep(time.Second)
		h.ExpectReconciled(dev.PayerBank, "")
		h.ExpectReconciled(dev.PayeeBank, "")
	})
}

func TestASlowFineractIsWaitedForAsLongAsItsTimeout(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFineractHub(t, ", timeout: 20s", "")
		h.mu.Lock()
		h.delay = 15 * time.Second
		h.mu.Unlock()
		h.pay("slow", dev.PayeeBank, "1.00")
	})
}

func TestAMSCheckReportsOnATenantsFineract(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFineractHub(t, ", paymentTypes: {default: 1, bluebnak: 2}", "")
		check := "ams check greenbank --config " + h.config
		expectOutput(t, h.Process, check, "ok permissions", "bluebnak is neither a rail", "1 warnings, 0 failed")

		text, err := os.ReadFile(h.config)
		if err == nil {
			err = os.WriteFile(h.config+".wrong", []byte(strings.ReplaceAll(string(text), "default: 1", "default: 40")), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		expectOutput(t, h.Process, check+".wrong", "failed payment types: Fineract has no payment type 40 fix: create it", "checks failed")
		expectOutput(t, h.Process, "ams check redbank --config "+h.config, `no tenant "redbank"`)
	})
}
