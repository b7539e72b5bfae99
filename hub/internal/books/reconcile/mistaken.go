package reconcile

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// checkRail rejects a statement that has payments of another rail than the declared one, whose position would get its balances.
// A rail that has been removed has no statements of its own, and may be the declared one under its former id.
func (s *survey) checkRail(declared string, configured []string) error {
	if declared == "" {
		return nil
	}
	for _, place := range slices.Sorted(maps.Keys(s.settled)) {
		rail, isRail := strings.CutPrefix(place, ops.PlaceRailPrefix)
		isRemoved := checkRail(rail, configured) != nil
		if isRail && rail != declared && !isRemoved {
			return fmt.Errorf("the statement is declared for the rail %s, but has payments of the rail %s (%d of %d rows): "+
				"check the file, and the rail of the request or of its saved layout", declared, rail, s.settled[place], s.rows)
		}
	}
	return nil
}

// checkDay rejects a statement whose payments all started after the day. Earlier payments prove nothing, because a rail may settle late.
// Nor do later ones if the rows' own dates fit, because a rail may also report late.
func (s *survey) checkDay(day period) error {
	first := time.UnixMilli(s.first).In(day.from.Location())
	if s.first == 0 || s.hasRowOfDay || !first.After(day.to.Add(cutoffMargin)) {
		return nil
	}
	return fmt.Errorf("the statement is not that of %s: the first of its payments started on %s",
		day.from.Format(time.DateOnly), first.Format(time.DateOnly))
}

// hasNewAccount reports whether the run's statement adds a further account to its rail, and the operator has not named that.
func (r *intake) hasNewAccount() bool {
	if r.current == nil || r.options.Account != "" {
		return false
	}
	return slices.ContainsFunc(r.current.Accounts, func(a ops.StatementAccount) bool {
		hasIt := func(s ops.StoredStatement) bool { return s.Run != r.id && slices.Contains(s.Accounts, a) }
		return a.Key != "" && !slices.ContainsFunc(r.statements, hasIt)
	})
}

// checkSpelling rejects a new account that repeats another account's row of a payment. It is probably the same account, whose balance
// and charges would count twice. rows are the distinct ones of a key.
func (r *intake) checkSpelling(key string, rows []*sourced) error {
	if len(rows) < 2 || r.scratch.resolve(key).Key == "" {
		return nil
	}
	for _, s := range rows {
		repeated := func(o *sourced) bool {
			sameMovement := o.moves() && o.Amount == s.Amount && o.Day == s.Day
			return sameMovement && o.Run != "" && sharePlace(s.from, o.from)
		}
		if s.Run == "" && s.moves() && slices.ContainsFunc(rows, repeated) {
			return fmt.Errorf("the file has a new account, but another account has the payment of line %d: "+
				"give --account with the earlier spelling if they are the same, or with the new one if not", s.Line)
		}
	}
	return nil
}
