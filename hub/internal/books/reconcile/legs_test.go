package reconcile

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// payOut adds the committed payment p of green. Its payer a pays 10.00 USD: 7.00 on a rail, a split of 2.00 and a fee of 1.00. The
// split's account was closed, so it went to suspense.
func (w *world) payOut() {
	leg := func(id string, side model.Side, role model.Role, account string, cents int64) model.Leg {
		amount := money.Amount{Minor: cents, Currency: "USD"}
		return model.Leg{ID: id, Side: side, Role: role, Account: account, Amount: amount, Place: model.Place{Tenant: "green"}}
	}
	p := &model.Payment{
		Legs: []model.Leg{
			leg("payer", model.Debit, model.RolePayer, "a", 1000), leg("payee", model.Credit, model.RolePayee, "", 700),
			leg("split", model.Credit, model.RoleSuspense, "suspense", 200), leg("levy", model.Credit, model.RoleFee, "fees", 100),
		},
		Operations: []*model.Operation{
			{Reference: "p:hold", Kind: model.Hold, Leg: "payer", State: model.Done},
			{Reference: "p:payout", Kind: model.Payout, Leg: "payee", State: model.Done},
			{Reference: "p:book", Kind: model.Book, Leg: "payer", Target: "p:hold", State: model.Done},
			{Reference: "p:split:credit", Kind: model.Post, Leg: "split", State: model.Rejected},
			{Reference: "p:split-1:credit", Kind: model.Post, Leg: "split", State: model.Done},
			{Reference: "p:levy:credit", Kind: model.Post, Leg: "levy", State: model.Done},
		},
	}
	p.Legs[1].Rail = "acme"
	t := w.pay("p", contract.Committed, "1h", "1h")
	t.Payment = p
	t.Details.Movements = []ops.Movement{{Key: "p:payout", Rail: "acme", Result: contract.Result{Reference: "R-77"}}}
	w.post("p:book", "a", -1000, "1h")
	w.post("p:split-1:credit", "suspense", 200, "1h")
	w.post("p:levy:credit", "fees", 100, "1h")
}

func TestEachLegThatIsDoneHasOnePosting(t *testing.T) {
	const debits = "debits 10.00/10.00"
	for name, c := range map[string]struct {
		change          func(*world)
		statement, want string
	}{
		"clean":                      {func(*world) {}, "", debits},
		"by the provider's name":     {func(*world) {}, "R-77,7.00,,COMMITTED", debits},
		"by the operation's name":    {func(*world) {}, "p:payout,7.00,,COMMITTED", debits},
		"the rail has paid the fees": {func(*world) {}, "R-77,10.00,,COMMITTED", "p different-amount, " + debits},
		"no fee":                     {func(w *world) { w.postings = w.postings[:2] }, "", "p missing-in-books, " + debits},
		"another fee":                {func(w *world) { w.postings[2].Amount.Minor++ }, "", "p different-amount, " + debits},
		"the fee elsewhere":          {func(w *world) { w.postings[2].Account = "b" }, "", "p different-account, " + debits},
		"the fee twice":              {func(w *world) { w.post("p:levy-1:credit", "fees", 100, "1h") }, "", "p duplicate, " + debits},
		"the fee reversed":           {func(w *world) { w.post("p:levy:reverse", "fees", -100, "1h") }, "", "p different-state, " + debits},
		"the rejected split too":     {func(w *world) { w.post("p:split:credit", "closed", 200, "1h") }, "", "p missing-in-hub, " + debits},
		"from statements":            {func(w *world) { w.unlisted, w.statements = true, true }, "", "1 warning, " + debits},
		"by queries":                 {func(w *world) { w.unlisted = true }, "", "1 warning, " + debits},
		"by a callback's receipt": {func(w *world) {
			o := w.payments[0].Payment.Operations[1]
			o.ProviderReference, o.RequestID = "R-77", "R-77"
			o.Notice = &model.Result{Finding: model.FoundDone, Outcome: model.Outcome{ProviderReference: "RKT1"}}
		}, "RKT1,7.00,,COMMITTED", debits},
		"no fee, by queries": {
			func(w *world) { w.unlisted, w.postings = true, w.postings[:2] }, "", "p missing-in-books, 1 warning, " + debits,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var w world
			w.payOut()
			c.change(&w)
			expect(t, w.reconcile(t, c.statement), c.want)
		})
	}
}
