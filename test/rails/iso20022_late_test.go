//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func (p isoPayroll) debit(row int, id, more string) string {
	return isoEntry(fmt.Sprint(100*(row+1)), "DBIT", id, p.reference(row), more)
}

func (p isoPayroll) credit(row int, id, code string) string {
	return isoEntry(fmt.Sprint(100*(row+1)), "CRDT", id, p.reference(row), "<RtrInf><Rsn><Cd>"+code+"</Cd></Rsn></RtrInf>")
}

// isoSum is one debit for a submission.
func isoSum(amount, id, submission string) string {
	const transaction = "<TxDtls><Refs><EndToEndId></EndToEndId></Refs></TxDtls>"
	return strings.Replace(isoEntry(amount, "DBIT", id, "", ""), transaction, "<Btch><PmtInfId>"+submission+"</PmtInfId></Btch>", 1)
}

func TestAShortageThatIsTakenBackPaysNoRowWithAReasonOfItsOwn(t *testing.T) {
	withISOPayroll(t, "https", func(p isoPayroll) {
		p.deliver(p.refusal("AM04", isoRejection(p.reference(0), "AC04")))
		p.deliver(p.statusReport("ACSC"))
		time.Sleep(time.Minute) // A payout learns of a late success before its next attempt.
		p.expectStates(isReserved, isCommitted, isCommitted)
		p.expectAt("/api/v1/submissions", `"state":"GATHERING","count":1,`)
	})
}

func TestTheAcceptanceOfAFilePaysNoRowAfterAReportThatWasNotRead(t *testing.T) {
	for content, wait := range map[string]time.Duration{"<Document><CstmrPmtStsRpt><GrpHdr>": 0, "": 61 * time.Minute} {
		withISOPayroll(t, "https", func(p isoPayroll) {
			p.deliver(content)
			p.deliver(p.statusReport("ACSC"))
			p.restartAfter(wait)
			awaitExceptions(p.hub, 2)
			p.expectAt("/api/v1/work/items", "A file from acme cannot be fetched, opened or read")
			p.expectStates(isReserved, isReserved, isReserved)
			p.deliver(isoNotification(p.debit(0, "B1", "")))
			p.expectStates(isCommitted, isReserved, isReserved)
			p.operate("decide", p.id, "done")
			p.expectBooks("green-1 400.00")
		})
	}
}

func TestARowWithoutAStatusHasItsAmountCompared(t *testing.T) {
	withISOPayroll(t, "https", func(p isoPayroll) {
		row := func(n int, amount string) string {
			return "<TxInfAndSts><OrgnlEndToEndId>" + p.reference(n) + `</OrgnlEndToEndId><OrgnlTxRef><Amt><InstdAmt Ccy="USD">` + amount +
				"</InstdAmt></Amt></OrgnlTxRef></TxInfAndSts>"
		}
		p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04")))
		p.deliver(p.statusReport("ACSC", row(0, "100"), row(1, "20"), row(2, "300")))
		p.expectStates(isAborted, isInDoubt, isCommitted)
	})
}

func TestARejectionAfterTheAcceptanceIsAReturn(t *testing.T) {
	for name, sum := range map[string]int{"the net sum": 500, "the whole sum": 600} {
		t.Run(name, func(t *testing.T) {
			withISOPayroll(t, "portal", func(p isoPayroll) {
				p.deliver(p.statusReport("ACSC"))
				for range 2 {
					p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04")))
				}
				p.expectReturns(p.payments[0], "[{booked}]")
				p.expectAt("/api/v1/actions", "payouts of 100.00 USD (1) count as returned")
				entries := isoSum(fmt.Sprint(sum), "B1", p.id)
				if sum == 600 {
					entries += p.credit(0, "B2", "AC04")
				}
				time.Sleep(2 * time.Minute) // A payment at midnight may be on another day's statement.
				p.expectClean(p.deliver(isoStatement("900.00", "400.00", entries)))
				p.expectBooks("green-1 500.00")
				awaitExceptions(p.hub, 0)
			})
		})
	}
}

func (p isoPayroll) refusal(code string, rows ...string) string {
	return strings.Replace(p.statusReport("RJCT", rows...), "</GrpSts>", "</GrpSts><StsRsnInf><Rsn><Cd>"+code+"</Cd></Rsn></StsRsnInf>", 1)
}

