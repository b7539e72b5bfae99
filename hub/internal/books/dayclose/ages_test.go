package dayclose

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

func TestReceivablesAreGroupedByAge(t *testing.T) {
	now := time.Date(2026, 5, 31, 12, 0, 0, 0, time.UTC)
	var open []ops.Receivable
	for _, days := range []int{3650, 91, 90, 31, 30, 0} {
		open = append(open, ops.Receivable{Since: now.AddDate(0, 0, -days).UnixMilli(), Owed: money.Amount{Minor: 100, Currency: "USD"}})
	}
	open[0].Owed.Currency = "KES"
	const want = "[{over 90 1 1.00 KES} {0-30 2 2.00 USD} {31-60 1 1.00 USD} {61-90 1 1.00 USD} {over 90 1 1.00 USD}]"
	if got := fmt.Sprint(Ages(open, now)); got != want {
		t.Errorf("got %s", got)
	}
}

func TestAgedItemsAddUpToTheSignedJournals(t *testing.T) {
	end := time.Date(2026, 5, 2, 0, 0, 0, 0, time.UTC)
	entry := func(place string, category ops.Category, amount string) ops.DayEntry {
		return ops.DayEntry{Date: "2026-05-01", Place: place, Currency: "USD", Category: category, Sum: ops.Sum{Count: 1, Amount: amount}}
	}
	d := &diary{t: t, days: []ops.DayFigures{{
		Date: "2026-05-01", EndsAt: end.UnixMilli(), AccountCodes: map[string]string{"suspense": "2900"},
		Entries: []ops.DayEntry{entry(ops.PlaceBooks, ops.CategorySuspense, "9.00"), entry(ops.PlaceReceivables, ops.CategoryIn, "3.00")},
	}}}
	d.sign("2026-05-01")
	item := func(kind ops.OpenKind, id string, minor int64, days int) ops.OpenAmount {
		amount := money.Amount{Minor: minor, Currency: "USD"}
		return ops.OpenAmount{Kind: kind, TransactionID: id, Amount: amount, Since: end.AddDate(0, 0, -days).UnixMilli()}
	}
	day := d.close("2026-05-01")
	open := []ops.OpenAmount{item(ops.OpenInSuspense, "a", 500, 31), item(ops.OpenReceivable, "b", 300, 0)}
	expectRows(t, d.calendar().AgedItems(&day.Figures, open), 2,
		"2900,USD,a,31,5.00,,5.00,,",
		"receivables,USD,b,0,3.00,3.00,,,",
		"2900,USD,not itemised,,4.00,,,,")
}
