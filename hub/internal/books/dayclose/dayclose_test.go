package dayclose

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// diary has the days of the tenant green.
type diary struct {
	t      *testing.T
	days   []ops.DayFigures
	signed []ops.DaySignature
}

// paidOut is a day on which customers paid out an amount on the rail acme.
func paidOut(date, amount string, count int64) ops.DayFigures {
	day := ops.DayFigures{Date: date}
	for _, place := range []string{ops.PlaceBooks, "rail:acme"} {
		sum := ops.Sum{Count: count, Amount: "-" + amount}
		day.Entries = append(day.Entries, ops.DayEntry{Date: date, Place: place, Currency: "USD", Category: ops.CategoryOut, Sum: sum})
	}
	return day
}

func (d *diary) close(date string) Close {
	c, _ := d.calendar().Close(date, 0)
	return c
}

func (d *diary) sign(date string) {
	figures, _ := json.Marshal(d.close(date).Figures)
	d.signed = append(d.signed, ops.DaySignature{Date: date, SignedBy: "=grace", Figures: figures})
}

// expect compares the rail's position, the changes and the obstacle.
func (d *diary) expect(date, want string) {
	d.t.Helper()
	c := d.close(date)
	p := c.Positions[1]
	got := fmt.Sprintf("%s %s %s = %s", p.Opening, p.Out.Amount, p.Adjustments.Amount, p.Closing)
	for _, change := range c.Changes {
		if change.Place == p.Place {
			got += fmt.Sprintf("; changed %s, booked on %q", change.Amount, change.BookedOn)
		}
	}
	got = strings.TrimSuffix(got+"; "+c.Obstacle, "; ")
	if got != want {
		d.t.Errorf("%s is %s, want %s", date, got, want)
	}
}

func TestALateChangeIsAnAdjustmentOfTheNextDayAndIsBookedOnce(t *testing.T) {
	d := &diary{t: t, days: []ops.DayFigures{
		paidOut("2026-05-01", "10.00", 1), paidOut("2026-05-02", "5.00", 1), paidOut("2026-05-03", "1.00", 1),
	}}
	d.sign("2026-05-01")
	d.days[0] = paidOut("2026-05-01", "50.00", 2)
	d.expect("2026-05-01", `0.00 -10.00 0.00 = -10.00; changed -40.00, booked on ""`)
	d.expect("2026-05-02", "-10.00 -5.00 -40.00 = -55.00")
	d.expect("2026-05-03", "-55.00 -1.00 0.00 = -56.00; the earlier day 2026-05-02 is not signed")
	d.sign("2026-05-02")
	d.expect("2026-05-01", `0.00 -10.00 0.00 = -10.00; changed -40.00, booked on "2026-05-02"`)
	d.expect("2026-05-03", "-55.00 -1.00 0.00 = -56.00")
}

func TestDaysAreSignedInOrderAndQuietDaysNeedNoSignature(t *testing.T) {
	d := &diary{t: t, days: []ops.DayFigures{
		paidOut("2026-04-30", "9.00", 1), paidOut("2026-05-01", "10.00", 1), paidOut("2026-05-03", "1.00", 1),
	}}
	d.sign("2026-05-01")
	d.expect("2026-04-30", "0.00 -9.00 0.00 = -9.00; the later day 2026-05-01 is signed")
	d.expect("2026-05-03", "-10.00 -1.00 0.00 = -11.00; the earlier day 2026-05-02 is not reconciled")
	d.days = []ops.DayFigures{d.days[0], d.days[1], {Date: "2026-05-02"}, d.days[2]}
	d.expect("2026-05-03", "-10.00 -1.00 0.00 = -11.00")
}

func TestAStatementGivesChargesSweepsAndTheFirstOpeningPosition(t *testing.T) {
	day := paidOut("2026-05-01", "10.00", 1)
	day.Entries = append(day.Entries, ops.DayEntry{
		Date: day.Date, Place: "rail:acme", Currency: "USD", Category: ops.CategoryCharges, Sum: ops.Sum{Count: 1, Amount: "-0.30"},
	})
	day.Statements = []ops.StoredStatement{{Summary: ops.StatementSummary{
		Places: []string{"rail:acme"}, Balances: []ops.StatementBalance{{Currency: "USD", Opening: "100.00", Closing: "68.00"}},
		Explained: []ops.ExplainedRows{
			{Kind: "charge", Currency: "USD", Sum: ops.Sum{Count: 2, Amount: "-0.50"}},
			{Kind: "sweep", Currency: "USD", Sum: ops.Sum{Count: 1, Amount: "-20.00"}},
			{Kind: "unsettled", Currency: "USD", Sum: ops.Sum{Count: 1, Amount: "7.00"}},
		},
	}}}
	d := &diary{t: t, days: []ops.DayFigures{day}}
	d.sign(day.Date)
	d.expect(day.Date, "100.00 -10.00 0.00 = 69.50")
	c := d.close(day.Date)
	if got := c.Positions[1].Difference; got != "-1.50" {
		t.Errorf("the difference to the statement is %s", got)
	}

	var file bytes.Buffer
	if err := WriteWorkbook(&file, []Close{c}); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	rows, _ := book.GetRows("Journal")
	var got []string
	for _, row := range rows[1:] {
		got = append(got, row[3]+" "+row[5]+"/"+row[6])
	}
	const want = "customers 10.00/, rail:acme /0.50, provider-charges 0.50/, rail:acme /10.00, rail:acme /20.00, provider-transfers 20.00/"
	if strings.Join(got, ", ") != want {
		t.Errorf("the journal is %q", got)
	}
	amountType, _ := book.GetCellType("Journal", "F2")
	formula, _ := book.GetCellFormula("Summary", "B9")
	if signer, _ := book.GetCellValue("Summary", "B9"); amountType != excelize.CellTypeUnset || formula != "" || signer != "=grace" {
		t.Errorf("an amount has the type %v, and the signer is %q with the formula %q", amountType, signer, formula)
	}
}

