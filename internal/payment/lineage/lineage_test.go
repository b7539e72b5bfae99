package lineage

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s is %v, want %v", what, got, want)
	}
}

func TestTheStageOfADrawDecidesWhatIsHeldAndFree(t *testing.T) {
	rejected := func(byOperator bool) func(*Record) {
		return func(r *Record) {
			payout := &payment.Operation{Kind: payment.Payout, Leg: payment.PayeeLeg, State: payment.Rejected, Unverified: byOperator}
			r.Payment.Operations, r.Payment.Failure = []*payment.Operation{payout}, &payment.Rejection{}
		}
	}
	for name, c := range map[string]struct {
		change     func(*Record)
		stage      Stage
		held, free int64
	}{
		"paid":        {func(*Record) {}, Committed, 70, 70},
		"under way":   {func(r *Record) { r.Payment.Operations = nil }, Reserved, 100, 70},
		"debited":     {func(r *Record) { r.Payment.Operations = r.Payment.Operations[:2] }, Reserved, 70, 70},
		"requested":   {func(r *Record) { r.Payment, r.Request = nil, &contract.Status{State: contract.Received} }, Reserved, 100, 70},
		"unreadable":  {func(r *Record) { r.Payment = nil }, Unknown, 70, 70},
		"abandoned":   {func(r *Record) { r.Payment, r.Abandoned = nil, true }, Void, 100, 100},
		"rejected":    {rejected(false), Void, 100, 100},
		"unconfirmed": {rejected(true), Unconfirmed, 100, 70},
		"waived":      {func(r *Record) { rejected(true)(r); r.Reservation.Waived = true }, Void, 100, 100},
	} {
		w := pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(30)}, payment.Leg{})
		_, records, _ := w.Read(w[0])
		c.change(&records[0])
		l := &Lineage{Payment: w[0], Draws: []Draw{drawOf(w[0], records[0])}}
		expect(t, name+": the stage", l.Draws[0].Stage, c.stage)
		expect(t, name+": the balance", l.Leg(payment.PayeeLeg), Balance{Held: usd(c.held), Free: usd(c.free)})
		expect(t, name+": the largest refund", l.Most(Request{Kind: Refund}, Policy{}), usd(c.free))
	}
}

func TestAnAssignmentGoesBackInParts(t *testing.T) {
	w := pay("acme", "suspense").draw(0, Request{Kind: Assignment, Leg: payment.PayeeLeg, Amount: usd(100)}, account("ann"))
	w = w.draw(1, Request{Kind: Refund, Amount: usd(30)}, payment.Leg{})
	expect(t, "the rest of the assignment", w.at(1).Most(Request{Kind: Refund}, Policy{}), usd(70))
	expect(t, "the money in suspense", w.at(0).Leg(payment.PayeeLeg).Free, usd(30))
	expect(t, "the number of changes", w.at(0).Changes(), 2)
}

func TestASplitInSuspenseCanBeAssigned(t *testing.T) {
	l := pay("acme", "ann", legOf("split", payment.Credit, "suspense", 30)).at(0)
	expect(t, "the largest assignment", l.Most(Request{Kind: Assignment, Leg: "split"}, Policy{}), usd(30))
}

func TestARefundFromAHolderTakesTheSplitsShare(t *testing.T) {
	w := pay("acme", "ann", legOf("split", payment.Credit, "split", 30)).correct(0, "bob", 70)
	h, _ := w.at(0).Find("0")
	expect(t, "the largest refund", w.at(0).Most(Request{Kind: Refund, Holder: h.ID(), Leg: h.Credit.ID}, Policy{}), usd(100))
	expect(t, "the books", fmt.Sprint(w.refund(h, 50).books()), "map[:-50 ann:0 bob:35 split:15]")
	expect(t, "the books after a reversal", fmt.Sprint(w.refund(h, 50).giveBack(50).books()), "map[:0 ann:0 bob:0 split:0]")
}

