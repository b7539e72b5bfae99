//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// isoPayroll is a submission with payouts of 100, 200 and 300, which the bank has got.
type isoPayroll struct {
	isoWay
	id       string
	payments []string
}

const cuttingPortal = "a portal that cuts references"

func withISOPayroll(t *testing.T, transport string, test func(p isoPayroll), args ...string) {
	hubtest.Run(t, transport, func(t *testing.T) {
		var p isoPayroll
		settings, awaited := "portal: true", "SEALED"
		if transport == cuttingPortal {
			settings += ", statementRows: {referenceLength: 16}"
		}
		if transport == "https" {
			p.bank, awaited = &isoBank{}, "RECEIVED"
			const https = `https: {url: %q, uploadPath: /in, listPath: /out, fetchPath: "/out/{id}"}`
			settings = fmt.Sprintf(https, hubtest.NewServer(t, p.bank).URL)
		}
		p.tenants = fmt.Sprintf(isoRail, bankAccount, settings, "sunday")
		p.v1Client, _ = v1Clients(startDev(t, append(args, "--hub.tenants", p.tenants)...))
		const payee = `{"type":"IBAN","id":"NL30MOCK0000000005","name":"Ada Obi","institution":"acme"}`
		for _, amount := range []string{"100", "200", "300"} {
			p.payments = append(p.payments, p.payment(createPayment, v1Order(greenParty, payee, amount, "")).ID)
		}
		p.sealNow()
		p.id = p.awaitSubmission(awaited)
		p.sentFile(p.id)
		test(p)
	})
}

func (p isoPayroll) reference(row int) string {
	return rail.ShortReference(p.payments[row] + ":payout")
}

func (p isoPayroll) statusReport(status string, rows ...string) string {
	return "<CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>" + p.id + "</OrgnlMsgId><GrpSts>" + status + "</GrpSts></OrgnlGrpInfAndSts>" +
		"<OrgnlPmtInfAndSts>" + strings.Join(rows, "") + "</OrgnlPmtInfAndSts></CstmrPmtStsRpt>"
}

func isoRejection(reference, code string) string {
	return "<TxInfAndSts><OrgnlEndToEndId>" + reference + "</OrgnlEndToEndId><TxSts>RJCT</TxSts><StsRsnInf><Rsn><Cd>" + code +
		"</Cd></Rsn><AddtlInf>OBI has left NL30MOCK0000000005</AddtlInf></StsRsnInf></TxInfAndSts>"
}

func isoNotification(entries ...string) string {
	return "<Ntfctn><Acct><Id><IBAN>" + bankAccount + "</IBAN></Id></Acct>" + strings.Join(entries, "") + "</Ntfctn>"
}

func (p isoPayroll) expectStates(states ...string) {
	p.t.Helper()
	time.Sleep(3 * time.Second)
	for row, state := range states {
		p.payment("GET /payments/"+p.payments[row], "", state)
	}
}

func TestTheAcceptanceOfAFilePaysNoRejectedRow(t *testing.T) {
	for transport, code := range map[string]string{"https": "NARR", "portal": "AM05"} {
		withISOPayroll(t, transport, func(p isoPayroll) {
			p.deliver(p.statusReport("ACCP"))
			p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04"), isoRejection(p.reference(1), code)))
			p.deliver(p.statusReport("ACSC"))
			p.expectStates(isAborted, isInDoubt, isCommitted)
			p.expectAt("/api/v1/transfers/"+p.payments[1], code, "… has left …")

			p.operate("decide", p.id, "done")
			p.expectStates(isAborted, isInDoubt, isCommitted)
			p.run("transfer", "decide", p.payments[1], "rejected", "--reason", "test")
			p.deliver(p.statusReport("ACCC"))
			p.expectBooks("green-1 700.00")
		})
	}
}

func TestTheAcceptanceOfAFileWaitsForTheOtherReports(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		p.deliver("<Envelope>" + p.statusReport("ACSC") + p.statusReport("PART", isoRejection(p.reference(0), "NARR")) + "</Envelope>")
		p.expectStates(isInDoubt, isCommitted, isCommitted)
		p.expectAt("/api/v1/actions", "payouts of 500.00 USD (2) count as paid")

		p.deliver(p.statusReport("PART", isoRejection(p.reference(1), "NARR"))) // It comes too late.
		p.expectAt("/api/v1/inbox", "rail.return")
		p.expectAt("/api/v1/actions", "payouts of 200.00 USD (1) count as paid as before")
		p.expectReturns(p.payments[1], "[{open}]")
		p.run("transfer", "return", p.payments[1], "--return-id", p.payments[1]+":payout:rejection", "--reason", "test")
		p.expectBooks("green-1 700.00 (held 100.00)")
	})
	withISOPayroll(t, "https", func(p isoPayroll) {
		p.deliver("")
		p.deliver(p.statusReport("ACSC"))
		p.bank.mu.Lock()
		p.bank.mailbox[0] = p.statusReport("PART", isoRejection(p.reference(0), "AM05"))
		p.bank.mu.Unlock()
		p.expectStates(isInDoubt, isCommitted, isCommitted)
		p.deliver(isoNotification(isoEntry("100.00", "DBIT", "B1", p.reference(0), "")))
		p.expectBooks("green-1 400.00")
	})
}

