package statement

import (
	"cmp"
	"errors"
	"time"
)

// nearDays covers a weekend with holidays, after which a statement's rows are older than its day.
const nearDays = 7

// plausibility compares a file's rows with what its sender has declared about it.
type plausibility struct {
	options Options
	// farDay is the day of the last row while no row's is near the statement's.
	farDay                        string
	hasRows, hasNear, hasDirected bool
	// unmarked is the line of the first settled row that has neither a direction nor a sign. hasMarked is true if another has a direction.
	unmarked  int
	hasMarked bool
}

func (p *plausibility) add(r *Row) {
	p.hasRows, p.hasDirected = true, p.hasDirected || r.Directed
	p.hasMarked = p.hasMarked || r.Directed && r.Kind != Charge // A row with only a fee needs no mark.
	if !r.Directed && r.Status == Settled && r.Amount.Minor > 0 {
		p.unmarked = cmp.Or(p.unmarked, r.Line)
	}
	if p.hasNear || p.options.Day.IsZero() {
		return
	}
	if day, err := time.Parse(time.DateOnly, r.Day(p.options.Day)); err == nil {
		p.farDay, p.hasNear = day.Format(time.DateOnly), day.Sub(p.options.Day).Abs() <= nearDays*24*time.Hour
	}
}

// check warns of another period's file and of rows without a direction, and rejects direction marks that no row has used.
func (p *plausibility) check(s *Summary) error {
	if p.farDay != "" && !p.hasNear {
		s.warn("no row is dated within %d days of the statement's day, and the last is of %s: check that it is the right file",
			nearDays, p.farDay)
	}
	day, period := p.options.Day.Format(time.DateOnly), s.Period
	isOutside := day > period.LastClosed || day < cmp.Or(period.Opened, period.FirstClosed)
	if period.LastClosed != "" && !p.options.Day.IsZero() && isOutside {
		s.warn("the file's closing balance is that of %s, so it proves nothing about %s", period.LastClosed, day)
	}
	if p.hasMarked && p.unmarked > 0 {
		s.warn("line %d has no debit or credit mark although other rows do, so its direction is not certain", p.unmarked)
	}
	if p.hasRows && !p.hasDirected && len(p.options.Layout.Directions) > 0 {
		return errors.New("no row has one of the direction marks: name their column, as in --column direction=S/H")
	}
	return nil
}