func TestAnOperatorNamesOneOfSeveralHolders(t *testing.T) {
	l := pay("acme", "ann").correct(0, "bob", 60).correct(0, "suspense", 40).at(0)
	if _, rejection := l.Find("0"); rejection == nil || !strings.HasSuffix(rejection.Reason, "1, 2") {
		t.Errorf("the deposit's id gives %+v", rejection)
	}
	h, _ := l.Find("2")
	expect(t, "the named holder", h.Credit.Account, "suspense")
}

func TestAReversalDebitsNoHolderThatItsApproverHasNotSeen(t *testing.T) {
	w := pay("acme", "ann").correct(0, "bob", 100)
	for shown, want := range map[string]payment.ReturnState{"ann": payment.ReturnOpen, "bob": "", "": ""} {
		report := w.report(100)
		report.Shown = shown
		_, booking, err := w.at(0).PlanReversal(ReversalRequest{Report: report}, Policy{})
		if booking.State != want || err != nil {
			t.Errorf("after an approver has seen %q: %+v, %v", shown, booking, err)
		}
	}
}

func TestADifferenceIsSettledOnce(t *testing.T) {
	for _, w := range []world{pay("acme", "ann"), pay("ann", "acme")} {
		settle := Request{Kind: Supplement, Amount: usd(900), Moved: usd(100)}
		w = w.draw(0, settle, account("ann"))
		expect(t, "the amount at the rail", w.at(0).Moved(), usd(1000))
		expect(t, "the rejection of a second supplement", w.draw(0, settle, account("ann")) == nil, true)
		expect(t, "the rejection of a larger return", w.giveBack(1001) == nil, true)
		expect(t, "the account after a whole return", w.giveBack(1000).books()["ann"], 0)
	}
}

func TestAPayoutStandsOnceItsReturnIsTakenBack(t *testing.T) {
	returned := pay("ann", "acme").giveBack(100)
	for name, c := range map[string]struct {
		after world
		back  int64
	}{
		"returned":          {returned, 100},
		"undone":            {returned.unbook(1), 0},
		"taken back":        {returned.correct(1, "position", 100), 0},
		"partly taken back": {returned.correct(1, "position", 30), 70},
		"given again":       {returned.correct(1, "position", 100).correct(2, "ann", 100), 100},
		"with another":      {returned.correct(1, "bob", 100), 100},
	} {
		expect(t, name+": the returned amount", payment.Returned(c.after.at(0).Standing()).Minor, c.back)
		var paidOut int64
		for _, part := range c.after.at(0).Whereabouts().PaidOut {
			paidOut += part.Amount.Minor
		}
		expect(t, name+": what the rail has paid out", paidOut, 100-c.back)
	}
	drawnOn := returned.correct(1, "bob", 30)
	if _, problem := drawnOn.at(1).PlanUndo("3", drawnOn.at(0).Payment); !strings.HasSuffix(problem, "undo those first (2)") {
		t.Errorf("the undo of a corrected return: %q", problem)
	}
}

func TestTakingAReturnBackRaisesThePayoutsVersion(t *testing.T) {
	taken := pay("ann", "acme").giveBack(100).correct(1, "position", 100)
	expect(t, "the number of changes", taken.at(0).Changes(), 1)
	expect(t, "the number of changes after its undo", taken.correct(2, "ann", 100).at(0).Changes(), 2)
}