func TestARejectionThatFitsNoRowPutsTheSubmissionInDoubt(t *testing.T) {
	for transport, reference := range map[string]string{"https": "136fceef7f045957", "portal": ""} {
		withISOPayroll(t, transport, func(p isoPayroll) {
			p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04"), isoRejection(reference, "AC04")))
			p.deliver(p.statusReport("ACSC"))
			p.awaitSubmission("IN_DOUBT")
			p.expectStates(isAborted, isInDoubt, isInDoubt)
			p.run("transfer", "decide", p.payments[1], "rejected", "--reason", "test")
			p.operate("decide", p.id, "done")
			p.deliver(p.statusReport("ACCC"))
			p.expectBooks("green-1 700.00")
		})
	}
}

func TestARefusalThatIsTakenBackPaysNoRejectedRow(t *testing.T) {
	withISOPayroll(t, "https", func(p isoPayroll) {
		p.deliver(p.statusReport("PART", isoRejection(p.reference(0), "AC04")))
		p.deliver(strings.Replace(p.statusReport("RJCT"), "</GrpSts>", "</GrpSts><StsRsnInf><Rsn><Cd>TM01</Cd></Rsn></StsRsnInf>", 1))
		p.expectBooks("green-1 1000.00")
		p.deliver(p.statusReport("ACSC"))
		p.expectBooks("green-1 500.00")
	})
}

func TestAFileThatTheBankCannotParseCanBeSentAgain(t *testing.T) {
	withISOPayroll(t, "https", func(p isoPayroll) {
		p.deliver("<CstmrPmtStsRpt><OrgnlGrpInfAndSts><GrpSts>RJCT</GrpSts><StsRsnInf><AddtlInf>Cannot parse " + p.id + ".xml</AddtlInf>" +
			"</StsRsnInf></OrgnlGrpInfAndSts></CstmrPmtStsRpt>")
		p.expectAt("/api/v1/submissions", "IN_DOUBT", "Cannot parse")
		p.operate("decide", p.id, "resend")
		p.id = p.sealNow()
		p.deliver(p.statusReport("ACSC"))
		p.expectBooks("green-1 400.00")
	})
}

func TestAMemberOfASubmissionInDoubtGetsItsOwnDoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		b.bank.respond(lost, none)
		id := strings.TrimPrefix(b.pay(), "/payments/")
		b.sealNow()
		b.awaitSubmission("IN_DOUBT")
		b.bank.respond(lost, `{"state":"done","members":[{"reference":"`+id+`:payout","state":"mismatch","reason":"call us"}]}`)
		b.awaitSubmission("RECEIVED")
		b.run("transfer", "decide", id, "rejected", "--reason", "test")
		b.expectBooks("green-1 1000.00")
	})
}

func TestTheReturnOfASecondCopyWaitsForAnOperator(t *testing.T) {
	withISOPayroll(t, "portal", func(p isoPayroll) {
		debit := func(row int, id string) string {
			return isoEntry(fmt.Sprint(100*(row+1)), "DBIT", id, p.reference(row), "")
		}
		credit := func(row int, code string) string {
			return isoEntry(fmt.Sprint(100*(row+1)), "CRDT", "C"+code, p.reference(row), "<RtrInf><Rsn><Cd>"+code+"</Cd></Rsn></RtrInf>")
		}
		p.deliver(p.statusReport("ACSC"))
		p.deliver(isoNotification(debit(0, "B1"), debit(1, "B2"), debit(1, "B3"), debit(2, "B4")))
		returns := isoNotification(debit(2, "B4"), credit(0, "AM05"), credit(1, "FOCR"), credit(2, "AC04"))
		p.deliver(returns)
		p.expectBooks("green-1 700.00")
		awaitExceptions(p.hub, 2)
		p.expectAt("/api/v1/actions", "payouts of 300.00 USD (2) count as paid as before")

		p.run("transfer", "return", p.payments[0], "--return-id", p.payments[0]+":payout:return", "--reason", "test")
		p.run("inbox", "dismiss", awaitExceptions(p.hub, 1)[0].Key, "--reason", "test")
		p.deliver(returns)
		p.expectBooks("green-1 800.00")
		awaitExceptions(p.hub, 0)
	})
}

func TestAResponseInTheInboxHasNoPersonalData(t *testing.T) {
	withISOPayroll(t, "https", func(p isoPayroll) {
		p.deliver(strings.Replace(p.statusReport("RVCM", isoRejection(p.reference(0), "NARR")), "RJCT", "RVNM", 1))
		p.expectStates(isReserved, isReserved, isReserved)
		message := p.Ask(http.MethodGet, "/api/v1/inbox/"+awaitExceptions(p.hub, 1)[0].Key, "").Body
		if strings.Contains(message, "OBI has") || strings.Contains(message, "NL30MOCK") {
			p.t.Errorf("the message is %s", message)
		}
		expectText(p.t, message, "Verification of Payee")
		p.expectAt("/api/v1/work/items", "acme has not confirmed the name of each payee", p.payments[0])
		p.expectAt(regexp.MustCompile(`/api/v1/rails/[\w/]+`).FindString(message), "OBI has left NL30MOCK")
	})
}
