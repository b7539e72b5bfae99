//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// deposit reports money for an account, and waits until the operations store has its payment.
func (h *hub) deposit(account, amount string) string {
	h.t.Helper()
	id := h.accepted(h.report("IN-"+h.nextID(), `"account":"`+account+`"`, amount))
	h.expectAt("/api/v1/transfers?state=COMMITTED", id)
	return id
}

// spend has a customer pay to green-1.
func (h *hub) spend(account, amount string) {
	h.t.Helper()
	const body = `{"from":{"type":"ACCOUNT_ID","id":%q},"to":{"type":"MSISDN","id":"27710101999","institution":"greenbank"},` +
		`"amount":%q,"currency":"USD"}`
	got := h.Ask(http.MethodPost, "/v1/payments", fmt.Sprintf(body, account, amount), asJSON, asGreenbank,
		"Idempotency-Key: "+h.nextID(), "Prefer: wait=8")
	if !strings.Contains(got.Body, "COMMITTED") {
		h.t.Fatalf("%s cannot spend %s: %s", account, amount, got.Body)
	}
}

func (h *hub) onPayment(id, verb, fields string) dev.Answer {
	return h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/"+verb, `{"reason":"a test"`+fields+`}`, asJSON)
}

// awaitsApprover requests an action on a payment, and returns the action's id.
func (h *hub) awaitsApprover(id, verb, fields string) string {
	h.t.Helper()
	got := h.onPayment(id, verb, fields)
	var action struct {
		State  string
		Action struct{ ID string }
	}
	if got.JSON(h.t, &action); action.State != "WAITING" {
		h.t.Fatalf("%s gets %d %s", verb, got.Status, got.Body)
	}
	return action.Action.ID
}

// approved has an action on a payment approved, and returns the payment that it has started.
func (h *hub) approved(id, verb, fields string) string {
	h.t.Helper()
	h.approveAction(h.awaitsApprover(id, verb, fields), "DONE")
	time.Sleep(time.Second)
	linked := h.whereabouts(id).Linked
	return linked[len(linked)-1].TransactionID
}

func (h *hub) expectRejected(id, verb, fields, want string) {
	h.t.Helper()
	if got := h.onPayment(id, verb, fields); got.Status < http.StatusBadRequest || !strings.Contains(got.Body, want) {
		h.t.Errorf("%s %s gets %d %s, want %q", verb, fields, got.Status, got.Body, want)
	}
}

func (h *hub) reverseDeposit(id, returnID, amount string) {
	h.t.Helper()
	h.onPayment(id, "return", fmt.Sprintf(`,"returnId":%q,"amount":%q`, returnID, amount))
	time.Sleep(10 * time.Second)
}

type whereabouts struct {
	Held, Owed []struct {
		TransactionID, Account string
		Amount                 struct{ Amount string }
	}
	Linked []struct{ TransactionID, Kind string }
}

func (h *hub) whereabouts(id string) (w whereabouts) {
	h.t.Helper()
	h.Ask(http.MethodGet, "/api/v1/transfers/"+id+"/money", "").JSON(h.t, &w)
	return w
}

func (h *hub) expectMoney(id, want string) {
	h.t.Helper()
	testkit.Succeeds(h.t, "the payment's money", func() error {
		w, parts := h.whereabouts(id), []string{}
		for _, p := range w.Held {
			parts = append(parts, p.Account+" has "+p.Amount.Amount)
		}
		for _, p := range w.Owed {
			parts = append(parts, strings.TrimSpace(p.Account+" owes "+p.Amount.Amount))
		}
		if got := strings.Join(parts, ", "); got != want {
			return fmt.Errorf("it is %q, want %q", got, want)
		}
		return nil
	})
}

// expectJournal reconciles the day, and compares the balance of each account of its journal.
func (h *hub) expectJournal(want map[string]int) {
	h.t.Helper()
	time.Sleep(5 * time.Second)
	h.ExpectReconciled("greenbank", "")
	h.expectJournalBalances(want)
}

func (h *hub) expectJournalBalances(want map[string]int) {
	h.t.Helper()
	today := time.Now().UTC().Format(time.DateOnly)
	var day struct {
		Journal []struct {
			Account       string `json:"ledgerAccount"`
			Debit, Credit string
		}
	}
	h.Ask(http.MethodGet, "/api/v1/day-closes/greenbank/"+today, "").JSON(h.t, &day)
	got, sum := map[string]int{}, 0
	for _, l := range day.Journal {
		var debit, credit int
		_, _ = fmt.Sscanf(l.Debit, "%d", &debit) // One side is empty, and the amounts are whole.
		_, _ = fmt.Sscanf(l.Credit, "%d", &credit)
		got[l.Account] += debit - credit
		sum += debit - credit
	}
	for account, balance := range want {
		if got[account] != balance || sum != 0 {
			h.t.Errorf("the journal has %v, want %s at %d", got, account, balance)
		}
	}
}

