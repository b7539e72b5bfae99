package reconcile

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// otherAttempts returns the names of a payout's attempts at the rails that it has left, by place. Such a rail may have paid all the same.
func otherAttempts(source *model.Payment, final string) map[string][]string {
	if final == "" {
		return nil
	}
	names := map[string][]string{}
	for _, o := range source.Admitted() {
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

// otherRails returns the places of the rails that a payout has tried before its final one. For a return that an operator has recorded,
// they are all of the tenant's other rails, because the id may be that of another rail's return.
func (r *rules) otherRails(source *model.Payment, final string) []string {
	isRecorded := source.Terms.ReturnOf != "" && !strings.HasPrefix(source.Terms.CreatedBy, model.CreatedByRail(""))
	// A rail that has been removed may be any other under its former id.
	isConfigured := slices.Contains(r.rails, strings.TrimPrefix(final, ops.PlaceRailPrefix))
	if !isRecorded || !isConfigured {
		return slices.Sorted(maps.Keys(otherAttempts(source, final)))
	}
	var places []string
	for _, id := range r.rails {
		if place := ops.PlaceRailPrefix + id; place != final {
			places = append(places, place)
		}
	}
	return places
}

// isOfOtherRail reports whether a statement's rows cannot be the payment's own.
func (t transit) isOfOtherRail(s *ops.StoredStatement) bool {
	if !slices.Contains(t.Left, placeOf(s)) {
		return false
	}
	// One account may serve several rails. The row of a return does not show which, whereas that of a payout names its attempt.
	return t.Returns == "" || !slices.Contains(s.Summary.Places, t.Place)
}

// splitSurplus sets the rows apart by which another rail than the payment's has moved money. No leg accounts for those. p may be nil.
func (r *rules) splitSurplus(rows []line, p *payment) (own, surplus []line) {
	if p == nil || len(p.Transit.Left) == 0 {
		return rows, nil
	}
	for _, l := range rows {
		if l.moves() && p.Transit.isOfOtherRail(r.statementOf(l)) {
			surplus = append(surplus, l)
		} else {
			own = append(own, l)
		}
	}
	return own, surplus
}