func TestWhatALateRefundLacks(t *testing.T) {
	own := func(w world) Holder { return w.at(0).Holders()[len(w.at(0).Holders())-1] }
	deposit, suspended := pay("acme", "ann"), pay("acme", "suspense")
	moved := deposit.correct(0, "bob", 100)
	for name, c := range map[string]struct {
		before, after world
		lacking       int64
	}{
		"nothing has happened":    {deposit, deposit, 0},
		"the payee has refunded":  {deposit, deposit.refund(own(deposit), 100), 0},
		"a part was corrected":    {deposit, deposit.correct(0, "bob", 30), 30},
		"both":                    {deposit, deposit.correct(0, "bob", 30).refund(own(deposit), 70), 30},
		"suspense has refunded":   {suspended, suspended.refund(own(suspended), 30), 30},
		"a holder has refunded":   {moved, moved.refund(own(moved), 30), 30},
		"a holder has passed on":  {moved, moved.correct(1, "suspense", 30), 30},
		"a holder has given back": {moved, moved.correct(1, "ann", 100), 100},
	} {
		late, _ := c.before.at(0).Plan(refundFrom(own(c.before), 100), Policy{})
		expect(t, name+": the lacking amount", c.after.at(0).Lacking(late)[payment.PayerLeg].Amount.Minor, c.lacking)
	}
}

func TestALateRefundDoesNotDebitASplitTwice(t *testing.T) {
	deposit := pay("acme", "ann", legOf("share", payment.Credit, "split", 10))
	late, _ := deposit.at(0).Plan(Request{Kind: Refund, ID: "request 2", TransferID: "2", Amount: usd(50)}, Policy{})
	lacks := deposit.refund(deposit.at(0).Holders()[0], 100).at(0).Lacking(late)
	expect(t, "the number of debits that lack money", len(lacks), 1)
	expect(t, "the lacking amount", lacks[late.DebitOf(deposit[0], "share")].Amount, usd(5))
}

func TestALateRefundDoesNotDebitASplitForWhatWasCorrected(t *testing.T) {
	deposit := pay("acme", "ann", legOf("share", payment.Credit, "split", 10))
	late, _ := deposit.at(0).Plan(Request{Kind: Refund, ID: "request 2", TransferID: "2", Amount: usd(50)}, Policy{})
	moved := deposit.draw(0, Request{Kind: Correction, Leg: "share", Amount: usd(8)}, account("bob"))
	debit := late.DebitOf(deposit[0], "share")
	lacks := moved.at(0).Lacking(late)
	expect(t, "the number of debits that lack money", len(lacks), 1)
	expect(t, "the lacking amount", lacks[debit].Amount, usd(3))
	expect(t, "who has it", lacks[debit].MovedTo[0].Credit.Account, "bob")
	expect(t, "that an operator is asked", moved.at(0).Exceeds(late), true)

	paid := moved.with(payment.RefundTerms(deposit[0], late))
	paid[2].ExcessAccepted = true
	paid[2].Leg(debit).Role = payment.RoleReceivable
	expect(t, "what the split keeps if the tenant pays its share", paid.at(0).Leg("share").Held, usd(2))
	expect(t, "what the payee keeps", paid.at(0).Leg(payment.PayeeLeg).Held, usd(45))
}

func TestAReversalTakesOnlySharesIfThePayeesMoneyIsAtThePosition(t *testing.T) {
	deposit := pay("acme", "ann", legOf("share", payment.Credit, "split", 10))
	books := deposit.correct(0, "position", 90).giveBack(10).books()
	expect(t, "what the split keeps", books["split"], 0)
	expect(t, "what the payee keeps", books["ann"], 0)
}

func TestTheRestIsReversedBesideAShortfall(t *testing.T) {
	deposit := pay("acme", "ann", legOf("share", payment.Credit, "split", 40))
	w := deposit.correct(0, "position", 60).giveBack(30).giveBack(10)
	expect(t, "what is left at the rail", w.at(0).Unreturned(), usd(0))
	expect(t, "what the split can pay of the receivables", w.books()["split"], w.at(0).Shortfall())
}

