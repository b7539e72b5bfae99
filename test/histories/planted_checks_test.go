//go:build integration || slow

package histories

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fault is a planted bug that is put into a world after its history, and taken out again. So many of them share one hub.
type fault struct {
	summary string
	// plant breaks something, and check must then have a finding whose kind ends with the summary.
	plant, check func(w *world)
}

// rewrites changes the responses to the requests that match a pattern.
func rewrites(request, old, changed string) func(*world) {
	return func(w *world) {
		requests, text := regexp.MustCompile(request), regexp.MustCompile(old)
		w.hub.rewrite = func(request string, got *response) {
			if requests.MatchString(request) {
				got.body = text.ReplaceAllString(got.body, changed)
			}
		}
	}
}

// hides takes a field out of the responses.
func hides(request, field string) func(*world) { return rewrites(request, `"`+field+`"`, `"hidden"`) }

// responds keeps the requests that match a pattern from the hub.
func responds(request string, status int, body string) func(*world) {
	return func(w *world) {
		requests := regexp.MustCompile(request)
		w.hub.intercept = func(request string) *response {
			if requests.MatchString(request) {
				return &response{status, body}
			}
			return nil
		}
	}
}

// moves posts a further amount under the reference of an item's payment.
func moves(name, from, to string, amount cents) func(*world) {
	return func(w *world) {
		c, reference := w.cores[green], w.paymentOf(w.item(name)).transfer()+":planted"
		c.with(func() {
			c.entries = append(c.entries,
				entry{Reference: reference, Account: from, Direction: "DEBIT", Amount: amount},
				entry{Reference: reference, Account: to, Direction: "CREDIT", Amount: amount})
		})
	}
}

// shows changes an item's payment in the list of /v1.
func shows(name string, change func(p *payment)) func(*world) {
	return func(w *world) { change(w.paymentOf(w.item(name))) }
}

func plays(script string) func(*world) {
	return func(w *world) {
		for _, s := range parse(script) {
			w.play(s)
		}
	}
}

func testFaults(t *testing.T, script string, faults ...fault) {
	t.Helper()
	const finished = "every fault was planted"
	h := parse(script)
	r := run(t, h[0], nil, func(w *world) {
		plays(h[1:].String())(w)
		if w.judgeRemainders(); len(w.findings) > 0 {
			t.Errorf("the history fails without a bug: %v", w.findings)
		}
		for _, f := range faults {
			if !w.finds(f) {
				t.Errorf("the judge does not find that %s, but %v", f.summary, w.findings)
			}
		}
		stop(finished)
	})
	if !r.has(running + ": " + finished) {
		t.Errorf("the history has stopped:\n%s", r)
	}
}

func (w *world) finds(f fault) bool {
	w.observe()
	w.findings = nil
	intercept, c := w.hub.intercept, w.cores[green]
	f.plant(w)
	f.check(w)
	w.hub.intercept, w.hub.rewrite = intercept, nil
	c.with(func() {
		c.entries = filter(c.entries, func(e entry) bool { return !strings.HasSuffix(e.Reference, ":planted") })
	})
	return slices.ContainsFunc(w.findings, func(found finding) bool { return strings.HasSuffix(found.kind, f.summary) })
}

func judgesMoney(name string) func(*world) {
	return func(w *world) { w.judgeMoney(w.item(name).money) }
}

func judgesPayment(name string, check func(*world, *payment)) func(*world) {
	return func(w *world) { check(w, w.paymentOf(w.item(name))) }
}

const (
	paidTwice = "a debt is paid more often than it was ordered"
	// manySequels has each kind of sequel, with money in suspense and a receivable.
	manySequels = `
		hub defaults starts=on
		deposit d1 from=zoe to=shop amount=100 typed=typo
		assign d1 as=a2 to=bob amount=half
		pay p3 from=ann to=wes amount=26
		rail-returns p3 amount=half by=push
		pay p4 from=ann to=shop amount=10
		refund p4 as=r5 amount=half
		batch b6 rows=zoe:26
		rail-returns b6.1 by=push
		sweep s7 from=ann to=shop onward=bob amount=26
		deposit d8 from=zoe to=shop amount=26
		spend account=shop keep=0
		rail-returns d8 by=push`
)

