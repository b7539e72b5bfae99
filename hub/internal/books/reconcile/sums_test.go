package reconcile

import (
	"archive/zip"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	model "github.com/payhub/payhub/internal/payment"
)

const payrollID = "S260530AAAAAAAAAAAAAA"

// payroll has the members wage-001, wage-002 and wage-003, for 100, 200 and 400. They are a day old, and the first is rejected.
func payroll() *world {
	w := &world{rail: "acme"}
	for i, cents := range []int64{100_00, 200_00, 400_00} {
		id, state, outcome := fmt.Sprint("wage-00", i+1), contract.Committed, model.Done
		if i == 0 {
			state, outcome = contract.Aborted, model.Rejected
		}
		payer := model.Leg{ID: "payer", Side: model.Debit, Role: model.RolePayer, Account: "a", Amount: usd(cents)}
		payee := model.Leg{ID: "payee", Side: model.Credit, Role: model.RolePayee, Amount: usd(cents)}
		payer.Tenant, payee.Place, payee.Party.ID = "green", model.Place{Tenant: "green", Rail: "acme"}, "NL30MOCK0000000005"
		t := w.pay(id, state, "-10h", "1h")
		t.Amount, t.Payment = usd(cents).Decimal(), &model.Payment{Legs: []model.Leg{payer, payee}, Operations: []*model.Operation{
			{Reference: id + ":payout", Kind: model.Payout, Leg: "payee", State: outcome},
		}}
		t.Payment.Operations[0].Member.Submission = payrollID
		if i > 0 {
			t.Payment.Operations = append(t.Payment.Operations,
				&model.Operation{Reference: id + ":hold", Kind: model.Hold, Leg: "payer", State: model.Done},
				&model.Operation{Reference: id + ":book", Kind: model.Book, Leg: "payer", Target: id + ":hold", State: model.Done})
			w.post(id+":book", "a", -cents, "1h")
		}
	}
	return w
}

func TestOneDebitStandsForASubmission(t *testing.T) {
	var offered rail.Statement
	writers := fileWriters(t, &offered)
	net, whole, credit := providerRow{payrollID, -600_00, ""}, providerRow{payrollID, -700_00, ""}, providerRow{"wage-001", 100_00, "reversal"}
	for _, format := range slices.Sorted(maps.Keys(writers)) {
		for _, c := range []struct {
			rows []providerRow
			want string
		}{
			{[]providerRow{net}, "[]"},
			{[]providerRow{whole, credit}, "[]"},
			{[]providerRow{whole}, "[wage-001 different-state]"},
			{[]providerRow{net, credit}, "[wage-001 different-state]"},
			{[]providerRow{net, net}, "[" + payrollID + " missing-in-hub]"},
			{[]providerRow{net, {"wage-002", -200_00, ""}}, "[wage-002 duplicate]"},
			{[]providerRow{{payrollID, -500_00, ""}}, "[" + payrollID + " missing-in-hub]"},
			{[]providerRow{{payrollID, 600_00, ""}}, "[" + payrollID + " missing-in-hub]"},
		} {
			w, content := payroll(), writers[format](c.rows)
			w.offered = offered
			if w.run(t, content); fmt.Sprint(w.found) != c.want {
				t.Errorf("%s with %v has the breaks %v, want %s", format, c.rows, w.found, c.want)
			}
		}
	}
}

func TestTheTransactionsOfANotificationExplainASum(t *testing.T) {
	entry := func(element, amount, details string) string {
		const text = `<%s><Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts><AcctSvcrRef>B1</AcctSvcrRef>%s</Ntry></%[1]s>`
		return fmt.Sprintf(text, element, amount, details)
	}
	paidTo := func(iban string) string {
		const part = `<TxDtls><Refs><EndToEndId>wage-00%d</EndToEndId></Refs><Amt Ccy="USD">%d</Amt>` +
			`<RltdPties><CdtrAcct><Id><IBAN>%s</IBAN></Id></CdtrAcct></RltdPties></TxDtls>`
		parts := fmt.Sprintf(part, 2, 200, "NL30 MOCK 0000 0000 05") + fmt.Sprintf(part, 3, 400, iban)
		return entry("Ntfctn", "600", "<NtryDtls>"+parts+"</NtryDtls>")
	}
	const (
		batch  = "<NtryDtls><Btch><PmtInfId> " + payrollID + " </PmtInfId></Btch></NtryDtls>"
		charge = `<Chrgs><Rcrd><Amt Ccy="USD">2</Amt></Rcrd></Chrgs>`
	)
	for _, c := range []struct{ statement, notification, want string }{
		{entry("Stmt", "600", batch), "<Ntfctn/>", "[]"},
		{entry("Stmt", "602", charge+batch), "<Ntfctn/>", "[]"},
		{entry("Stmt", "600", batch), paidTo("NL30MOCK0000000005"), "[]"},
		{entry("Stmt", "600", ""), paidTo("NL30MOCK******0005"), "[]"},
		{entry("Stmt", "600", batch), paidTo("NL14MOCK0000000002"), "[wage-003 different-account]"},
		{entry("Stmt", "601", ""), paidTo("NL30MOCK0000000005"), "[B1 missing-in-hub]"},
	} {
		var content strings.Builder
		archive := zip.NewWriter(&content)
		for i, file := range []string{c.statement, c.notification} {
			member, err := archive.Create(fmt.Sprint(i))
			must(t, err)
			fmt.Fprint(member, file)
		}
		must(t, archive.Close())
		w := payroll()
		s := w.run(t, content.String()).result.Statement
		if fmt.Sprint(w.found) != c.want || s.Matched+s.Reported != s.Rows {
			t.Errorf("%s\n%s\nhave the breaks %v, want %s; %+v", c.statement, c.notification, w.found, c.want, s)
		}
	}
}
