//go:build integration || slow

package payments_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestHooksOnFineract(t *testing.T) {
	for _, scheme := range []string{"local", "mojaloop"} {
		hubtest.Run(t, scheme, func(t *testing.T) {
			core := fineractdouble.New(fineractdouble.Options{Tenants: []string{dev.PayerBank, dev.PayeeBank}, User: "hub", Password: "hub", Now: time.Now})
			accounts := []fineractdouble.Account{
				{Tenant: dev.PayerBank, ExternalID: "payer", Opening: cash.Amount{Minor: 100_000}, Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: dev.Payer}}},
				{Tenant: dev.PayeeBank, ExternalID: "payee", Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: dev.Payee}}},
				{Tenant: dev.PayerBank, ExternalID: "fees"},
			}
			for _, a := range accounts {
				a.Holder, a.Opening.Currency = "Ada", "USD"
				if err := core.OpenAccount(a); err != nil {
					t.Fatal(err)
				}
			}
			url := hubtest.NewServer(t, core).URL + fineractdouble.Root
			tenant := func(id string) string {
				return fmt.Sprintf("scheme: %s, accountSystem: {kind: fineract, url: %q, tenant: %s, user: hub, password: hub}", scheme, url, id)
			}
			const hooks = ", hooks: {payer: {screening: {process: screen}, fees: {decision: fees-and-limits}, feeAccount: fees, notification: {process: sms}}}"
			h := startBound(t, tenant(dev.PayerBank)+hooks, tenant(dev.PayeeBank))
			h.deployWorkerHook("screen")
			h.deployWorkerHook("sms")

			for n, c := range []struct{ amount, screening, want string }{
				{"50.00", `{"allowed":true}`, "COMMITTED"},
				{"20.00", `{"allowed":false}`, "ABORTED SCREENING_REJECTED"},
				{"100.01", `{"allowed":true}`, "ABORTED OVER_LIMIT"},
				{"50.00", `{"allowed":true}`, "COMMITTED"},
			} {
				if n == 3 { // Fineract has no idempotency keys, so a blind retry would credit the fee twice
					setFaults(t, h.Process, dev.Fault{Kind: "answer-lost-after-commit", Target: "greenbank/credit", Count: 1})
				}
				id := h.Begin(fmt.Sprint(n), dev.TransferBody(c.amount, "USD"))
				h.complete(h.nextJob("screen"), c.screening)
				h.expectEnd(id, c.want)
				job := h.nextJob("sms")
				if !strings.Contains(job.Variables, `"state":"`+strings.Fields(c.want)[0]+`"`) || !strings.Contains(job.Variables, id) {
					t.Errorf("the notification of %s got %s", c.want, job.Variables)
				}
				h.complete(job, "{}")
			}

			for i, want := range []int64{89_850, 10_000, 150} {
				a := accounts[i]
				books, err := fineract.New(fineract.Options{URL: url, Tenant: a.Tenant, User: "hub", Password: "hub", Notes: guard.NewMemory()})
				if err != nil {
					t.Fatal(err)
				}
				if got, _ := books.Balance(t.Context(), ams.Account(a.ExternalID)).Value(); got.Available.Minor != want || got.Held.Minor != 0 {
					t.Errorf("%s has %+v, want %d cents and no hold", a.ExternalID, got, want)
				}
			}
			time.Sleep(time.Second)
			h.ExpectReconciled(dev.PayerBank, "")
			h.ExpectReconciled(dev.PayeeBank, "")
		})
	}
}