func TestTwoIdsOfTheRailAreTwoReturns(t *testing.T) {
	booked := pay("ann", "acme").giveBack(30).at(0).Payment
	first := payment.Return{ID: "R1", Operation: booked.Returns[0].Operation, Amount: usd(30)}
	second := payment.Return{ID: "R2", Operation: first.Operation, Amount: usd(30)}
	expect(t, "beside an operator's id", payment.JudgeReturn(booked, second).State, payment.ReturnOpen)
	confirmed := payment.WithReturns(booked, []payment.Return{first})
	expect(t, "once the rail has given that id too", payment.JudgeReturn(confirmed, second).State, "")
}

func TestTheRailsReportOutranksAnUndo(t *testing.T) {
	w := pay("ann", "acme").giveBack(100)
	booked := w.at(0).Payment
	byRail := payment.Return{ID: "R1", Operation: booked.Returns[0].Operation, Amount: usd(100)}
	if _, problem := w.at(1).PlanUndo("2", payment.WithReturns(booked, []payment.Return{byRail})); !strings.Contains(problem, "relink") {
		t.Errorf("the undo of a confirmed return: %q", problem)
	}
	undo, _ := payment.MovedReturn(booked, w.unbook(1)[2].Terms)
	stale := booked.Returns[0]
	for _, entries := range [][]payment.Return{{undo, byRail}, {byRail, undo}, {undo, stale, byRail, undo}} {
		p := payment.WithReturns(booked, entries)
		expect(t, "the state of the report", p.Returns[0].State, "")
		expect(t, "its booking", payment.JudgeReturn(p, p.Returns[0]).State, payment.ReturnOpen)
	}
	byRail.Amount, byRail.Confirmed = usd(60), true
	expect(t, "the confirmed booking of another amount", payment.JudgeReturn(w.unbook(1).at(0).Payment, byRail).State, "")
	byRail.Confirmed = false
	expect(t, "the booking of another amount", payment.JudgeReturn(w.unbook(1).at(0).Payment, byRail).State, payment.ReturnOpen)
}

func TestAHundredDrawsAddUp(t *testing.T) {
	w := pay("acme", "ann")
	for range 100 {
		w = w.correct(0, "bob", 1)
	}
	expect(t, "the number of holders", len(w.at(0).Holders()), 100)
	expect(t, "the holders' account after a reversal", w.giveBack(90).books()["bob"], 10)
}

func TestASupplementThatHasComeBackIsNotUndone(t *testing.T) {
	w := pay("ann", "acme").supplement("ann", 90)
	for returned, isRejected := range map[int64]bool{100: false, 101: true, 190: true} {
		expect(t, fmt.Sprint("the rejection after a return of ", returned), w.giveBack(returned).at(0).CheckUncharged(usd(90)) != nil, isRejected)
	}
}

func TestACancelledDebtLeavesItsMoneyWithTheDebtor(t *testing.T) {
	w := pay("acme", "ann").giveBack(100)
	owed := payment.JournalLeg("green", payment.RoleReceivable, "")
	owed.ID, owed.Side, owed.Amount, owed.Debtor = payment.PayerLeg, payment.Debit, usd(100), "ann"
	w[1].Legs[0] = owed
	w = w.unbook(1)
	h, _ := w.at(0).Find("0")
	if h.Lineage == nil {
		t.Fatal("nobody holds the deposit")
	}
	expect(t, "the holder", h.Credit.Account, "ann")
	expect(t, "the account after a correction", w.correct(2, "bob", 40).books()["ann"], 60)
	expect(t, "the account after a refund", w.refund(h, 30).books()["ann"], 70)
}

func TestAReversalTakesWhatHasComeBackInPlaceOfWhatNeverCame(t *testing.T) {
	w := pay("acme", "ann").giveBack(50).unbook(1).correct(0, "position", 50)
	if w = w.giveBack(50); w == nil {
		t.Fatal("the reversal stays open")
	}
	expect(t, "the account", w.books()["ann"], 0)
}

