package dayclose

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

func (d *diary) calendar() *Calendar {
	calendar, err := NewCalendar("green", d.days, d.signed)
	if err != nil {
		d.t.Fatal(err)
	}
	return calendar
}

// expectRows compares a table's rows from a column on.
func expectRows(t *testing.T, table Table, column int, want ...string) {
	t.Helper()
	var got []string
	for _, row := range table.Rows[1:] {
		got = append(got, strings.Join(row[column:], ","))
	}
	if got, want := strings.Join(got, "\n"), strings.Join(want, "\n"); got != want {
		t.Errorf("%s has\n%s\nwant\n%s", table.Name, got, want)
	}
}

func withBalances(day ops.DayFigures, account, opening, closing string) ops.DayFigures {
	day.Stated = []ops.DayEntry{}
	day.Accounts = append(day.Accounts, ops.AccountDay{
		Place: "rail:acme", Account: account, Currency: "USD", Opening: opening, Closing: closing,
	})
	return day
}

func TestATrialBalanceHasTheSignedJournalsAndTheOpeningFloats(t *testing.T) {
	d := &diary{t: t, days: []ops.DayFigures{
		withBalances(paidOut("2026-05-01", "10.00", 1), "first", "100.00", "90.00"),
		withBalances(paidOut("2026-05-02", "5.00", 1), "second", "30.00", "25.00"),
	}}
	d.sign("2026-05-01")
	d.days[0] = withBalances(paidOut("2026-05-01", "12.00", 2), "first", "100.00", "88.00")
	d.sign("2026-05-02")
	expectRows(t, d.calendar().TrialBalance("2026-05-01", "2026-05-01"), 3,
		"customers,USD,0.00,0.00,10.00,0.00,10.00,0.00",
		"opening-balances,USD,0.00,-100.00,0.00,0.00,0.00,100.00",
		"rail:acme,USD,0.00,100.00,0.00,10.00,90.00,0.00")
	expectRows(t, d.calendar().TrialBalance("2026-05-02", "2026-05-02"), 3,
		"customers,USD,10.00,0.00,7.00,0.00,17.00,0.00",
		"opening-balances,USD,-100.00,-30.00,0.00,0.00,0.00,130.00",
		"rail:acme,USD,90.00,30.00,0.00,7.00,113.00,0.00")
	expectRows(t, d.calendar().TrialBalance("2026-04-01", "2026-05-02"), 3,
		"customers,USD,0.00,0.00,17.00,0.00,17.00,0.00",
		"opening-balances,USD,0.00,-130.00,0.00,0.00,0.00,130.00",
		"rail:acme,USD,0.00,130.00,0.00,17.00,113.00,0.00")
	if got := d.close("2026-05-02").Positions[1].Statement; got != "113.00" {
		t.Errorf("the provider's balance is %s", got)
	}
}

func TestATrialBalanceKeepsTheAccountCodesOfEachJournal(t *testing.T) {
	d := &diary{t: t, days: []ops.DayFigures{
		withBalances(paidOut("2026-05-01", "10.00", 1), "", "100.00", "90.00"), paidOut("2026-05-02", "5.00", 1),
	}}
	d.days[0].AccountCodes = map[string]string{"rail:acme": "1310", "customers": "2100", "opening-balances:acme": "3900"}
	d.days[1].AccountCodes = map[string]string{"rail:acme": "1310", "customers": "2200"}
	d.sign("2026-05-01")
	d.sign("2026-05-02")
	expectRows(t, d.calendar().TrialBalance("2026-05-01", "2026-05-02"), 3,
		"1310,USD,0.00,100.00,0.00,15.00,85.00,0.00",
		"2100,USD,0.00,0.00,10.00,0.00,10.00,0.00",
		"2200,USD,0.00,0.00,5.00,0.00,5.00,0.00",
		"3900,USD,0.00,-100.00,0.00,0.00,0.00,100.00")
}
