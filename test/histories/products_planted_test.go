//go:build integration || slow

package histories

import "testing"

func TestPlantedBugsTripTheChecksOfProducts(t *testing.T) {
	all := (*world).judgeProducts
	startsTwice := func(w *world) { // The hub really pays twice, because the repeated task has another name.
		w.hub.deploy("twice.bpmn", agreementKinds[0].model(" again"))
		plays("agree a3 to=shop")(w)
	}
	rejectsReward := shows("p1", func(p *payment) {
		p.FailedStarts = []failedStart{{Name: "reward"}}
		p.FailedStarts[0].Failure.Code = "LIMIT_EXCEEDED"
	})
	wasCancelledBefore := func(w *world) { w.agreements[0].cancelledAt = w.agreements[0].openedAt.Add(-1) }
	testFaults(t, `
		hub defaults products=on
		pay p1 from=ann to=shop amount=26
		agree a2 to=shop`, []fault{
		{"a payment's fees differ from its hooks", moves("p1", "ann", taxAccount, 1), all},
		{"a payment's fees differ from its hooks", moves("p1.cashback", promotions, feeAccount, 1), all},
		{"a payment has passed a screening hook that rejects it", shows("p1", func(p *payment) { p.Amount = listedAmount }), all},
		{"a start within its grant is rejected", rejectsReward, all},
		{"an account earns twice what it earns once for ever", moves("p1.welcome", promotions, "ann", 5_00), all},
		{"a start is neither paid nor listed as failed", hides("/v1/payments/", "failedStarts"), (*world).judgeGrants},
		{"the list differs from an agreement", func(*world) {}, all}, // It is still ACTIVE.
		{"an agreement skips a start", shows("a2.1", func(p *payment) { p.Description = "" }), all},
		{"an agreement has made a start before it was due", shows("a2.1", func(p *payment) { p.Description = "a2.2" }), all},
		{"a start has posted other than its agreement says", moves("a2.1", "ann", "shop", 1_00), all},
		{"a holder's agreements exceed their limit", shows("a2.1", func(p *payment) { p.Amount = rent.perDay + 1 }), all},
		{"a repeated opening makes another agreement", hides("/instances", "agreement"), (*world).repeatOpenings},
		{"the repeat of an accepted opening is rejected", responds("/instances", 409, "{}"), (*world).repeatOpenings},
		{"a cancelled agreement has made a start", wasCancelledBefore, all},
		{"one start has made two payments", startsTwice, all},
	}...)
}
