package reconcile

import (
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// otherAttempts returns the names of a payout's attempts at the rails that it has left, by place. Such a rail may have paid all the same.
func otherAttempts(source *model.Payment, final string) map[string][]string {
	if source == nil || final == "" {
		return nil
	}
	names := map[string][]string{}
	for _, o := range source.Operations {
		if o.Kind == model.Payout {
			place := ops.PlaceRailPrefix + source.PlaceOf(o).Rail
			names[place] = append(names[place], o.Reference, rail.ShortReference(o.Reference), o.ProviderReference)
		}
	}
	own := names[final]
	if own == nil {
		return nil
	}
	delete(names, final)
	for place := range names {
		names[place] = slices.DeleteFunc(names[place], func(name string) bool { return name == "" || slices.Contains(own, name) })
	}
	return names
}

// splitSurplus sets the rows apart by which a rail that the payment has left moved money. No leg accounts for those. p may be nil.
func (r *rules) splitSurplus(rows []line, p *payment) (own, surplus []line) {
	if p == nil || len(p.Transit.Left) == 0 {
		return rows, nil
	}
	for _, l := range rows {
		if l.moves() && slices.Contains(p.Transit.Left, placeOf(r.statementOf(l))) {
			surplus = append(surplus, l)
		} else {
			own = append(own, l)
		}
	}
	return own, surplus
}
