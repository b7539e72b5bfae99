package reconcile

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/internal/ops"
)

// overlaps has what the run's statement repeats of each stored one with the same day, account and opening balance.
type overlaps map[overlapKey]*overlap

type overlapKey struct {
	run     string
	account dayclose.Account
}

// overlap is about the rows that a statement has stored, which are those that no earlier one had.
type overlap struct {
	// all spans these rows, and listed spans those that the run's statement has too.
	all, listed rowSpan
	// lacking counts the others, and lackingSum adds them up.
	lacking, lackingSum int64
}

// rowSpan has the first and the last of some rows in a stored file.
type rowSpan struct{ first, last rowNumbers }

// rowNumbers are those of a row in the stored file and in the run's. Both begin at 1.
type rowNumbers struct{ stored, own int64 }

func (s *rowSpan) include(n rowNumbers) {
	if s.first.stored == 0 || n.stored < s.first.stored {
		s.first = n
	}
	if n.stored > s.last.stored {
		s.last = n
	}
}

// balanceOf returns a statement's balances of an account, or nil.
func balanceOf(s *ops.StoredStatement, a dayclose.Account) *ops.StatementBalance {
	for i, b := range s.Summary.Balances {
		if dayclose.RailOf(s) == a.Place && b.Currency == a.Currency && keyOfAccount(s, b.Account, b.Currency) == a.Key {
			return &s.Summary.Balances[i]
		}
	}
	return nil
}

// noteOverlaps adds the distinct rows of a group.
func (r *intake) noteOverlaps(all overlaps, g *group, rows []*sourced) {
	if r.current == nil || len(r.current.Covers) > 0 {
		return
	}
	var ownNumber int64
	for _, l := range g.lines {
		if l.Run == "" {
			ownNumber = l.Number
		}
	}
	isLacking := func(s *sourced) bool { return s.Listed == 0 && s.from.Date == r.date && s.moves() }
	lackingAmounts := map[amount]bool{}
	for _, s := range rows {
		if isLacking(s) {
			lackingAmounts[amount(s.Amount)] = true
		}
	}
	for _, s := range rows {
		if s.Run == "" || s.from.Date != r.date || !s.moves() {
			continue
		}
		key := overlapKey{s.Run, dayclose.Account{Place: dayclose.RailOf(s.from), Key: s.account(), Currency: string(s.Amount.Currency)}}
		stored, own := s.balance(), balanceOf(r.current, key.account)
		if key.account.Place == "" || stored == nil || own == nil || stored.Opening != own.Opening {
			continue
		}
		if all[key] == nil {
			all[key] = &overlap{}
		}
		o, numbers := all[key], rowNumbers{s.Number, ownNumber}
		o.all.include(numbers)
		switch {
		case isLacking(s):
			o.lacking, o.lackingSum = o.lacking+1, o.lackingSum+s.Amount.Minor
		case !lackingAmounts[amount(s.Amount)]: // Of two equal rows, nothing shows which one the file has.
			o.listed.include(numbers)
		}
	}
}

// skipsRows reports whether the run's statement has the newest of the rows, but lacks an older one. A file may list its newest row
// first, so both ends count unless the run's running balances show the order.
func (o *overlap) skipsRows(isOldestFirst bool) bool {
	hasFirst, hasLast := o.listed.first.stored == o.all.first.stored, o.listed.last.stored == o.all.last.stored
	switch {
	case hasFirst && hasLast:
		return o.lacking > 0
	case !isOldestFirst, o.lackingSum == 0: // A later part opens at the same balance if the rows before it add up to nothing.
		return false
	}
	first, last := o.listed.first.own, o.listed.last.own
	return hasLast && first < last || hasFirst && first > last
}

// skipsRepeatedRows reports whether the run's statement has the row with which a stored one ends its extension of earlier ones, but lacks
// one of their rows or of its own.
func (all overlaps) skipsRepeatedRows(s *ops.StoredStatement, account dayclose.Account) bool {
	o := all[overlapKey{s.Run, account}]
	if o.listed.first.stored != 1 && o.listed.last.stored != s.Summary.Rows {
		return false
	}
	return slices.ContainsFunc(s.Repeats, func(run string) bool {
		earlier := all[overlapKey{run, account}]
		return earlier != nil && earlier.lacking+o.lacking > 0
	})
}

// checkOverlaps rejects a statement that covers the span of a stored one without all of its rows. The day's balances cannot show that,
// because the stored statement still explains them.
func (r *intake) checkOverlaps(all overlaps, sums accountSums) error {
	for _, s := range r.statements {
		for _, b := range s.Summary.Balances {
			account := dayclose.Account{Place: dayclose.RailOf(&s), Key: keyOfAccount(&s, b.Account, b.Currency), Currency: b.Currency}
			o := all[overlapKey{s.Run, account}]
			if o == nil || !o.skipsRows(r.isOldestFirst) && !all.skipsRepeatedRows(&s, account) {
				continue
			}
			closing := balanceOf(r.current, account).Closing
			mayBeItemisedDifferently := r.hasParts || s.Summary.Format != r.current.Summary.Format
			hasAllMoney := signedMinor(b.Opening, b.Currency)+sums.of(account).moved == signedMinor(closing, b.Currency)
			if mayBeItemisedDifferently && (hasAllMoney || closing == b.Closing) {
				continue
			}
			return fmt.Errorf("the file contradicts the statement %.100q (run %s): both open at %s %s, and the file reaches that statement's "+
				"last row, but lacks an earlier one. The file closes at %s, and the statement at %s. If the file is right, send it with --replace",
				s.Name, s.Run, b.Opening, b.Currency, closing, b.Closing)
		}
	}
	return nil
}
