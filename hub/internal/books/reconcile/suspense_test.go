package reconcile

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	model "github.com/payhub/payhub/internal/payment"
)

func (w *world) Balance(_ context.Context, account ams.Account) ams.Outcome[ams.Balance] {
	balance := usd(0)
	for _, p := range w.postings {
		if p.Account == account {
			balance.Minor += p.Amount.Minor
		}
	}
	return ams.Done(ams.Balance{Account: account, Ledger: balance})
}

func TestASuspenseAccountIsComparedWithItsOpenItems(t *testing.T) {
	withBank(t, "stranded money", false, func(t *testing.T, m *month) {
		tenant := m.service.Tenants["green"]
		tenant.SuspenseAccounts = map[string]string{"USD": "suspense"}
		m.service.Tenants["green"] = tenant
		found := func() (details []string) {
			time.Sleep(time.Minute)
			details = m.reconcile("green", january(5), nil, "").Warnings
			for _, c := range m.openBreaks() {
				details = append(details, c.Break.Detail)
			}
			return details
		}
		suspense := func(id string, cents int64) model.Leg {
			l := m.leg(id, "green/suspense", cents)
			l.Role = model.RoleSuspense
			return l
		}
		arrival := m.settle(m.begin("", m.leg("payer", "green/bank", -20_00), suspense("payee", 20_00)))
		expect(t, fmt.Sprint(found()), "[]")

		assignment := m.begin(arrival, suspense("payer", -15_00), m.leg("payee", "green/a", 15_00))
		m.save(assignment)
		m.books["green"].post("", "suspense", -15_00, "0s") // the books are ahead of the journal
		expect(t, fmt.Sprint(found()), "[the suspense account for USD differs from its open items, which payments in flight may explain]")
		m.books["green"].post("", "suspense", 15_00, "0s")
		assigned := m.settle(assignment)
		expect(t, fmt.Sprint(found()), "[]")

		// This assignment does not record that it is one, so no open item has the money of its refund.
		m.settle(m.begin(assigned, m.leg("payer", "green/a", -15_00), m.leg("payee", "green/suspense", 15_00)))
		const warning = "the suspense account has 20.00 USD, and its open items have 5.00 USD"
		expect(t, fmt.Sprint(found()), "["+warning+" the suspense account has 15.00 USD that no open item accounts for. "+
			"If it has other uses, name another in suspenseAccounts]")
		m.decide(m.openBreaks()[0], nil)
		expect(t, fmt.Sprint(found()), "["+warning+"]")
		expect(t, fmt.Sprint(m.reconcile("green", january(5), nil, "").Breaks), "0")
		m.books["green"].post("", "suspense", -16_00, "0s")
		expect(t, found()[1], "the suspense account lacks 1.00 USD of its open items")
		m.books["green"].post("", "suspense", 1_00, "0s")
		expect(t, fmt.Sprint(found()), "[]")

		// An account that the settings no longer name may have other money, but not less than its items.
		tenant.SuspenseAccounts["USD"] = "another"
		m.books["green"].post("", "suspense", 100_00, "0s")
		expect(t, fmt.Sprint(found()), "[]")
		m.books["green"].post("", "suspense", -102_00, "0s")
		expect(t, found()[1], "the suspense account lacks 2.00 USD of its open items")
	})
}
