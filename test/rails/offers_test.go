//go:build integration || slow

package rails

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

type offer struct {
	ID, Path string
	Body     map[string]any
}

// offers returns those of all items of the list of work, by id.
func (h *hub) offers() map[string]offer {
	var list struct{ Items []struct{ Offers []offer } }
	h.Ask(http.MethodGet, "/api/v1/work/items", "").JSON(h.t, &list)
	all := map[string]offer{}
	for _, item := range list.Items {
		for _, o := range item.Offers {
			all[o.ID] = o
		}
	}
	return all
}

func (h *hub) awaitOffer(id string) (found offer) {
	h.t.Helper()
	testkit.Eventually(h.t, "an item offers "+id, func() bool {
		found = h.offers()[id]
		return found.ID != ""
	})
	return found
}

// takeOffer requests an offer as it is, and has it approved if it needs that.
func (h *hub) takeOffer(id string) {
	h.t.Helper()
	o := h.awaitOffer(id)
	o.Body["reason"] = "a test"
	body, _ := json.Marshal(o.Body) // It was JSON.
	var requested struct {
		State  string
		Action struct{ ID string }
	}
	if h.Ask(http.MethodPost, o.Path, string(body), asJSON).JSON(h.t, &requested); requested.State == "WAITING" || requested.State == "" {
		h.approveAction(requested.Action.ID, "DONE")
	}
}

func TestTheSpentRestOfMoneyThatNeverCameHasAnOffer(t *testing.T) {
	withHub(t, "after a correction of a part", setup{}, func(h *hub) {
		never, other := h.deposit("green-shop", "100"), h.deposit("green-1", "5")
		statement := "id,amount,currency\n" + other + ",5,USD\n"
		h.spend("green-shop", "30")
		h.approved(never, "correct", `,"to":"position","amount":"70"`)
		h.Reconcile("greenbank", statement, "--rail", "acme")

		h.awaitOffer("correct:owed")
		if _, isOffered := h.offers()["reverse"]; isOffered {
			h.t.Error("a reversal is offered, which the correction would make fail")
		}
		h.takeOffer("correct:owed")
		h.expectMoney(never, "green-shop owes 30.00")
		h.ExpectReconciled("greenbank", statement, "--rail", "acme")
		h.takeOffer("write-off")
		h.expectAt("/api/v1/work/items", `"items":[]`)
	})
}

func TestADebtorGetsNothingThatWasWrittenOff(t *testing.T) {
	withHub(t, "when the missing row arrives", setup{}, func(h *hub) {
		late := h.deposit("green-shop", "100")
		h.spend("green-shop", "70")
		h.approved(late, "correct", `,"to":"position","owed":true`)
		h.expectMoney(late, "green-shop owes 70.00")
		correction := h.whereabouts(late).Linked[0].TransactionID
		undone := h.approved(h.approved(correction, "write-off", ""), "correct", `,"to":"source"`)
		writeOff := h.approved(undone, "write-off", "")
		expectText(h.t, h.run("payment", "money", late), "write-off")
		h.expectRejected(correction, "correct", `,"to":"source"`, "payment undo "+writeOff)

		h.Reconcile("greenbank", "id,amount,currency\n"+late+",100,USD\n", "--rail", "acme")
		h.takeOffer("undo:" + writeOff)
		h.takeOffer("undo:" + correction)
		h.expectBooks("green-1 1070.00, green-shop 30.00")
		h.expectAt("/api/v1/receivables", `"items":[]`)
	})
	withHub(t, "when its reversal moves to another payment", setup{}, func(h *hub) {
		wrong, right := h.deposit("green-shop", "50"), h.deposit("green-1", "50")
		h.spend("green-shop", "50")
		h.reverseDeposit(wrong, "X", "50")
		writeOff := h.approved(h.firstReturn(wrong), "write-off", "")
		h.reverseDeposit(right, "X", "50")
		h.expectRejected(right, "return", `,"returnId":"X","relink":true`, "payment undo "+writeOff)
		h.takeOffer("undo:" + writeOff)
		h.takeOffer("return:relink")
		h.expectBooks("green-1 1050.00")
		h.expectAt("/api/v1/work/items", `"items":[]`)
	})
}