// spentAndReversed returns a deposit of 100 to green-shop that was reversed after some of it was spent, and its reversal.
func (h *hub) spentAndReversed(spent string) (deposit, reversal string) {
	deposit = h.deposit("green-shop", "100")
	h.spend("green-shop", spent)
	h.reverseDeposit(deposit, "BACK-1", "100")
	return deposit, h.whereabouts(deposit).Linked[0].TransactionID
}

func TestAReversalOfSpentMoneyTakesWhatIsThereAndListsTheRest(t *testing.T) {
	withHub(t, "the rest arrives later", setup{}, func(h *hub) {
		deposit, reversal := h.spentAndReversed("1")
		h.expectBooks("green-1 1001.00")
		h.expectMoney(deposit, "green-shop owes 1.00")
		h.expectAt("/api/v1/receivables", reversal, `"owed":{"amount":"1.00"`)
		h.expectJournal(map[string]int{"rail:acme": 0, "receivables": 1, "customers": -1})

		time.Sleep(10 * time.Minute)
		h.deposit("green-shop", "5")
		time.Sleep(2 * time.Minute)
		h.expectBooks("green-1 1001.00, green-shop 4.00")
		h.expectMoney(deposit, "")
		h.expectAt("/api/v1/receivables", `"items":[]`)
		h.expectJournal(map[string]int{"rail:acme": 5, "receivables": 0, "customers": -5})
	})
	withHub(t, "it is recovered in part and written off", setup{}, func(h *hub) {
		deposit, reversal := h.spentAndReversed("30")
		h.expectRejected(reversal, "recover", `,"account":"green-1","amount":"31"`, "only 30.00 USD left")
		h.expectRejected(reversal, "recover", `,"account":"green-suspense"`, "other payments")
		h.expectRejected(reversal, "correct", `,"leg":"payer","account":"green-1"`, "only a credit")
		recovery := h.approved(reversal, "recover", `,"account":"green-1","amount":"10"`)
		writeOff := h.approved(reversal, "write-off", "")
		h.expectMoney(deposit, "")
		h.expectJournal(map[string]int{"rail:acme": 0, "receivables": 0, "write-offs": 20, "customers": -20})

		h.deposit("green-shop", "5")
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1020.00, green-shop 5.00")

		h.approved(writeOff, "correct", `,"to":"source"`)
		h.expectRejected(writeOff, "correct", `,"to":"source"`, "nothing is left")
		time.Sleep(time.Minute)
		h.expectMoney(deposit, "green-shop owes 15.00")
		h.expectJournal(map[string]int{"receivables": 15, "write-offs": 0})

		h.approved(recovery, "correct", `,"to":"source"`)
		h.expectMoney(deposit, "green-shop owes 10.00, green-shop owes 15.00")
	})
	withHub(t, "a write-off lapses if the debtor pays meanwhile", setup{}, func(h *hub) {
		_, reversal := h.spentAndReversed("30")
		waiting := h.awaitsApprover(reversal, "write-off", "")
		h.deposit("green-shop", "5")
		time.Sleep(time.Minute)
		h.approveAction(waiting, "FAILED")
		h.expectAt("/api/v1/receivables", `"owed":{"amount":"25.00"`)
	})
}

