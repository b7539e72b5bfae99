package reconcile

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

const typedColumns = "Date,Reference,Type,Debit,Credit\n"

func TestOneOperatorsFileClearsNoBreakUntilItIsAccepted(t *testing.T) {
	const two, third = typedColumns + "2000-01-01,FT26AAA001,,10.50,\n2000-01-01,FT26AAA002,,234,\n", "2000-01-01,4417002931,,40,\n"
	for name, files := range map[string][]string{
		"a missing row":  {two, typedColumns + third},
		"a duplicate":    {two + third + third, typedColumns + "2000-01-01,4417002931,Reversal,,40\n"},
		"an unknown row": {two + third + "2000-01-01,X900,,900,\n", typedColumns + "2000-01-01,X900,Reversal,,900\n"},
	} {
		withBank(t, name, true, func(t *testing.T, m *month) {
			m.send("real", 1, ofBank, files[0])
			m.service.UploadsNeedApproval = true
			before := m.standing()
			later := m.send("later", 2, ofBank, files[1])
			expect(t, fmt.Sprint(later.State, len(m.openBreaks()), m.standing()), "FAILED1"+before)
			expect(t, fmt.Sprint(m.accept("later"), len(m.openBreaks())), "CLEAN0")
		})
	}
}

func TestAHeldFileStoresNothingAndIsShownWhole(t *testing.T) {
	withBank(t, "a file and its layout", false, func(t *testing.T, m *month) {
		m.service.UploadsNeedApproval = true
		layouts := func() int {
			saved, err := ops.NewStatements(m.service.store).Layouts(t.Context(), "green")
			must(t, err)
			return len(saved)
		}
		const file = "Date,Beleg,Debit,Credit,Balance\n2000-01-01,X1,7,,93\n2000-01-01,X2,,2,95\n"
		options := ops.StatementOptions{Rail: "bank", Columns: map[string]string{"id": "Beleg"}, SaveAs: "bank"}
		held := m.send("first", 1, options, file).Held.Statement
		expect(t, fmt.Sprintln(layouts(), m.standing(), held.Checksum, held.Rows, held.Totals, held.Balances),
			fmt.Sprintf("0  sha256:%x 2 [{2.00 USD} {-7.00 USD}] [{ {100.00 USD} {95.00 USD}}]\n", sha256.Sum256([]byte(file))))
		expect(t, fmt.Sprint(m.accept("first"), layouts(), m.report("first").Held.AcceptedAs != ""), "BREAKS1 true")
		if _, err := m.service.runs.HeldFile(t.Context(), "first"); err == nil {
			t.Error("the store keeps the accepted file")
		}
		held = m.send("second", 1, ops.StatementOptions{}, file).Held.Statement
		expect(t, fmt.Sprint(strings.Contains(string(held.Layout), `"id":"Beleg"`)), "true")
	})
}

func TestOnlyAPlainReadOfARailNeedsNoApproval(t *testing.T) {
	for want, all := range map[bool][]ops.StatementOptions{
		false: {{Name: "bank", Rail: "bank"}},
		true:  {{Rail: "bank", SaveAs: "bank"}, {Rail: "bank", Covers: []string{coversIncoming}}, {Rail: "bank", Replace: true}},
	} {
		for _, options := range all {
			r := &intake{run: &run{options: &options, removal: removal{checksUploads: true}, rail: struct{ StatementRail }{}}}
			if r.isUnchecked() != want {
				t.Errorf("%+v: needs an approval is not %t", options, want)
			}
		}
	}
}

