package dayclose

import (
	"cmp"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// AgeBand is what a tenant is owed in one currency for receivables of one range of ages.
type AgeBand struct {
	// Days is the range, such as 31-60.
	Days  string       `json:"days"`
	Count int          `json:"count"`
	Owed  money.Amount `json:"owed"`
}

var ageBands = []string{"0-30", "31-60", "61-90", "over 90"}

// Ages groups open receivables by currency and by their age in whole days, the youngest first.
func Ages(open []ops.Receivable, now time.Time) (bands []AgeBand) {
	const day, bandDays = 24 * time.Hour, 30
	for _, r := range open {
		age := int(now.Sub(time.UnixMilli(r.Since)) / day)
		days := ageBands[min(max(age-1, 0)/bandDays, len(ageBands)-1)]
		i := slices.IndexFunc(bands, func(b AgeBand) bool { return b.Days == days && b.Owed.Currency == r.Owed.Currency })
		if i < 0 {
			i, bands = len(bands), append(bands, AgeBand{Days: days, Owed: money.Amount{Currency: r.Owed.Currency}})
		}
		bands[i].Count++
		bands[i].Owed.Minor += r.Owed.Minor
	}
	slices.SortFunc(bands, func(a, b AgeBand) int {
		return cmp.Or(cmp.Compare(a.Owed.Currency, b.Owed.Currency), slices.Index(ageBands, a.Days)-slices.Index(ageBands, b.Days))
	})
	return bands
}