func TestAWorkbookHasTheJournalOfEachDay(t *testing.T) {
	d := &diary{t: t, days: []ops.DayFigures{paidOut("2026-05-01", "10.00", 1), paidOut("2026-05-02", "4.00", 1)}}
	d.sign("2026-05-01")
	d.sign("2026-05-02")
	var file bytes.Buffer
	if err := WriteWorkbook(&file, []Close{d.close("2026-05-01"), d.close("2026-05-02")}); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	rows, _ := book.GetRows("Journal")
	if len(rows) != 5 || rows[1][5] != "10.00" || rows[3][1] != "2026-05-02" || rows[3][5] != "4.00" {
		t.Errorf("the journal is %q", rows)
	}
}

func TestAReturnOffsetsItsPayoutAgainWhenItsCorrectionIsUndoneOnALaterDay(t *testing.T) {
	item := func(reference, amount, returns string) ops.OpenItem {
		return ops.OpenItem{Place: "rail:acme", Currency: "USD", Reference: reference, Amount: amount, Returns: returns}
	}
	all := floats{}
	all.open(Account{Place: "rail:acme", Currency: "USD"}, "2026-03-02", "100.00")
	all.book(&ops.DayFigures{
		Date: "2026-03-02",
		Open: []ops.OpenItem{item("payout", "10.00", ""), item("return", "-10.00", "payout"), item("return", "10.00", "")},
	})
	all.book(&ops.DayFigures{Date: "2026-03-03", Open: []ops.OpenItem{item("return", "-10.00", "")}})
	rail := all[positionKey{"rail:acme", "USD"}]
	rail.cancelReturns()
	if len(rail.open) > 0 {
		t.Errorf("these items stay open: %v", rail.open)
	}
}

func TestRefundsAreJournalledInBothDirectionsAndChangeNoEarlierSignature(t *testing.T) {
	refunds := func(date string, raised *ops.Sum) ops.DayFigures {
		net := ops.Sum{Count: 2, Amount: "3.00"}
		return ops.DayFigures{Date: date, Entries: []ops.DayEntry{
			{Date: date, Place: "rail:acme", Currency: "USD", Category: ops.CategoryRefunds, Sum: net, Raised: raised},
		}}
	}
	returned := &ops.Sum{Count: 1, Amount: "10.00"}
	d := &diary{t: t, days: []ops.DayFigures{refunds("2026-05-01", nil), refunds("2026-05-02", returned)}}
	d.sign("2026-05-01")
	d.days[0] = refunds("2026-05-01", returned)
	day := d.close("2026-05-02")
	expectRows(t, day.JournalTable(), 3,
		"rail:acme,USD,10.00,,Returned payouts and refunds in",
		"rail:acme,USD,,7.00,Reversed deposits and refunds out")
	if p := day.Positions[0]; p.RefundsIn != *returned || p.RefundsOut != (ops.Sum{Count: 1, Amount: "-7.00"}) || p.Closing != "6.00" {
		t.Errorf("the position is %+v", p)
	}
}

func TestARuleGivesABookedRowItsOwnAccount(t *testing.T) {
	day := ops.DayFigures{Date: "2026-05-01", AccountRules: ops.AccountRules{{Text: "credit interest", Account: "4300"}}}
	for text, amount := range map[string]string{"CREDIT  INTEREST May": "2.00", "Top-up": "50.00"} {
		day.Bookings = append(day.Bookings, ops.Booking{Booking: contract.Booking{
			Kind: contract.BookTransfer, Place: "rail:acme", Text: text, Amount: contract.Amount{Value: amount, Currency: "USD"},
		}})
	}
	closed := (&diary{t: t, days: []ops.DayFigures{day}}).close("2026-05-01")
	expectRows(t, closed.JournalTable(), 3,
		"rail:acme,USD,50.00,,Sweeps and interest", "provider-transfers,USD,,50.00,Sweeps and interest",
		"rail:acme,USD,2.00,,Sweeps and interest", "4300,USD,,2.00,Sweeps and interest")
}