func TestARefusalAfterTheAcceptanceOpensAReturnOfEachPaidRow(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		p.deliver(p.statusReport("ACSC", isoRejection(p.reference(0), "AC04")))
		p.deliver(p.refusal("DUPL"))
		awaitExceptions(p.hub, 0)
		p.deliver(p.refusal("DT01"))
		awaitExceptions(p.hub, 3) // the file, and two rows
		p.deliver(p.refusal("DT01"))
		p.expectReturns(p.payments[1], "[{open}]")
		p.expectReturns(p.payments[2], "[{open}]")
		p.expectBooks("green-1 500.00")
		p.run("transfer", "return", p.payments[1], "--return-id", p.payments[1]+":payout:rejection", "--reason", "test")
		p.expectBooks("green-1 700.00")
	})
}

func TestARefusalAfterADecisionNamesEachRow(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		p.deliver(p.refusal("NARR"))
		p.operate("decide", p.id, "done")
		p.deliver(p.refusal("NARR")) // The operator knew this one.
		awaitExceptions(p.hub, 1)
		p.deliver(p.refusal("DT01"))
		awaitExceptions(p.hub, 5)
		p.expectAt("/api/v1/inbox?open=true", p.payments...)
	})
}

func TestAReturnAfterAHeldOneIsNoRepeat(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		entries := p.debit(0, "B1", "") + p.debit(1, "B2", "") + p.debit(1, "B3", "") + p.credit(0, "C1", "AM05") + p.credit(1, "C2", "FOCR")
		p.deliver(isoNotification(entries))
		p.expectAt("/api/v1/actions", "payouts of 300.00 USD (2) count as paid as before")
		p.deliver(isoNotification(entries))
		awaitExceptions(p.hub, 2)
		for range 2 {
			p.deliver(isoNotification(p.credit(0, "C3", "AC04"), p.credit(1, "C4", "FOCR")))
		}
		awaitExceptions(p.hub, 4)
		p.run("transfer", "return", p.payments[0], "--return-id", p.payments[0]+":payout:return-2", "--reason", "test")
		p.expectBooks("green-1 800.00 (held 300.00)")
	})
}

func TestTheDebitOfARejectedRowWaitsForItsCredit(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		rejections := p.statusReport("PART",
			isoRejection(p.reference(0), "AC04"), isoRejection(p.reference(1), "AC04"), isoRejection(p.reference(2), "AC04"))
		p.deliver(rejections)
		p.deliver(isoNotification(p.debit(0, "B1", ""), p.debit(1, "B2", ""), p.debit(2, "B3", "")))
		p.expectStates(isAborted, isAborted, isAborted)
		p.deliver(isoNotification(p.credit(0, "C1", "AC04")))
		awaitExceptions(p.hub, 0)

		p.restartAfter(5 * 24 * time.Hour)
		time.Sleep(5 * time.Minute)
		p.deliver(rejections)
		p.expectStates(isAborted, isInDoubt, isInDoubt)
		p.expectAt("/api/v1/work/items?kind=doubts", p.payments[1], p.payments[2], "decide:done", "decide:rejected")
		p.expectBooks("green-1 1000.00")

		p.deliver(isoNotification(p.credit(1, "C2", "AC04")))
		p.run("transfer", "decide", p.payments[2], "done", "--reason", "test")
		p.expectBooks("green-1 700.00")
		p.expectStates(isAborted, isAborted, isCommitted)

		p.deliver(isoNotification(p.credit(2, "C3", "AC04"))) // The operator was wrong.
		p.expectBooks("green-1 1000.00")
	})
}

func TestNoRetryPaysARejectedWageThatIsStillDebited(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var p isoPayroll
		p.tenants = fmt.Sprintf(isoRail, bankAccount, "portal: true", "sunday")
		p.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", p.tenants))
		id := p.approvePayroll("Ada,NL30MOCK0000000005,100.00\n")
		p.id, p.payments = p.awaitSubmission("SEALED"), []string{dev.RowPaymentID("greenbank", id, 1)}
		p.sentFile(p.id)
		p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04")))
		time.Sleep(5 * time.Second)
		table := p.Reconcile("greenbank", "id,debit,credit,currency\n"+p.reference(0)+",100.00,,USD\n", "--rail", "acme")
		p.expectAt("/api/v1/batches/"+id+"/failed-rows", `"outcome":"unconfirmed"`)
		_, _, rejection := p.Command("batch", "retry", id, "--tenant", "greenbank", "--draft")
		expectText(t, rejection, "not confirmed")
		p.run("break", "dismiss", table.Breaks[0].Fingerprint, "--reason", "test")
		p.expectAt("/api/v1/batches/"+id+"/failed-rows", `"outcome":"void"`)

		p.deliver(isoNotification(p.debit(0, "B1", "")))
		p.expectAt("/api/v1/batches/"+id+"/failed-rows", `"outcome":"unconfirmed"`)

		p.restartAfter(5 * 24 * time.Hour)
		time.Sleep(5 * time.Minute)
		p.expectStates(isInDoubt)
		p.retryWage(id)
		time.Sleep(10 * time.Second)
		p.expectBooks("green-1 1000.00")

		p.deliver(isoNotification(p.credit(0, "C1", "AC04")))
		p.expectAt("/api/v1/batches/"+id+"/failed-rows", `"outcome":"void"`)
	})
}

