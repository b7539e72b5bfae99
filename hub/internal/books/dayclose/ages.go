package dayclose

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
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

// ageOf returns the whole days since a time in ms, and the index of their band.
func ageOf(since int64, now time.Time) (days, band int) {
	const day, bandDays = 24 * time.Hour, 30
	days = int(now.Sub(time.UnixMilli(since)) / day)
	return days, min(max(days-1, 0)/bandDays, len(ageBands)-1)
}

// Ages groups open receivables by currency and by their age in whole days, the youngest first.
func Ages(open []ops.Receivable, now time.Time) (bands []AgeBand) {
	for _, r := range open {
		_, band := ageOf(r.Since, now)
		days := ageBands[band]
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

// Cutoff is the time in ms from which on a payment is not in the figures. A day may be signed before it ends.
func (f *Figures) Cutoff() int64 { return min(f.ReadAt+1, f.EndsAt) }

// AgedItems lists the suspense and the receivables that were open at the [Figures.Cutoff] of a signed day, each under its age. For each
// account and currency they add up to the signed journals, because a last row has whatever the items lack of that balance.
func (c *Calendar) AgedItems(day *Figures, open []ops.OpenAmount) Table {
	table := Table{Name: "Suspense and receivables", Numbers: append([]string{"days", "amount"}, ageBands...)}
	table.Rows = [][]string{append([]string{"tenantId", "date", "account", "currency", "transactionId"}, table.Numbers...)}
	rest := c.openBalances(day.Date)
	for _, item := range open {
		key, amount := accountKey{string(item.Kind), string(item.Amount.Currency)}, item.Amount.Decimal()
		rest[key] = add(key.currency, rest[key], minus(amount))
		days, band := ageOf(item.Since, time.UnixMilli(day.EndsAt))
		byAge := make([]string, len(ageBands))
		byAge[band] = amount
		row := []string{c.tenant, day.Date, day.accountCode(key.account, ""), key.currency, item.TransactionID, strconv.Itoa(days), amount}
		table.Rows = append(table.Rows, append(row, byAge...))
	}
	for _, key := range slices.SortedFunc(maps.Keys(rest), accountKey.compare) {
		if !isZero(rest[key]) {
			row := []string{c.tenant, day.Date, day.accountCode(key.account, ""), key.currency, "not itemised", "", rest[key]}
			table.Rows = append(table.Rows, append(row, make([]string, len(ageBands))...))
		}
	}
	return table
}

// openBalances adds up what the signed days up to one have put into suspense and into receivables.
func (c *Calendar) openBalances(date string) map[accountKey]string {
	balances := map[accountKey]string{}
	for i := 0; i < len(c.signed) && c.signed[i].Date <= date; i++ {
		for _, e := range c.signed[i].Entries {
			key := accountKey{currency: e.Currency}
			switch {
			case e.Place == ops.PlaceReceivables:
				key.account = string(ops.OpenReceivable)
			case e.Place == ops.PlaceBooks && e.Category == ops.CategorySuspense:
				key.account = string(ops.OpenInSuspense)
			default:
				continue
			}
			balances[key] = add(e.Currency, balances[key], e.Amount)
		}
	}
	return balances
}
