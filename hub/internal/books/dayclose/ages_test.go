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