func TestARefundThatIsPaidLateTakesNoMoreFromASplitThanItHasGot(t *testing.T) {
	half := Request{Kind: Refund, Amount: usd(50)}
	w := pay("acme", "ann", legOf("split", payment.Credit, "split", 31)).draw(0, half, payment.Leg{})
	w[1].Operations = []*payment.Operation{{Kind: payment.Payout, Leg: payment.PayeeLeg, State: payment.Rejected}}
	w[1].Failure = &payment.Rejection{}
	expect(t, "the split after both refunds", w.draw(0, half, payment.Leg{}).books()["split"], 0)
}

func TestMoneyThatGoesBackIntoSuspenseIsAnItem(t *testing.T) {
	whole := Request{Kind: Refund, Amount: usd(100)}
	w := pay("ann", "suspense").draw(0, whole, payment.Leg{}).draw(1, whole, payment.Leg{})
	expect(t, "the number of items", len(InSuspense(w[2])), 1)
}

func TestOnlyAReversalBeyondWhatHasComeBlamesACorrection(t *testing.T) {
	w := pay("acme", "ann").correct(0, "position", 50).draw(0, Request{Kind: Refund, Amount: usd(10)}, payment.Leg{})
	expect(t, "the rejection of a reversal of 50", w.giveBack(50) == nil, false)
	expect(t, "the rejection of a reversal of 51", w.giveBack(51) == nil, true)
}

func TestAReversalOfTheRestEmptiesEveryLeg(t *testing.T) {
	w := pay("acme", "ann", legOf("split", payment.Credit, "split", 30)).correct(0, "position", 40)
	w = w.giveBack(w.at(0).Unreturned().Minor)
	expect(t, "the number of holders", len(w.at(0).Holders()), 0)
	expect(t, "the receivable", w.books()[receivable], 0)
}

func TestAReversalIsUndoneOnceTheWriteOffOfItsShortfallIs(t *testing.T) {
	loss := payment.JournalLeg("green", payment.RoleWriteOff, "")
	w := pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(100)}, payment.Leg{}).giveBack(40)
	w = w.draw(2, Request{Kind: Recovery, Leg: payment.PayerLeg, Amount: usd(30)}, loss)
	expect(t, "what must be undone first", strings.Join(w.at(2).SettlementsToUndo(), " "), "3")
	expect(t, "the rejection of the undo", w.unbook(2) == nil, true)
	w = w.draw(3, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(30)}, loss).unbook(2)
	expect(t, "the receivables in the books", w.books()[receivable], 0)
	expect(t, "the open receivables", len(w.at(0).Whereabouts().Owed), 0)
}

func TestAnUndoCancelsADebtThatIsOpen(t *testing.T) {
	w := pay("acme", "ann").draw(0, Request{Kind: Correction, Leg: payment.PayeeLeg, Amount: usd(100), Owed: true}, account("bob"))
	w = w.draw(1, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(60), MayCancel: true}, account("ann"))
	expect(t, "the role of the credit", w[2].Leg(payment.PayeeLeg).Role, payment.RoleReceivable)
	expect(t, "the debt", w.at(1).Leg(payment.PayerLeg).Held, usd(40))
	for _, next := range append(w.steps(), step{after: w}) {
		if err := next.after.judge(next.kind); err != nil {
			t.Errorf("after %s: %v", next.name, err)
		}
	}
	expect(t, "what the deposit has again", w.at(0).Leg(payment.PayeeLeg).Free, usd(60))
	expect(t, "the rejection of a correction of the undo", w.correct(2, "bob", 60) == nil, true)
}

