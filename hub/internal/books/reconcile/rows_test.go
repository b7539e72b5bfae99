package reconcile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// traded has two committed payments of 10.00 USD with other institutions: green pays out, and collects in under the receipt QX1.
func traded() *world {
	w := &world{}
	w.pay("out", contract.Committed, "1h", "1h").ClientRef = "invoice-7"
	w.post("out:book", "a", -1000, "1h")
	in := w.pay("in", contract.Committed, "1h", "1h")
	in.PayeeTenant, in.Payment.Inferred.Providers = "green", map[string]string{"mpesaReceiptNumber": "QX1"}
	in.Details = ops.TransferDetails{Payee: ops.TransferParty{Account: "a"}, Movements: []ops.Movement{
		{Operation: contract.OpBook, Key: "in:book", Result: contract.Result{Outcome: contract.Done, Source: contract.SourceScheme}},
	}}
	w.post("in:credit", "a", 1000, "1h")
	return w
}

func TestSignedLegsAreMatchedAndEveryRowIsAccountedFor(t *testing.T) {
	const (
		bank   = "Reference,Debit,Credit,Description\n"
		clean  = bank + "out,10,,\nin,,10,\n"
		typed  = "Reference,Debit,Credit,Type\nout,10,,\nin,,10,\n"
		mpesa  = "Receipt No.,Paid In,Withdrawn,Reason Type,Linked Transaction ID\nQX1,10,,Pay Bill Online,\n"
		scheme = "senderDFSPId,receiverDFSPId,hubTxnID,reconciliationAmount,status\n"
	)
	for content, want := range map[string]string{
		clean:                                   "2 matched",
		bank + "invoice-7,10,,\nQX1,,10,\n":     "2 matched",
		bank + "out,,10,\nin,10,,\n":            "in different-direction, out different-direction, 0 matched",
		clean + "out,,10,\n":                    "out different-state, 1 matched",
		clean + "x,3,,\nx,,3,\n":                "x missing-in-hub, x missing-in-hub, 2 matched",
		clean + "x,3,,\nx,,3,Reversal\n":        "x missing-in-hub, x missing-in-hub, 2 matched",
		clean + "x,3,,\nx,-3,,\n":               "2 matched, reversal 0.00",
		clean + "000,3,,\n000,-3,,\n":           "000 missing-in-hub, 000 missing-in-hub, 2 matched",
		clean + "out,3,,\nout,,3,\n":            "out duplicate, 1 matched",
		clean + "out,3,,RTGS CHARGES\n":         "out missing-in-hub, 2 matched",
		clean + "f,2.50,,Monthly ledger fee\n":  "f missing-in-hub, 2 matched",
		clean + "x,50,,school fees\n":           "x missing-in-hub, 2 matched",
		bank + "out,10,,Service fee\nin,,10,\n": "2 matched",
		clean + "Total,11,10,\n":                "rail:mpesa statement of 2026-05-31, line 4 wrong-total, 2 matched",

		"id,amount\nout,10\nin,10\n":  "2 matched",
		"id,amount\nout,-10\nin,10\n": "2 matched",
		"id,amount\nout,10\nin,-10\n": "in different-direction, out different-direction, 0 matched",
		"id,amount\nin,10\n":          "out missing-in-statement, 1 matched",

		typed + "x,3,,\nx,,3,Reversal\n": "2 matched, reversal 0.00",
		typed + "out,,10,Funds in\n":     "out different-state, 1 matched",
		typed + "out,,4,Interest\n":      "out duplicate, 1 matched",
		typed + "out,10,,Commission\n":   "out duplicate, 1 matched",
		typed + "out,1,,Commission\n":    "2 matched, charge -1.00",

		mpesa: "1 matched, 1 uncovered",
		mpesa + "QX1,,-1,Pay Bill Charge,\nQX2,,-9,Organization Settle To Bank Account,\n": "1 matched, charge -1.00, sweep -9.00, 1 uncovered",
		mpesa + "QX2,,-10,Pay Bill Reversal,QX1\n":                                         "in different-state, 0 matched, 1 uncovered",

		scheme + "green,blue,out,10,COMMITTED\npink,green,in,10,COMMITTED\npink,green,x,5,RESERVED_TIMEOUT\n": "2 matched, unsettled 5.00",

		scheme + "blue,green,out,10,COMMITTED\npink,green,in,10,INVALID\n": "in different-state, out different-direction, 0 matched",
	} {
		w := traded()
		w.limits = typeLimits{"charge": {"USD": "5.00"}, "interest": highAmounts, "sweep": highAmounts}
		result := w.run(t, content).result
		s := result.Statement
		got, accounted := append(w.found, fmt.Sprint(s.Matched, " matched")), s.Matched+s.Carried+s.Reported
		for _, e := range s.Explained {
			got, accounted = append(got, e.Kind+" "+e.Amount), accounted+e.Count
		}
		if result.Uncovered > 0 {
			got = append(got, fmt.Sprint(result.Uncovered, " uncovered"))
		}
		if strings.Join(got, ", ") != want || accounted != s.Rows {
			t.Errorf("%q gives %q and accounts for %d of %d rows, want %q", content, got, accounted, s.Rows, want)
		}
	}
}

func TestAHooksFeeAccountIsReadWhereOnlyStatementsExist(t *testing.T) {
	w := world{unlisted: true, statements: true}
	fee := model.Leg{Role: model.RoleFee, Place: model.Place{Tenant: "green"}, Account: "fees"}
	w.pay("p", contract.Committed, "1h", "1h").Payment.Legs = []model.Leg{fee}
	w.post("p:book", "a", -1075, "1h")
	w.post("p:fee:credit", "fees", 75, "1h")
	expect(t, w.reconcile(t, ""), "1 warning, debits 10.75/10.75")
}