func TestACorrectionMovesMoneyOnceAndCanBeUndone(t *testing.T) {
	withHub(t, "to another customer and back", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "100")
		h.deposit("green-shop", "500") // It belongs to another payment.
		h.expectRejected(id, "correct", `,"account":"green-1","amount":"100.01"`, "only 100.00 USD left")
		h.expectRejected(id, "correct", `,"account":"nowhere"`, "cannot succeed")
		h.expectRejected(id, "correct", `,"account":"blue-1"`, "cannot succeed")
		h.expectRejected(id, "correct", `,"account":"payhub.journal:write-off"`, "id of an account")
		h.expectRejected(id, "correct", `,"to":"source"`, "can be undone")
		h.expectRejected(id, "correct", `,"account":"green-1","byHand":true`, "only a loan")
		const shown = "green-shop of Green Shop (available: 600.00 before, 540.00 after) to the account green-1 of Grace Green"
		if got := h.onPayment(id, "correct?dryRun=true", `,"account":"green-1","amount":"60"`); !strings.Contains(got.Body, shown) {
			h.t.Errorf("the preview is %s", got.Body)
		}
		correction := h.approved(id, "correct", `,"account":"green-1","amount":"60"`)
		h.expectBooks("green-1 1060.00, green-shop 540.00")
		h.expectMoney(id, "green-shop has 40.00, green-1 has 60.00")
		h.expectRejected(id, "refund", `,"amount":{"amount":"41","currency":"USD"}`, "has 40.00 USD left")
		expectText(h.t, h.onPayment(correction, "refund?dryRun=true", "").Body, "60.00 USD is refunded", "green-1")

		undoing := h.approved(correction, "correct", `,"to":"source"`)
		h.expectMoney(id, "green-shop has 100.00")
		expectText(h.t, h.onPayment(undoing, "correct?dryRun=true", `,"account":"green-1"`).Body, id, "100.00 USD")
		h.onPayment(id, "refund", "")
		h.expectBooks("green-1 1000.00, green-shop 500.00")
		h.expectJournal(map[string]int{"rail:acme": 500, "customers": -500})
	})
	withHub(t, "to suspense, where it is an open item", setup{}, func(h *hub) {
		correction := h.approved(h.deposit("green-shop", "100"), "correct", `,"to":"suspense"`)
		h.expectAt("/api/v1/suspense", correction)
		h.expectJournal(map[string]int{"suspense": -100, "customers": 0})
		h.onPayment(correction, "assign", `,"account":"green-1"`)
		h.expectBooks("green-1 1100.00")
		h.expectAt("/api/v1/suspense", `"items":[]`)
	})
	withHub(t, "an assignment goes back to suspense", setup{}, func(h *hub) {
		id := h.deposit("typo", "100")
		h.onPayment(id, "assign", `,"account":"green-shop"`)
		time.Sleep(time.Second)
		h.approved(h.whereabouts(id).Linked[0].TransactionID, "correct", `,"to":"source"`)
		h.expectAt("/api/v1/suspense", id, `"remaining":{"amount":"100.00"`)
		h.onPayment(id, "assign", `,"account":"green-1"`)
		h.expectBooks("green-1 1100.00")
		h.expectAt("/api/v1/suspense", `"items":[]`)
		h.expectJournal(map[string]int{"suspense": 0, "customers": -100})
	})
}

func TestMoneyThatNeverCameGoesBackToItsRailOnce(t *testing.T) {
	withHub(t, "however often that happens", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "100")
		for range 10 {
			h.approved(id, "correct", `,"to":"position","amount":"1"`)
		}
		if got := h.Reconcile("greenbank", "id,amount,currency\n"+id+",90,USD\n", "--rail", "acme"); len(got.Breaks) > 0 {
			h.t.Errorf("the breaks are %+v", got.Breaks)
		}
	})
	withHub(t, "and needs no row", setup{}, func(h *hub) {
		never, inPart := h.deposit("green-shop", "100"), h.deposit("green-shop", "50")
		expectBreaks := func(want int) []ops.Break {
			h.t.Helper()
			time.Sleep(5 * time.Second)
			got := h.Reconcile("greenbank", "id,amount,currency\n"+inPart+",40,USD\n", "--rail", "acme")
			if len(got.Breaks) != want {
				h.t.Fatalf("the breaks are %+v, want %d", got.Breaks, want)
			}
			return got.Breaks
		}
		expectBreaks(2)
		h.expectAt("/api/v1/work/items?kind=breaks", `"id":"correct:position"`)
		correction := h.approved(h.approved(never, "correct", `,"to":"suspense"`), "correct", `,"to":"position"`)
		h.approved(inPart, "correct", `,"to":"position","amount":"10"`)
		h.expectBooks("green-1 1000.00, green-shop 40.00")
		h.expectSends(0)
		expectBreaks(0)
		h.expectJournal(map[string]int{"rail:acme": 40, "customers": -40})
		h.reverseDeposit(never, "BACK-1", "100")
		h.reverseDeposit(never, "BACK-1", "100") // Not even an operator's confirmation takes the money off the rail twice.
		h.expectAt("/api/v1/transfers/"+never, correction+" says that this money never came")
		h.expectAt("/api/v1/receivables", `"items":[]`)
		h.approved(correction, "correct", `,"to":"source"`)
		missing := expectBreaks(1)[0].Fingerprint

		var booking struct{ Action struct{ ID string } }
		h.Ask(http.MethodPost, "/api/v1/breaks/book", `{"reason":"r","as":"write-off","ids":["`+missing+`"]}`, asJSON).JSON(h.t, &booking)
		h.approveAction(booking.Action.ID, "DONE")
		expectBreaks(0)
		h.approved(h.whereabouts(never).Held[0].TransactionID, "correct", `,"to":"position"`)
		if got := expectBreaks(1); len(got) > 0 && !strings.Contains(got[0].Detail, missing+" has booked is gone") {
			h.t.Errorf("the write-off is not named in %+v", got)
		}
	})
}

