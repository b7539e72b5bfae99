package reconcile

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

func TestAMemberOfASuggestedSumIsSuggestedNoFurtherRow(t *testing.T) {
	const day, place = "2026-05-31", "rail:acme"
	row := func(submission string, amount money.Amount) strayRow {
		return strayRow{Row: rowmatch.Row{Amount: amount}, place: place, day: day, submission: submission}
	}
	rejected := openMember{Expected: rowmatch.Expected{Operation: "wage:payout", Amount: usd(100_00)}, place: place, submission: payrollID}
	for name, c := range map[string]struct {
		sum  strayRow
		want string
	}{
		"a credit of its submission":     {row(payrollID, usd(100_00)), "1"},
		"a debit of its submission":      {row(payrollID, usd(-100_00)), "2"},
		"a credit of another submission": {row("other", usd(100_00)), "2"},
	} {
		r := &run{rules: rules{date: day}}
		r.suggest(&unmatched{rows: []strayRow{c.sum, row("", usd(100_00))}, members: []openMember{rejected}}, newFigures(&r.rules))
		want := "a match is suggested for " + c.want + " of the rows: accept them with payhub break book ID --as match --suggested"
		if !slices.Contains(r.result.Warnings, want) {
			t.Errorf("beside %s, the warnings are %q, want %s suggestions", name, r.result.Warnings, c.want)
		}
	}
}