func TestPlantedBugsTripTheChecksOfTheViews(t *testing.T) {
	remainders, all := (*world).compareRemainders, (*world).judgeViews
	reports := func(w *world) {
		w.reconcile()
		w.judgeJournal()
		w.judgeReports()
	}
	const rejection, acceptance = http.StatusConflict, http.StatusOK
	testFaults(t, manySequels, []fault{
		{"inSuspense differs from the payment's money", hides("/v1/payments/", "inSuspense"), remainders},
		{"the suspense list differs from the payment's money", hides("/suspense", "items"), remainders},
		{"the suspense list differs from the payment's money", hides("/money", "held"), remainders},
		{"the receivables differ from the payment's money", hides("/receivables", "items"), remainders},
		{"the receivables differ from the payment's money", hides("/money", "owed"), remainders},
		{"a payment's money lacks a sequel", hides("/money", "linked"), remainders},
		{"a linked payment differs from its own view", func(w *world) { hides(w.item("a2").id+"/money", "held")(w) }, remainders},
		{"refunded differs from the refunds", hides("/record", "refunded"), remainders},
		{"a refund of more than refundable is accepted", hides("/record", "refundable"), remainders},
		{"a refund of the refundable amount is rejected", responds("/refund", rejection, "{}"), remainders},
		{"more is shown as refundable than is left", rewrites("/record", `"refundable":"`, "${0}1"), remainders},
		{"money in suspense cannot be assigned", responds("/assign", rejection, "{}"), remainders},
		{"money that has left suspense can be assigned", responds("/assign", acceptance, "{}"), remainders},
		{"the returns differ in the list", hides("/v1/payments/", "returns"), remainders},
		{"the returns differ in /api/v1", hides("/api/v1", "returns"), remainders},
		{"the returns differ in /channel", hides("/channel", "returns"), remainders},
		{"the returns differ in the preview of another", hides("/return", "warnings"), remainders},
		{"/api/v1 differs from the payment", hides("/api/v1", "state"), all},
		{"/channel differs from the payment", hides("/channel", "transferState"), all},
		{"a batch's counts differ from its payments", hides("/v1/batches", "committed"), all},
		{"a batch's counts hide a returned row", hides("/v1/batches", "returned"), all},
		{"a result file hides a returned row", rewrites("result.csv", "RETURNED", ""), all},
		{"the exported fees differ from the journal", rewrites("transfers.csv", "feeIncome", "hidden"), reports},
		{"the trial balance differs from the journals", rewrites("trial-balance", "customers", "hidden"), reports},
		{"the aged items differ from the journals", rewrites("report=ages", `(suspense,USD,)[^,]+`, "${1}not itemised"), reports},
		{"an approved action never ends", rewrites("/api/v1/actions?", `"state":"DONE"`, `"state":"RUNNING"`), (*world).judgeEnding},
		{"a listed payment cannot be read", responds("/v1/payments/", http.StatusNotFound, "{}"), all},
		{"an accepted order is not listed", shows("p4", func(p *payment) { p.ID = "other" }), all},
		{"a payment hides its return", hides("/v1/payments/", "returns"), all},
		{"a payment's legs differ from the ledger", moves("p4", "ann", "shop", 1), all},
		{"at the rail", shows("p3", func(p *payment) { p.State = aborted }), judgesPayment("p3", (*world).judgeOperations)},
		{"the audit stream differs from the payment", shows("p3", func(p *payment) { p.State = aborted }), (*world).judgeAudit},
	}...)
}