func TestAReturnIsUndoneOnceItsOwedCorrectionIs(t *testing.T) {
	owed := pay("ann", "acme").giveBack(100)
	owed = owed.draw(1, Request{Kind: Correction, Leg: payment.PayeeLeg, Amount: usd(100), Owed: true}, account("bob"))
	partlyPaid := owed.draw(2, Request{Kind: Recovery, Leg: payment.PayerLeg, Amount: usd(30)}, account("ann"))
	for debt, w := range map[int64]world{0: owed, 70: partlyPaid} {
		w = w.draw(2, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(100), MayCancel: true}, account("ann")).unbook(1)
		if w == nil {
			t.Fatalf("with a debt of %d the return cannot be undone", debt)
		}
		expect(t, "the debt", w.at(2).Leg(payment.PayerLeg).Held, usd(debt))
		expect(t, "the books", fmt.Sprint(w.books()["ann"], w.books()["bob"]), "-100 0")
	}
}

func TestARepaymentIsReversedAfterItsDebtWasCancelled(t *testing.T) {
	w := pay("acme", "ann")
	w[0].Operations[1].ProviderReference = "posting"
	w = w.draw(0, Request{Kind: Correction, Leg: payment.PayeeLeg, Amount: usd(100), Owed: true}, account("bob"))
	w = w.draw(1, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(100), MayCancel: true}, account("ann"))
	loans := Policy{IsLoan: func(l *payment.Leg) bool { return l.Account == "ann" }}
	planned, _, _ := w.at(0).PlanReversal(ReversalRequest{Report: w.report(100)}, loans)
	expect(t, "the posting", planned.Postings[payment.PayeeLeg], w[0].Operations[1].Reference)
}

func TestAReturnedRefundIsNotRepeatedOnceTheRailHasReversedItsMoney(t *testing.T) {
	w := pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(50)}, payment.Leg{}).giveBack(80)
	back := payment.Return{ID: "X", Operation: payment.Returnable(w[1]).Reference, Amount: usd(50)}
	w = w.with(payment.ReturnedPayoutTerms(w[1], back, w.nextID()))
	expect(t, "what can be refunded", w.at(3).Most(Request{Kind: Refund}, Policy{Overpaid: w.at(0).Shortfall()}), usd(20))
}

func TestAWholeReversalAfterARefundTakesTheFeeAndOverdrawsNobody(t *testing.T) {
	fee := legOf("fee", payment.Credit, "fee", 10)
	fee.Bearer = payment.PayeeBears
	w := pay("acme", "ann", fee).draw(0, Request{Kind: Refund, Amount: usd(40)}, payment.Leg{}).giveBack(100)
	expect(t, "the payee's account", w.books()["ann"], 0)
	expect(t, "the fee account", w.books()["fee"], 0)
	linked := w.unbook(2).at(0).Whereabouts().Linked
	expect(t, "the amount of the undo", linked[len(linked)-1].Amount, usd(100))
}

func TestAFeeThatAReversalHasTakenIsNotRefundedAgain(t *testing.T) {
	fee := legOf("fee", payment.Credit, "fee", 20)
	fee.Bearer = payment.PayeeBears
	l := pay("acme", "ann", fee).giveBack(25).correct(0, "position", 50).at(0)
	expect(t, "what can be refunded", l.Most(Request{Kind: Refund}, Policy{}), l.Unreturned())
}

func TestAnAssignmentTakesOnlyWhatIsInSuspenseBesideAFee(t *testing.T) {
	fee := legOf("fee", payment.Credit, "fee", 10)
	fee.Bearer = payment.PayeeBears
	isRejected := func(w world, minor int64) bool {
		return w.draw(3, Request{Kind: Assignment, Leg: payment.PayeeLeg, Amount: usd(minor)}, account("bob")) == nil
	}
	w := pay("acme", "ann", fee).correct(0, "suspense", 90).giveBack(50).unbook(2)
	expect(t, "the rejection of what is in suspense", isRejected(w, 45), false)
	expect(t, "the rejection of that and the fee", isRejected(w, 50), true)
	expect(t, "the rejection after a whole reversal", isRejected(w.giveBack(100), 45), true)
}