func TestTheDaysChargesAreBoundedInSum(t *testing.T) {
	charges := func(from, to int) string {
		rows := typedColumns
		for i := from; i < to; i++ {
			rows += fmt.Sprintf("2000-01-01,C%d,Commission,49.99,\n", i)
		}
		return rows
	}
	start := func(m *month) {
		green := m.service.Tenants["green"]
		green.MaxExplained, green.MaxExplainedPerDay = typeLimits{"charge": {"USD": "50.00"}}, typeLimits{"charge": {"USD": "500.00"}}
		m.service.Tenants["green"] = green
	}
	open := func(m *month) (amounts []string) {
		for _, c := range m.openBreaks() {
			amounts = append(amounts, fmt.Sprint(c.Break.Kind, " ", c.Break.FoundAmount))
		}
		return amounts
	}
	withBank(t, "in two files", false, func(t *testing.T, m *month) {
		start(m)
		expect(t, string(m.send("ten", 1, ofBank, charges(0, 10)).State), "CLEAN")
		expect(t, fmt.Sprint(m.send("more", 1, ofBank, charges(10, 400)).State, open(m)), "BREAKS[wrong-total 19996.00]")
		m.send("next day", 2, ofBank, typedColumns+"2000-01-02,D1,Commission,1,\n")
		expect(t, fmt.Sprint(open(m)), "[wrong-total 19996.00]")
		expect(t, fmt.Sprint(m.withdraw("more", false), open(m)), "CLEAN[]")
	})
	withBank(t, "in the fee column", true, func(t *testing.T, m *month) {
		start(m)
		m.service.Tenants["green"].MaxExplainedPerDay["charge"]["USD"] = "10.00"
		m.send("fees", 1, ofBank, "Date,Reference,Debit,Fee\n"+
			"2000-01-01,FT26AAA001,10.50,4\n2000-01-01,FT26AAA002,234,4\n2000-01-01,4417002931,40,4\n")
		expect(t, fmt.Sprint(open(m)), "[wrong-total 12.00]")
	})
}

func TestATypeExplainsNothingWithoutAStatedLimit(t *testing.T) {
	const charges = typedColumns + "2000-01-01,C1,Commission,4,\n2000-01-01,C2,Commission,4,\n"
	for name, c := range map[string]struct {
		limits     typeLimits
		file, want string
	}{
		"a charge":        {nil, charges, `maxExplained: {charge: {USD: "4.00"}}`},
		"interest":        {nil, typedColumns + "2000-01-01,I1,Interest,,9\n", `maxExplained: {interest: {USD: "9.00"}}`},
		"a fee":           {nil, "Date,Reference,Debit,Fee\n2000-01-01,X1,10,2\n", `maxExplained: {charge: {USD: "2.00"}}`},
		"many small rows": {typeLimits{"charge": {"USD": "5.00"}}, charges, `maxExplainedPerDay: {charge: {USD: "8.00"}}`},
	} {
		withBank(t, name, false, func(t *testing.T, m *month) {
			green := m.service.Tenants["green"]
			green.MaxExplained = c.limits
			m.service.Tenants["green"] = green
			m.send("file", 1, ofBank, c.file)
			var details string
			for _, open := range m.openBreaks() {
				details += open.Break.Detail + "\n"
			}
			if !strings.Contains(details, c.want) {
				t.Errorf("the breaks are %q, want the line %s", details, c.want)
			}
		})
	}
}

func TestOnlyWhatARailHasReportedWithAPaymentNeedsNoLimit(t *testing.T) {
	p := &payment{movement: movement{Moves: []move{{"rail:bank", ops.CategoryCharges, amount{-25, "USD"}}}}}
	charge := line{Row: statement.Row{Kind: statement.Charge, Amount: usd(-25)}}
	withFee := func(cents int64) line {
		return line{Row: statement.Row{Kind: statement.Payment, Amount: usd(-10_00), Fee: cents}}
	}
	var got []bool
	for _, rows := range [][]line{{withFee(0), charge}, {withFee(25)}, {withFee(26)}, {withFee(25), charge}, {charge, charge}} {
		got = append(got, p.hasReportedCharges(rows))
	}
	expect(t, fmt.Sprint(got), "[true true false false false]")
}
