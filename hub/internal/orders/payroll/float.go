package payroll

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
)

type railCurrency struct {
	rail     string
	currency money.Currency
}

// countOnRail adds a valid row to the sum of the first rail that it tries, if it is a payout.
func (l *rowList) countOnRail(institution string, a contract.Amount) {
	if l.owner.HasRail(institution) {
		amount, _ := money.Parse(a.Value, a.Currency) // it was validated
		l.onRails[railCurrency{institution, amount.Currency}] += amount.Minor
	}
}

// floatTimeout bounds the reading of all floats. A rail that does not respond is compared with the last one that it gave.
const floatTimeout = 3 * time.Second

// warnOfFloats adds a warning for each rail that cannot pay its rows.
func (l *rowList) warnOfFloats(ctx context.Context, all places.Set, log *slog.Logger) {
	ctx, cancel := context.WithTimeout(ctx, floatTimeout)
	defer cancel()
	byRail := func(x, y railCurrency) int { return cmp.Compare(x.rail, y.rail) }
	for _, on := range slices.SortedFunc(maps.Keys(l.onRails), byRail) {
		configured := all.Find(l.owner.ID, on.rail)
		if configured == nil {
			continue
		}
		float, needed := configured.Float(ctx), money.Amount{Minor: l.onRails[on], Currency: on.currency}
		if float.Currency != needed.Currency || float.Minor >= needed.Minor {
			continue
		}
		l.warn(fmt.Sprintf("the rows for the rail %s add up to %s, and its float is %s. When that is used up, the rail pauses, "+
			"and the other rows wait or take their next rail: top it up, then resume it", on.rail, needed, float))
		log.Warn("a batch is larger than a rail's float", "rail", on.rail)
	}
}