func TestACorrectionThatRacesARefundOrAReversalTakesTheMoneyOnce(t *testing.T) {
	for verb, fields := range map[string]string{"refund": "", "return": `,"returnId":"BACK-ID"`} {
		withHub(t, verb, setup{}, func(h *hub) {
			h.deposit("green-shop", "500")
			for range 3 {
				id := h.deposit("green-shop", "100")
				waiting := h.awaitsApprover(id, "correct", `,"account":"green-1"`)
				var both sync.WaitGroup
				both.Go(func() {
					h.Ask(http.MethodPost, "/api/v1/actions/"+waiting+"/approve", `{"reason":"r"}`, asJSON, "X-Operator: grace")
				})
				both.Go(func() { h.onPayment(id, verb, strings.Replace(fields, "ID", id, 1)) })
				both.Wait()
				time.Sleep(time.Minute)
				if held := h.whereabouts(id).Held; len(held) > 0 { // The correction has won against the refund.
					h.approved(held[0].TransactionID, "correct", `,"to":"position"`)
				}
				h.expectBooks("green-1 1000.00, green-shop 500.00")
			}
		})
	}
}

func TestAReversalFollowsItsMoney(t *testing.T) {
	withHub(t, "through an assignment and a correction", setup{}, func(h *hub) {
		id := h.deposit("typo", "100")
		h.onPayment(id, "assign", `,"account":"green-shop","amount":"70"`)
		time.Sleep(time.Second)
		correction := h.approved(h.whereabouts(id).Linked[0].TransactionID, "correct", `,"account":"green-1","amount":"50"`)
		h.expectBooks("green-1 1050.00, green-shop 20.00, green-suspense 30.00")
		h.reverseDeposit(id, "BACK-1", "60")
		h.expectBooks("green-1 1040.00")
		h.expectMoney(id, "green-1 has 40.00")
		h.expectAt("/api/v1/suspense", `"items":[]`)
		h.expectRejected(correction, "correct", `,"to":"source","amount":"41"`, "only 40.00 USD left")
		h.reverseDeposit(id, "BACK-2", "40")
		h.expectBooks("green-1 1000.00")
		h.expectJournal(map[string]int{"rail:acme": 0, "customers": 0, "suspense": 0})
	})
	withHub(t, "to a holder who has spent it", setup{}, func(h *hub) {
		id := h.deposit("green-1", "100")
		h.approved(id, "correct", `,"account":"green-shop"`)
		h.spend("green-shop", "25")
		h.reverseDeposit(id, "BACK-1", "100")
		h.expectBooks("green-1 1025.00")
		h.expectMoney(id, "green-shop owes 25.00")
	})
	withHub(t, "and not beyond what a refund has left", setup{}, func(h *hub) {
		id := h.deposit("green-1", "100")
		h.onPayment(id, "refund", `,"amount":{"amount":"30","currency":"USD"}`)
		h.reverseDeposit(id, "BACK-1", "100")
		h.expectBooks("green-1 1070.00")
		h.reverseDeposit(id, "BACK-1", "100") // An operator confirms it.
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00")
		h.expectMoney(id, "owes 30.00")
		h.expectJournal(map[string]int{"rail:acme": -30, "receivables": 30})
	})
	withHub(t, "into the payee's fee, in proportion", setup{tenant: ", hooks: {payee: {fees: {decision: tariff}}}"}, func(h *hub) {
		deploy(h, table(h.t, "tariff", "role", `"payer"`, "0", "10"))
		id := h.deposit("green-shop", "100")
		h.reverseDeposit(id, "BACK-1", "40")
		h.expectBooks("green-1 1000.00, green-fees 6.00, green-shop 54.00")
		h.reverseDeposit(id, "BACK-2", "60")
		h.expectBooks("green-1 1000.00")
	})
}

