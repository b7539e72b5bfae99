package work

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
)

// railsPaused are the rails that an operator has paused, or that have paused themselves.
func railsPaused(d Dependencies) source {
	return source{kind: "railsPaused", list: fromRails(d.Rails, func(h places.Health, item *Item) bool {
		if h.Pause == nil {
			return false
		}
		item.Since = max(0, h.Pause.At.UnixMilli())
		item.Facts.By, item.Facts.Reason = h.Pause.By, h.Pause.Reason
		item.Cause = "operator"
		if h.Pause.By == "" {
			item.Cause = "itself"
		}
		item.propose(post("resume-rail", "Resume the rail", nil, "/api/v1/rails/{tenant}/{rail}/resume", h.Tenant, h.ID))
		return true
	})}
}

// floatsLow are the rails whose provider has reported a low balance to this node, and those for whose float payouts wait.
func floatsLow(d Dependencies) source {
	return source{kind: "floatsLow", list: fromRails(d.Rails, func(h places.Health, item *Item) bool {
		isLow := h.Balance != nil && h.Balance.Low
		if isLow {
			item.addAmount(h.Balance.Available.Value, h.Balance.Available.Currency)
		}
		waiting := d.Rails.Find(h.Tenant, h.ID).Gate.Shortfall()
		if len(waiting.Amounts) == 0 {
			return isLow
		}
		item.Facts.Rows, item.Facts.Personal.Report = len(waiting.Amounts), waiting.Reason
		if !isLow {
			item.Cause, item.Since = "waiting", max(0, waiting.Since.UnixMilli())
			item.addTotals(waiting.Amounts)
		}
		return true
	})}
}

// addTotals adds one amount for each currency.
func (i *Item) addTotals(amounts []money.Amount) {
	totals := map[money.Currency]int64{}
	for _, amount := range amounts {
		totals[amount.Currency] += amount.Minor
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		i.addAmount(money.Amount{Minor: totals[currency], Currency: currency}.Decimal(), string(currency))
	}
}

// fromRails lists the rails for which describe completes an item.
func fromRails(rails places.Set, describe func(places.Health, *Item) bool) listFunc {
	return fromAll(func(ctx context.Context, q query) (items []Item, failure error) {
		for _, on := range rails {
			if !q.covers(ctx, on.Place.Tenant) {
				continue
			}
			health, err := on.Health(ctx)
			failure = cmp.Or(failure, err)
			item := Item{key: on.Place.String(), Tenant: on.Place.Tenant, About: Subject{Rail: on.Place.Rail}}
			item.Facts.Place = on.Place.Rail
			if describe(health, &item) {
				items = append(items, item)
			}
		}
		return items, failure
	})
}
