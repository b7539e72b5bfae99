package reconcile

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
)

// rowSet has a group's rows by what they say.
type rowSet struct {
	// paid are the settled rows that nothing reverses, and reversed the rows that reverse or are reversed.
	paid, reversed, unsettled []line
	// orphans are the reversals that the provider links to no row.
	orphans []line
	// own are the place's own movements, such as charges.
	own []line
}

func (s *rowSet) ofPayment() []line { return slices.Concat(s.paid, s.reversed, s.orphans, s.unsettled) }

// takeFurtherDebits removes the rows that take other amounts out beside the row of a payout, as a charge without a type does. p may
// be nil.
func (s *rowSet) takeFurtherDebits(p *payment) (further []line) {
	isPayout := p != nil && p.State == contract.Committed && !p.Transit.Incoming
	if !isPayout || !slices.ContainsFunc(s.paid, p.isMovedBy) {
		return nil
	}
	isFurther := func(l line) bool { return l.Directed && l.Amount.Minor < 0 && !p.matches(l) }
	if slices.ContainsFunc(s.paid, p.opposes) { // They may belong together, and the payment's break shows them all.
		return nil
	}
	further = slices.DeleteFunc(slices.Clone(s.paid), func(l line) bool { return !isFurther(l) })
	s.paid = slices.DeleteFunc(s.paid, isFurther)
	return further
}

// sortRows pairs each reversal with the row that it undoes. p may be nil.
func sortRows(rows []line, p *payment) (s rowSet) {
	hasPayment := slices.ContainsFunc(rows, func(l line) bool { return l.Kind == statement.Payment })
	var moving, reversals []line
	for _, l := range rows {
		// A payer can write "service charge" on a payment.
		misnamed := p != nil && !hasPayment && p.matches(l)
		switch {
		case !l.moves():
			s.unsettled = append(s.unsettled, l)
		case l.isTyped() && l.Status != statement.Reversed && !misnamed:
			s.own = append(s.own, l)
		default:
			moving = append(moving, l)
		}
	}
	pairs := pairing{p, len(moving)}
	mixed := slices.ContainsFunc(moving, func(l line) bool { return (l.Amount.Minor < 0) != (moving[0].Amount.Minor < 0) })
	for _, l := range moving {
		opposite := func(o line) bool { return o.Directed == l.Directed && o.Amount == l.Amount.Neg() && pairs.linked(l, o) }
		switch {
		case l.Status == statement.Reversed || l.Kind == statement.Reversal:
			reversals = append(reversals, l)
		case !mixed || !s.reverse(&s.paid, l, opposite):
			s.paid = append(s.paid, l)
		}
	}
	var alone []line
	for _, l := range reversals {
		undoes := func(o line) bool { return l.mayUndo(o) && pairs.linked(l, o) }
		// Some providers mark the original as reversed, and list the reversal too.
		marked := func(o line) bool {
			return o.Status == statement.Reversed && o.mayUndo(l) || l.Status == statement.Reversed && l.mayUndo(o)
		}
		if !s.reverse(&s.paid, l, undoes) && !s.reverse(&alone, l, marked) {
			alone = append(alone, l)
		}
	}
	for _, l := range alone {
		if l.Status == statement.Reversed && !l.inBalance { // the original itself, which has moved nothing in the end
			s.reversed = append(s.reversed, l)
		} else {
			s.orphans = append(s.orphans, l)
		}
	}
	return s
}

// reverse moves a row, and the first one of a list that it undoes, to the reversed rows. It reports false if there is none.
func (s *rowSet) reverse(list *[]line, l line, undoes func(line) bool) bool {
	i := slices.IndexFunc(*list, undoes)
	if i < 0 {
		return false
	}
	s.reversed = append(s.reversed, (*list)[i], l)
	*list = slices.Delete(*list, i, i+1)
	return true
}

// mayUndo reports whether a reversal has the amount and the direction to undo a row. Outside a balance, a row with the status reversed
// may be a later copy of its original.
func (l line) mayUndo(o line) bool {
	sameWay := o.Directed && l.Directed && o.Amount == l.Amount
	isCopy := l.Status == statement.Reversed && !l.inBalance
	return o.size() == l.size() && (!sameWay || isCopy)
}

// pairing decides which rows of a group cancel. payment may be nil, and rows counts those that have moved money.
type pairing struct {
	payment *payment
	rows    int
}

// linked reports whether a row may cancel an earlier one under the same reference. Sharing that reference is not enough: the provider
// must mark the reversal, or the hub must know that the payment has failed.
func (x pairing) linked(l, original line) bool {
	marked := l.Status == statement.Reversed || l.Kind == statement.Reversal && !l.Described || l.TakenBack || original.TakenBack
	p := x.payment
	if p == nil {
		return marked && original.Receipt != "" && !isFiller(original.Key)
	}
	// The only two rows of a committed payment cancel too, which gives the break of a return. So does a row that an operator has matched.
	return marked || p.matches(l) && (p.State == contract.Aborted || x.rows == 2 || l.isMatched || original.isMatched)
}

// isFiller reports whether a reference only fills its field, as 000000 does.
func isFiller(reference string) bool {
	return len(reference) > 1 && strings.Trim(reference, reference[:1]) == "" || reference == "0"
}