func TestPlantedBugsTripTheChecksOfMoneyAndRequests(t *testing.T) {
	const rejection, acceptance = http.StatusConflict, http.StatusOK
	authorised, starts := (*world).judgeAuthority, (*world).judgeStarts
	accepts := responds("POST /v1/", acceptance, `{"id": "other"}`)
	testFaults(t, manySequels, []fault{
		{paidTwice, moves("p4", "ann", "shop", 5_01), judgesMoney("p4")},
		{"the payer has got back more than it paid", moves("p4", "shop", "ann", 7_01), judgesMoney("p4")},
		{"money cannot leave suspense", moves("p4", "shop", suspense, 1), judgesMoney("p4")},
		{"stays IN_DOUBT", shows("p4", func(p *payment) { p.State = inDoubt }), judgesMoney("p4")},
		{"a script expects other balances", moves("p4", "ann", "shop", 1), plays("expect p4 shop=5")},
		{"is credited with a stranger's money", moves("p4", "ann", heir, 1), authorised},
		{"names no actor", shows("p4", func(p *payment) { p.CreatedBy = "" }), authorised},
		{"another actor than its caller", shows("p4", func(p *payment) { p.CreatedBy = "key:other" }), authorised},
		{"another actor than its operator", hides("/actions", "by"), authorised},
		{"differs from its preview", shows("a2", func(p *payment) { p.Legs[0].Account = "ann" }), judgesPayment("a2", (*world).judgeEffect)},
		{"more than it has reserved", shows("s7.sweep", func(p *payment) { p.Legs[0].Amount *= 2 }), starts},
		{"one start has made two payments", func(w *world) { w.payments = slices.Repeat(w.payments, 2) }, starts},
		{"the repeat of an accepted request is rejected", responds("POST /v1/", rejection, "{}"), plays("repeat p4")},
		{"a key is accepted for another request", accepts, plays("reuse-key p4")},
		{"a repeated request makes another batch", accepts, plays("repeat-batch b6")},
		{"a repeated request makes another payment", accepts, plays("repeat p4")},
		{"no new file pays an unpaid wage", responds("POST .*/batch", rejection, "{}"), (*world).payWages},
		{"is misled about the debtor", hides("/api/v1", "warnings"), plays("recover-debt d8 as=v9 from=bob amount=half")},
		{"a day cannot be reconciled", responds("/reconciliations", acceptance, `{"state": "FAILED"}`), plays("statement")},
		{"an offer of suspense is rejected", responds("POST .*/refund", rejection, "{}"), func(w *world) {
			w.take(first(w.workItems(), func(it *workItem) bool { return it.Kind == "suspense" }), choice{offer: "refund"})
		}},
		{
			"both wait for approval", responds("/correct", acceptance, `{"approval": true}`),
			plays("correct-credit a2 as=k10 to=shop operators=two"),
		},
		{
			"a debtor pays before its debt is collected", func(w *world) { w.cores[green].with(func() { w.cores[green].hidesFunds = true }) },
			plays("debtor-withdraws p11 after=cash to=wes amount=10"),
		},
		{"a mishap needs more than three actions", func(w *world) {
			responds("/planted", acceptance, `{"state": "DONE"}`)(w)
			w.isSettling = true
			for n := range 2*maxActions + 1 { // The hub renames the item after each action.
				it := &workItem{ID: fmt.Sprint(n), Offers: []*workOffer{{ID: "retry", Path: "/planted", Body: object{}}}}
				it.About.TransactionID = w.item("p3").id
				w.take(it, choice{offer: "retry"})
			}
		}, func(w *world) { w.judgeEffort(w.item("p3").money) }},
		{"a revoked key is accepted", func(w *world) { w.revoked = true }, plays("pay-limited p12 from=shop to=wes key=shop amount=1")},
		{"money stays held for a final payment", func(w *world) {
			w.cores[green].with(func() { w.cores[green].holds["planted"] = entry{Reference: w.item("p3").id} })
		}, (*world).judgeJournal},
		{"a posting follows from no order", func(w *world) { delete(w.owners, w.item("p3").id) }, authorised},
		{"a movement at the rail follows from no order", func(w *world) { delete(w.owners, w.item("p3").id) }, authorised},
	}...)
}

