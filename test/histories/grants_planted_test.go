//go:build integration || slow

package histories

import "testing"

func TestPlantedBugsTripTheChecksOfGrants(t *testing.T) {
	all := (*world).judgeGrants
	movesWithTakeBack := func(from, to string) func(*world) {
		return func(w *world) {
			m := w.item("p1.cashback").money
			w.newItem("take-back", "correction", m).id = w.takeBacksOf(m)[0].ID
			moves("take-back", from, to, 1)(w)
		}
	}
	refundStarts := func(w *world) {
		w.paymentOf(w.item("p1.cashback")).Links.StartedBy = w.item("r2").id
	}
	refundsCashback := func(w *world) {
		w.paymentOf(w.item("r2")).Links.Original = w.item("p1.cashback").id
	}
	annOwes := func(w *world) {
		w.receivables = []*receivable{{Account: "ann"}}
		w.earlierDebts = w.receivables
	}
	testFaults(t, `
		hub defaults grants=on
		pay p1 from=ann to=shop amount=26
		refund p1 as=r2 amount=half`, []fault{
		{"too much of a grant is taken back", movesWithTakeBack("ann", promotions), all},
		{"too little of a grant is taken back", movesWithTakeBack(promotions, "ann"), all},
		{"too little of a grant is taken back", shows("p1", func(p *payment) { p.State = aborted }), all},
		{"a start has posted other than its flow and its grant say", moves("p1.round-up", "ann-savings", "bob", 1), all},
		{"the starts of a payment exceed their grant", moves("p1.cashback", promotions, "ann", cashback.most), all},
		{"the starts of a payment exceed their grant", shows("p1", func(p *payment) { p.Legs[0].Amount = 99 }), all},
		{"a grant exceeds its limit", moves("p1.cashback", promotions, "ann", cashback.perDay), all},
		{"a start is neither paid nor listed as failed", hides("/v1/payments/", "failedStarts"), all},
		{"the starts differ in the list", shows("p1", func(p *payment) { p.FailedStarts = nil }), all},
		{"a payment hides its start", hides("/v1/payments/", "started"), all},
		{"a payment links a start that does not exist", shows("p1.round-up", func(p *payment) { p.ID = "other" }), all},
		{"one start has made two payments", shows("p1.round-up", func(p *payment) { p.Reference = "cashback" }), all},
		{"failedStarts differs from a start", shows("p1.round-up", func(p *payment) { p.State = aborted }), all},
		{"a payment under a grant has no parent", shows("p1.cashback", func(p *payment) { p.Links.StartedBy = "" }), all},
		{"a payment that earns nothing uses a grant", refundStarts, all},
		{"a payment under a grant is refunded", refundsCashback, all},
		{
			"no item names a start that its fixed account could not pay",
			shows("p1.cashback", func(p *payment) { p.Failure.Code = "INSUFFICIENT_FUNDS" }), all,
		},
		{"a debtor uses a grant", annOwes, judgesPayment("p1.cashback", func(w *world, p *payment) { w.judgeDebtor(p, "ann") })},
	}...)
}
