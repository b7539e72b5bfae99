//go:build integration || slow

package upgrade

import "testing"

func TestMishapsOfTheReleaseHaveAnExit(t *testing.T) {
	t.Parallel()
	h, stored := openMishaps(t)
	for _, exit := range []struct {
		name    string
		take    func(*hub, mishap)
		balance string
	}{
		{"understated", func(h *hub, m mishap) { h.takeOffer(m.Break, "settle-difference", "") }, "100.00"},
		{"wrong-reversal", func(h *hub, m mishap) { h.undo(m.Sequel) }, "100.00"},
		{"wrong-return", (*hub).exitWrongReturn, "0.00"},
		{"taken-back", (*hub).exitReturnTakenBack, "0.00"},
		{"late-success", func(h *hub, m mishap) { h.retry(m.Payment) }, "0.00"},
		{"debtor", func(h *hub, _ mishap) { h.exitDebtor() }, "0.00"},
		{"cancelled", (*hub).exitCancelledRecovery, "0.00"},
		{"corrected", (*hub).exitCorrected, "0.00"},
		{"return-waits", (*hub).exitWaitingReturn, "0.00"},
		{"two-rails", (*hub).exitTwoRails, "0.00"},
		{"split", func(h *hub, m mishap) { h.act("/api/v1/transfers/"+m.Payment+"/assign", `,"account":"split"`) }, "100.00"},
		{"flow-waits", func(h *hub, m mishap) { h.sequel("greenbank", m.Payment, "return", "COMMITTED") }, "0.00"},
	} {
		t.Run(exit.name, func(t *testing.T) {
			own := *h
			own.t = t
			exit.take(&own, stored.Cases[exit.name])
			own.expectBalance("greenbank", exit.name, exit.balance)
		})
	}
}

func (h *hub) undo(id string) { h.act("/api/v1/transfers/"+id+"/correct", `,"to":"source"`) }

func (h *hub) exitWrongReturn(m mishap) {
	h.undo(m.Payment)
	h.awaitGet("/api/v1/transfers/"+m.Payment, `"state":"matched"`)
}

func (h *hub) exitReturnTakenBack(m mishap) {
	h.await("undo those first ."+m.Correction, func() string {
		return h.send("POST", "/api/v1/transfers/"+m.Sequel+"/correct", `{"reason":"test","to":"source"}`, "X-Operator", "ann")
	})
	h.undo(m.Correction)
	h.expectBalance("greenbank", "taken-back", "100.00")
	h.exitWrongReturn(m)
}

func (h *hub) exitDebtor() {
	h.deposit("greenbank", "debtor-again", "debtor", "100.00")
	withdrawal := h.create("debtor-withdraws", "/v1/payments", payoutOf100("debtor"), "id")
	h.awaitGet("/v1/payments/"+withdrawal, `"state":"ABORTED"`)
}

func (h *hub) exitCancelledRecovery(m mishap) {
	h.act("/api/v1/transfers/"+m.Correction+"/recover", `,"from":"`+m.Correction+`"`)
	h.sequel("greenbank", m.Correction, "recovery", "COMMITTED")
}

func (h *hub) exitCorrected(m mishap) {
	h.act("/api/v1/transfers/"+m.Payment+"/refund", "")
	h.expectBalance("greenbank", "corrected-owner", "0.00")
}

// exitWaitingReturn approves a request whose preview has named the wrong account.
func (h *hub) exitWaitingReturn(m mishap) {
	h.do("POST", "/api/v1/actions/"+m.Actions[0]+"/approve", `{"reason":"checked"}`, "X-Operator", "bob")
	h.awaitGet("/api/v1/actions/"+m.Actions[0], "the approval has lapsed")
	h.expectBalance("greenbank", "return-waits-owner", "100.00")
	h.reverse("greenbank", "return-waits")
	h.expectBalance("greenbank", "return-waits-owner", "0.00")
}

func (h *hub) exitTwoRails(m mishap) {
	attempt := h.awaitGet("/api/v1/transfers/"+m.Payment, `"(`+m.Payment+`:payee-\d+:payout)"`)
	h.pushResult("fallback", `{"reference":"`+attempt+`","state":"returned","returnId":"BACK-two-rails"}`)
	h.awaitGet("/v1/payments/"+m.Payment, `"state":"COMMITTED"`)
	h.awaitGet("/v1/payments/"+m.Payment, `"legs":.*"rail":"acme"`)
}