func TestADebitToAnotherAccountPutsItsRowInDoubt(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		to := func(iban string) string {
			return "<RltdPties><CdtrAcct><Id><IBAN>" + iban + "</IBAN></Id></CdtrAcct></RltdPties>"
		}
		p.deliver(isoNotification(p.debit(0, "B1", to("NL14MOCK0000000002")), p.debit(1, "B2", to("NL30MOCK0000000005"))))
		statement := p.deliver(isoStatement("900.00", "600.00", p.debit(0, "B1", "")+p.debit(1, "B2", "")))
		p.expectStates(isInDoubt, isCommitted, isReserved)
		p.expectAt("/api/v1/transfers/"+p.payments[0], "another account")
		p.Command(append([]string{"reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly)}, statement...)...)
		p.expectAt("/api/v1/breaks?state=OPEN", "the payment is IN_DOUBT", p.payments[0])
	})
}

func TestADownloadWhileTheUploadFailsLeavesADecision(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		server := hubtest.NewServer(t, http.NotFoundHandler())
		server.Close()
		settings := fmt.Sprintf(`https: {url: %q, uploadPath: /in, listPath: /out, fetchPath: "/out/{id}"}`, server.URL)
		var w isoWay
		w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(isoRail, bankAccount, settings, "sunday")))
		w.payment(createPayment, v1Order(greenParty, `{"type":"IBAN","id":"NL30MOCK0000000005","name":"Ada","institution":"acme"}`, "1", ""))
		w.sealNow()
		id := w.awaitSubmission("SEALED")
		w.expectAt("/api/v1/work/items?kind=files", id, `"cause":"unreachable"`, "decide-submission:rejected")
		w.sentFile(id)
		w.expectAt("/api/v1/submissions", "IN_DOUBT", "it was downloaded before the hub had delivered it")
		w.operate("decide", id, "resend")
		time.Sleep(time.Minute)
		w.awaitSubmission("SEALED")
	})
}

func TestAFileCreditsNoReturnThatAnOperatorHasBooked(t *testing.T) {
	// The first row is 100 and the second 200, so an operator can book the first row's return on the second.
	book := func(p isoPayroll, row int) { p.reverseDeposit(p.payments[row], "C1", "100") }
	deliverReturn := func(p isoPayroll) {
		for _, reference := range []string{"C1", "C1-in-another-file"} {
			p.deliver(isoNotification(p.credit(0, reference, "AC04")))
		}
	}
	t.Run("on the right payment", func(t *testing.T) {
		withISOPayroll(t, "portal", func(p isoPayroll) {
			p.deliver(p.statusReport("ACSC"))
			book(p, 0)
			deliverReturn(p)
			p.expectReturns(p.payments[0], "[{booked} {matched}]")
			p.expectAt("/api/v1/actions", "payouts of 100.00 USD (1) count as before")
			p.expectBooks("green-1 500.00")
			awaitExceptions(p.hub, 0)
		})
	})
	t.Run("on the wrong payment", func(t *testing.T) {
		withISOPayroll(t, "portal", func(p isoPayroll) {
			p.deliver(p.statusReport("ACSC"))
			book(p, 1)
			deliverReturn(p)
			p.expectBooks("green-1 500.00")
			p.expectAt("/api/v1/work/items?kind=exceptions", "return:relink")
			p.relink(p.payments[0], "C1", "100")
			p.expectBooks("green-1 500.00")
			p.expectReturned(p.payments[0], true)
			p.expectReturned(p.payments[1], false)
			awaitExceptions(p.hub, 0)
		})
	})
	t.Run("on the wrong payment, after the file", func(t *testing.T) {
		withISOPayroll(t, "portal", func(p isoPayroll) {
			p.deliver(p.statusReport("ACSC"))
			deliverReturn(p)
			p.expectRejected(p.payments[1], "return", `,"returnId":"C1","amount":"100"`, "for the payment "+p.payments[0])
			p.expectBooks("green-1 500.00")
		})
	})
}