func TestAMisdirectedDepositThatIsPartlySpentBecomesAReceivable(t *testing.T) {
	withHub(t, "and is undone", setup{}, func(h *hub) {
		id := h.deposit("green-shop", "80")
		h.paidOut("green-shop", "30")
		h.expectRejected(id, "correct", `,"account":"green-1"`, "with owed")
		h.expectRejected(id, "correct", `,"account":"green-1","owed":true,"byHand":true`, "only for a customer's account")
		h.approveAction(h.awaitsApprover(id, "correct", `,"account":"green-1","owed":true`), "DONE")
		h.expectMoney(id, "green-1 has 80.00, green-shop owes 30.00")
		h.expectBooks("green-1 1080.00")
		h.expectRejected(id, "write-off", "", "a linked payment may have one")
		h.expectJournal(map[string]int{"rail:acme": 50, "receivables": 30, "customers": -80})

		h.approved(h.whereabouts(id).Linked[0].TransactionID, "correct", `,"to":"source"`)
		h.expectBooks("green-1 1000.00, green-shop 50.00")
		h.expectAt("/api/v1/receivables", `"items":[]`)
		h.expectJournal(map[string]int{"rail:acme": 50, "receivables": 0, "customers": -50})
	})
}

func TestAFeeAccountThatAnOperatorNamesIsInTheJournalAsFeeIncome(t *testing.T) {
	withHub(t, "in both directions", setup{}, func(h *hub) {
		_, reversal := h.spentAndReversed("30")
		unknown := h.deposit("typo", "40")
		h.onPayment(unknown, "assign", `,"account":"green-fees"`)
		misdirected := h.deposit("green-1", "35")
		h.approved(misdirected, "correct", `,"account":"green-fees"`)
		recovery := h.approved(reversal, "recover", `,"account":"green-fees"`)
		h.expectBooks("green-1 1030.00, green-fees 45.00")
		h.expectJournal(map[string]int{"fee-income": -45, "customers": -30, "receivables": 0})

		h.approved(recovery, "correct", `,"to":"source"`)
		h.reverseDeposit(misdirected, "BACK-2", "35")
		h.onPayment(h.whereabouts(unknown).Linked[0].TransactionID, "refund", "")
		h.expectBooks("green-1 1030.00, green-suspense 40.00")
		h.expectJournal(map[string]int{"fee-income": 0, "customers": -30, "receivables": 30, "suspense": -40})
	})
}

func TestTwoCorrectionsThatAreRequestedAtOnceTakeTheMoneyOnce(t *testing.T) {
	withHub(t, "although the account has more", setup{}, func(h *hub) {
		h.deposit("green-shop", "500")
		id := h.deposit("green-shop", "100")
		var both sync.WaitGroup
		var answers [2]dev.Answer
		for i, fields := range []string{`,"account":"green-1"`, `,"to":"suspense"`} {
			both.Go(func() { answers[i] = h.onPayment(id, "correct", fields) })
		}
		both.Wait()
		slices.SortFunc(answers[:], func(a, b dev.Answer) int { return a.Status - b.Status })
		expectText(h.t, answers[1].Body, "already requested this")
		var waiting struct{ Action struct{ ID string } }
		answers[0].JSON(h.t, &waiting)
		h.approveAction(waiting.Action.ID, "DONE")
		time.Sleep(time.Second)
		linked := h.whereabouts(id).Linked
		if len(linked) != 1 {
			h.t.Fatalf("the deposit has the corrections %v, want one", linked)
		}
		h.expectAt("/api/v1/transfers?state=COMMITTED", linked[0].TransactionID)
		h.approved(linked[0].TransactionID, "correct", `,"to":"source"`)
		h.expectBooks("green-1 1000.00, green-shop 600.00")
	})
}

func TestACancelledCorrectionThatCouldNotStartFreesItsMoney(t *testing.T) {
	withHub(t, "while a hook is not deployed", setup{}, func(h *hub) {
		paid := h.deposit("green-shop", "100")
		h.reconfigure("hooks: {payee: {screening: {decision: screen}}}")
		stuck := h.awaitsApprover(paid, "correct", `,"account":"green-1"`)
		h.approveAction(stuck, "RUNNING")
		var shown struct{ ProcessInstanceKey string }
		h.Ask(http.MethodGet, "/api/v1/actions/"+stuck, "").JSON(h.t, &shown)
		var cancellation struct{ Action struct{ ID string } }
		h.Ask(http.MethodPost, "/api/v1/instances/"+shown.ProcessInstanceKey+"/cancel", `{"reason":"it hangs"}`, asJSON).JSON(h.t, &cancellation)
		h.approveAction(cancellation.Action.ID, "DONE")
		deploy(h, table(h.t, "screen", "payment.payeeName", `"nobody"`, "false", "true"))
		h.expectRejected(paid, "correct", `,"account":"green-1"`, "nothing is left")

		time.Sleep(11 * time.Minute) // Until then, a worker may still start its payment.
		h.approved(paid, "correct", `,"account":"green-1"`)
		h.expectBooks("green-1 1100.00")
	})
}