func TestAnUndoCancelsEveryDebtThatIsOpen(t *testing.T) {
	w := pay("acme", "ann").correct(0, "bob", 40).giveBack(100)
	for i, l := range w[2].Legs {
		if l.Side == payment.Debit {
			owed := payment.JournalLeg("green", payment.RoleReceivable, "")
			owed.ID, owed.Side, owed.Amount, owed.Debtor = l.ID, l.Side, l.Amount, l.Account
			w[2].Legs[i] = owed
		}
	}
	loss := payment.JournalLeg("green", payment.RoleWriteOff, "")
	w = w.draw(2, Request{Kind: Recovery, Leg: payment.PayerLeg, Amount: usd(60)}, loss)
	w = w.draw(3, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(60)}, loss).unbook(2)
	expect(t, "the open receivables", len(w.at(0).Whereabouts().Owed), 0)
	expect(t, "the holders", len(w.at(0).Holders()), 2)
	expect(t, "the books", fmt.Sprint(w.books()["ann"], w.books()["bob"]), "60 40")
}

func TestTheMoneyOfAnUnconfirmedRefundCanPayTheShortfallThatItHasCaused(t *testing.T) {
	w := pay("acme", "suspense").draw(0, Request{Kind: Refund, Amount: usd(30)}, payment.Leg{})
	w[1].Operations = []*payment.Operation{{Kind: payment.Payout, Leg: payment.PayeeLeg, State: payment.Rejected, Unverified: true}}
	w[1].Failure = &payment.Rejection{}
	l := w.giveBack(80).at(0)
	expect(t, "the balance", l.Leg(payment.PayeeLeg), Balance{Held: usd(30), Free: usd(10)})
	expect(t, "what can be refunded", l.Most(Request{Kind: Refund}, Policy{}), usd(0))
}

func TestAReturnedPayoutInSuspenseStaysUnrefundableAfterARecovery(t *testing.T) {
	w := pay("ann", "acme").giveBack(100)
	w[1].Terms.Rules, w[1].Legs[1] = payment.ThirdRules, legOf(payment.PayeeLeg, payment.Credit, "suspense", 100)
	for range 3 {
		expect(t, "what can be refunded", w.at(1).Most(Request{Kind: Refund}, Policy{}), usd(0))
		w[1].Terms = payment.RecreationTerms(w[1])
	}
}

func TestAReturnedRefundIsUndoneOnceTheReversalThatTookItsMoneyIs(t *testing.T) {
	w := pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(100)}, payment.Leg{})
	back := payment.Return{ID: "X", Operation: payment.Returnable(w[1]).Reference, Amount: usd(100)}
	w = w.with(payment.ReturnedPayoutTerms(w[1], back, w.nextID())).giveBack(100)
	_, problem := w.at(2).PlanUnbooking("next")
	expect(t, "the obstacle", strings.HasSuffix(problem, "(3)"), true)
	w = w.unbook(3)
	draw, problem := w.at(2).PlanUnbooking(w.nextID())
	expect(t, "the obstacle after its undo", problem, "")
	w = w.with(payment.UnbookingTerms(w[2], draw, payment.Relink{Booking: "2", Alone: true}))
	expect(t, "the account", w.books()["ann"], 0)
	expect(t, "the number of holders", len(w.at(0).Holders()), 0)
}

func TestNothingIsRefundedThatThePayerHasByAReversal(t *testing.T) {
	w := pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(100)}, payment.Leg{}).giveBack(30).supplement("ann", 50)
	h, _ := w.at(0).Find("3")
	expect(t, "what can be refunded", w.at(0).Most(refundFrom(h, 0), Policy{}), usd(20))

	w = pay("acme", "ann").draw(0, Request{Kind: Refund, Amount: usd(30)}, payment.Leg{}).correct(0, "position", 70).giveBack(30)
	expect(t, "what can be refunded after an undo", w.correct(2, "ann", 40).at(0).Most(Request{Kind: Refund}, Policy{}), usd(10))
}