func TestARowIsMatchedToAReturnThatWasBookedLater(t *testing.T) {
	withHub(t, "by one offer", setup{}, func(h *hub) {
		id := h.paidOut("green-1", "10")
		var account floatAccount
		account.post("R-1", "Payout", -10_00)
		account.post("BACK1", "Return of "+id, 10_00)
		h.Reconcile("greenbank", account.statement(), "--rail", "acme")
		h.reverseDeposit(id, "BACK1", "10")
		h.takeOffer("match:" + h.firstReturn(id))
		h.expectAt("/api/v1/work/items", `"items":[]`)
		h.ExpectReconciled("greenbank", "")
	})
}

func TestAListOfTypedRowsMatchesItsReturns(t *testing.T) {
	for _, heading := range []string{"Original Reference", "other"} {
		withHub(t, heading, setup{}, func(h *hub) {
			h.accepted(h.report("RCP1", `"account":"green-shop"`, "100"))
			h.reverseDeposit(h.paidOut("green-1", "10"), "BACK1", "10")
			h.reverseDeposit(h.find("RCP1"), "BACK2", "70")
			const rows = "RCP1,100,USD,payment,\nR-1,-10,USD,payment,\nBACK1,10,USD,reversal,R-1\nBACK2,-70,USD,reversal,RCP1\n"
			h.ExpectReconciled("greenbank", "id,amount,currency,type,"+heading+"\n"+rows, "--rail", "acme")
		})
	}
}

func TestADismissedDifferenceDoesNotHideALaterCorrection(t *testing.T) {
	withHub(t, "of the same deposit", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "100")
		statement := "id,amount,currency\n" + id + ",100,USD\n"
		h.approved(id, "correct", `,"to":"position","amount":"1"`)
		small := h.Reconcile("greenbank", statement, "--rail", "acme").Breaks[0].Fingerprint
		h.run("break", "dismiss", small, "--reason", "it is only 1.00")
		h.expectAt("/api/v1/breaks?state=OPEN", `"items":[]`)

		h.approved(id, "correct", `,"to":"position","amount":"90"`)
		h.Reconcile("greenbank", statement, "--rail", "acme")
		h.expectAt("/api/v1/breaks?state=OPEN", `"amount":"9.00"`)
	})
}

func TestADifferenceIsNotBothSettledAndWrittenOff(t *testing.T) {
	withHub(t, "in either order", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "100")
		var account floatAccount
		account.post(id, "Deposit", 10_00)
		reconcile := func() string {
			return h.Reconcile("greenbank", account.statement(), "--rail", "acme").Breaks[0].Fingerprint
		}
		outdated := reconcile()
		h.approved(id, "correct", `,"to":"position","amount":"40"`)
		_, _, problem := h.Command("break", "book", outdated, "--as", "write-off", "--reason", "a test")
		expectText(h.t, problem, "the books now have 60.00 USD at the rail, and not 100.00")

		reconcile()
		h.takeOffer("book:write-off")
		h.approved(id, "correct", `,"to":"position","amount":"50"`)
		reconcile()
		h.takeOffer("reverse-booking")
		h.expectAt("/api/v1/work/items", `"items":[]`)
		h.expectBooks("green-1 1000.00, green-shop 10.00")
	})
}

func TestAPayoutReadsAsPaidOnceItsReturnIsTakenBack(t *testing.T) {
	withHub(t, "where its money has gone", setup{}, func(h *hub) {
		id := h.paidOut("green-1", "10")
		h.reverseDeposit(id, "BACK1", "10")
		booking := h.firstReturn(id)
		moved := h.approved(booking, "correct", `,"account":"green-shop","amount":"4"`)
		h.approved(moved, "correct", `,"to":"position","amount":"1"`)
		h.expectAt("/api/v1/transfers/"+id, `"PARTLY_RETURNED"`, "has returned 9.00 USD")
		expectText(h.t, h.onPayment(moved, "correct?dryRun=true", `,"to":"source"`).Body, "3.00 USD goes", "are not undone")

		h.approved(moved, "correct", `,"to":"position"`)
		h.approved(booking, "correct", `,"to":"position"`)
		h.expectReturned(id, false)
	})
}

func TestTheFeeOfMoneyThatNeverCameHasAnOffer(t *testing.T) {
	withHub(t, "after a correction", setup{tenant: ", hooks: {payee: {fees: {decision: tariff}}}"}, func(h *hub) {
		deploy(h, table(h.t, "tariff", "role", `"payer"`, "0", "10"))
		id := h.deposit("green-shop", "100")
		h.approved(id, "correct", `,"to":"position"`)
		h.Reconcile("greenbank", "id,amount,currency\n", "--rail", "acme")
		h.takeOffer("take-back:" + id + "/payeetariff")
		h.expectBooks("green-1 1000.00")
	})
}