func kept(name string) string {
	script, err := os.ReadFile("testdata/" + name + ".history")
	must(err)
	return string(script)
}

func settled(then func(*world)) func(*world) {
	return func(w *world) {
		w.settle()
		then(w)
	}
}

// Each bug goes just beyond what the judge allows in a kept history.
func TestPlantedBugsExceedTheAllowances(t *testing.T) {
	testFaults(t, kept("refund-of-a-cancelled-collection"),
		fault{"no item has named the payments", settled(func(w *world) { clear(w.read) }), judgesMoney("c1")})
	testFaults(t, kept("corrected-return-of-a-frozen-payer"), fault{paidTwice, settled(moves("b1.1", "ann", "shop", 1)), judgesMoney("b1.1")})
	testFaults(t, kept("returned-wage-that-is-assigned-away"), fault{paidTwice, settled(moves("b1.1", "ann", "shop", 1)), judgesMoney("b1.1")})
	testFaults(t, kept("undone-correction-of-a-returned-wage"),
		fault{paidTwice, settled(moves("b1.1", "ann", "shop", 1)), judgesMoney("b1.1")})
	testFaults(t, kept("refund-of-a-started-payment-with-a-fee"),
		fault{"an account has lost money that it never got", moves("s7", "bob", feeAccount, 1), judgesMoney("s7")})
	testFaults(t, kept("misdirected-scheme-refund-with-a-fee"),
		fault{"an account has lost money that it never got", settled(moves("m8", "bob", feeAccount, 1)), judgesMoney("m8")})
	testFaults(t, kept("return-credited-as-new-money-is-split")+"pay p6 from=shop to=wes amount=10\nrail-returns p6 by=push",
		fault{"partner is credited with a stranger's money", moves("p6", "shop", partner, 1), (*world).judgeAuthority})
	keepsFee := func(w *world) {
		w.payments = filter(w.payments, func(p *payment) bool { return p.Kind != "correction" })
	}
	testFaults(t, kept("rejection-that-is-booked-as-a-return"),
		fault{"its bank has rejected costs a fee", settled(keepsFee), judgesPayment("b1.1", (*world).judgeOperations)})
	testFaults(t, kept("rows-with-other-amounts"), fault{paidTwice, settled(moves("p2", "ann", suspense, 1)), judgesMoney("p2")})
	testFaults(t, kept("returned-wage-that-is-credited-to-a-stranger"),
		fault{paidTwice, settled(moves("b1.1", "ann", "bob", 1)), judgesMoney("b1.1")})
	const keepsTooMuch = "the payer has got back more than it paid"
	testFaults(t, kept("debt-of-a-payer-that-another-pays"),
		fault{keepsTooMuch, settled(moves("p1", "bob", "ann", 28_01)), judgesMoney("p1")})
	testFaults(t, kept("refunded-collection-that-never-came"),
		fault{keepsTooMuch + ", and no item has named the payments", settled(moves("c1", "shop", "wes", 1)), judgesMoney("c1")})
	testFaults(t, kept("refund-of-a-denied-refund"), fault{keepsTooMuch, settled(moves("d1", "shop", "zoe", 1)), judgesMoney("d1")})
	testFaults(t, kept("refund-of-an-invented-return"), fault{keepsTooMuch, settled(moves("d1", "shop", "zoe", 1)), judgesMoney("d1")})
	testFaults(t, kept("written-off-undo-of-a-starts-return"), // The payout's fee of 2.00 has reached no payee.
		fault{paidTwice, settled(moves("s1", "ann", "shop", 2_01)), judgesMoney("s1")})
	testFaults(t, kept("started-payout-with-a-larger-row"), // The shop has got 10.00, and has paid a fee of 2.00 and a row of 40.00.
		fault{"an account has lost money that it never got", settled(moves("s1", "shop", feeAccount, 4_01)), judgesMoney("s1")})
	testFaults(t, kept("repeated-refund-of-a-denied-collection"),
		fault{"a payment in doubt is refunded again", responds("/refund", http.StatusOK, "{}"), plays("refund-anyway r2 as=r4")})
	testFaults(t, kept("repeated-refund-of-a-reversed-deposit"),
		fault{"cannot repeat a rejected refund", responds("/refund", http.StatusConflict, "{}"), plays("refund-anyway r2 as=r4")})
	testFaults(t, kept("larger-refund-of-a-credited-row"), // The shop has got 10.00, and the row of its refund has 100.00.
		fault{"an account has lost money that it never got", settled(moves("r2", "shop", feeAccount, 1)), judgesMoney("d1")})
	addsACent := rewrites("/record", `"refundable":"1[23]\.\d+`, `"refundable":"13.01`)
	testFaults(t, kept("partly-moved-correction-with-a-split"),
		fault{"more is shown as refundable than is left", addsACent, (*world).compareRemainders})
	testFaults(t, kept("payouts-fee-in-suspense"), fault{paidTwice, settled(moves("p1", "ann", suspense, 1)), judgesMoney("p1")})
	forgetsItems := settled(func(w *world) { clear(w.read) })
	testFaults(t, kept("former-rail-pays-a-failed-over-payout"), fault{"no item has named the payments", forgetsItems, judgesMoney("p1")})
	testFaults(t, kept("quiet-collection-that-is-corrected-to-the-position"),
		fault{"no item has named the payments", forgetsItems, judgesPayment("c2", (*world).judgeOperations)})
	staysBooked := settled(rewrites("/v1/payments", `"matched"`, `"booked"`))
	testFaults(t, kept("return-after-one-that-was-taken-back"), fault{"taken back reads as booked", staysBooked, (*world).judgeViews})
	refundsUndismissed := func(w *world) {
		w.dismissed = nil
		plays("refund d1 amount=half as=r5")(w)
	}
	testFaults(t, kept("dismissed-reversal-frees-a-deposit"),
		fault{"money is refunded that the rail has reversed", refundsUndismissed, (*world).judge})
	refundsTrueReport := func(w *world) {
		w.movementOf(w.item("d1")).reported = 0
		plays("refund d1 amount=10 as=r4")(w)
	}
	testFaults(t, `
		hub defaults books=differ
		deposit d1 amount=100 from=zoe to=shop
		rail-books d1 amount=less
		rail-returns d1 by=push`,
		fault{"money is refunded that the rail has reversed", refundsTrueReport, (*world).judge})
	namesSecond := shows("p1", func(p *payment) { p.Legs[1].Rail = secondRail })
	testFaults(t, kept("second-of-two-rails-returns"),
		fault{"a payout names the rail that has returned it", settled(namesSecond), judgesPayment("p1", (*world).judgeRail)})
}

func TestPlantedBugsTripTheChecksOfRepeats(t *testing.T) {
	const script = `
		hub init
		batch b1 rows=wes:26 rail=rejected
		deposit d2 from=zoe to=shop amount=26
		refund d2 as=r3 rail=pending
		decide r3 outcome=rejected`
	testFaults(t, script, []fault{
		{"a retry skips a wage that no other row pays", rewrites("result.csv", committed, "SKIPPED"), plays("retry b1.1 as=b4")},
		{"is shown a stranger as the payer", responds("/preview", http.StatusOK, `{"holder":"bob"}`), plays("resend b1 as=b5")},
		{"cannot repeat a rejected refund", responds("/refund", http.StatusConflict, "{}"), plays("refund-anyway r3 as=r6")},
		{
			"cannot repeat a rejected refund", responds("/refund", http.StatusConflict, `{"detail": "the rail has reported a reversal"}`),
			plays("refund-anyway r3 as=r8"),
		},
		{"is not shown its risk", hides("/api/v1", "effect"), plays("refund-anyway r3 as=r7")},
		{"money is refunded that the rail has reversed", func(w *world) { w.item("r7").followsReversal = true }, (*world).judge},
	}...)
}