func TestAPartialReversalOnAListWithoutDirectionsHasAnOffer(t *testing.T) {
	withHub(t, "of a deposit", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "41")
		rows := "id,amount,currency,type,Original Reference\nT2,-7,USD,reversal," + id + "\n" + id + ",41,USD,payment,\n"
		h.Reconcile("greenbank", rows, "--rail", "acme")
		h.takeOffer("book:return")
		h.expectBooks("green-1 1000.00, green-shop 34.00")
		h.expectJournal(map[string]int{"rail:acme": 34, "customers": -34})
	})
}

func TestACreditedRowThatAnEarlierDayLosesIsABreakAtOnce(t *testing.T) {
	withHub(t, "before today's statement", setup{}, func(h *hub) {
		day := time.Now().UTC().AddDate(0, 0, -3).Format(time.DateOnly)
		const columns = "Date,Reference,Details,Amount,Balance,Currency\n"
		h.Reconcile("greenbank", columns+day+",X3000001,Paybill,40,140,USD\n", "--rail", "acme", "--date", day)
		h.book("Paybill", "credit --account green-shop")
		h.expectBooks("green-1 1000.00, green-shop 40.00")
		h.expectAt("/api/v1/breaks?state=OPEN", `"items":[]`)

		h.Reconcile("greenbank", columns+day+",X4000001,Other,-1,99,USD\n", "--rail", "acme", "--date", day, "--replace")
		h.takeOffer("correct:position")
		h.expectBooks("green-1 1000.00")
	})
}

func TestARailsReturnIsNotHiddenByOneThatWasTakenBack(t *testing.T) {
	for name, report := range map[string]func(h *hub, id string){
		"it is pushed": func(h *hub, id string) { pushReturn(h, "reference", id+":payout", "BACK1", "10") },
		"a repeated query finds it": func(h *hub, _ string) {
			h.reportReturn(lost)
			h.adapter.respond(done, returned("BACK1", "10"))
		},
	} {
		withHub(t, name, setup{}, func(h *hub) {
			id := h.paidOut("green-1", "10")
			h.reverseDeposit(id, "BACK1", "10")
			expectText(h.t, h.onPayment(id, "return?dryRun=true", `,"returnId":"BACK1"`).Body, "no more money moves")
			booking := h.firstReturn(id)
			first := h.approved(booking, "correct", `,"to":"position","amount":"7"`)
			second := h.approved(booking, "correct", `,"to":"position","amount":"3"`)
			h.expectRejected(id, "return", `,"returnId":"BACK1"`, "10.00 USD of it never came")

			report(h, id)
			h.takeOffer("undo:" + first)
			h.takeOffer("undo:" + second)
			h.takeOffer("settle:dismiss")
			h.expectBooks("green-1 1000.00")
			h.expectAt("/api/v1/transfers/"+id, "has returned 10.00 USD")
		})
	}
}

func TestABreakThatALaterPaymentExplainsIsNotWrittenOff(t *testing.T) {
	expectOutdated := func(h *hub, row string, cents int64, explain func()) {
		var account floatAccount
		account.post(row, "A row", cents)
		found := h.Reconcile("greenbank", account.statement(), "--rail", "acme").Breaks
		h.awaitOffer("book:write-off")
		time.Sleep(time.Second)
		explain()
		_, _, problem := h.Command("break", "book", found[0].Fingerprint, "--as", "write-off", "--reason", "a test")
		expectText(h.t, problem, "may explain it: reconcile the day again")
	}
	withHub(t, "a deposit that is reported late", setup{}, func(h *hub) {
		expectOutdated(h, "RCP1", 60_00, func() {
			h.accepted(h.report("RCP1", `"account":"green-shop"`, "60.00"))
			h.find("RCP1")
		})
	})
	withHub(t, "the undo of a return", setup{}, func(h *hub) {
		id := h.paidOut("green-1", "10")
		h.reverseDeposit(id, "BACK1", "10")
		expectOutdated(h, id, -10_00, func() { h.approved(h.firstReturn(id), "correct", `,"to":"source"`) })
	})
}
