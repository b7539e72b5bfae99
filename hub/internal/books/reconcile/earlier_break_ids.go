package reconcile

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/internal/ops"
)

// earlierDifference returns the part of a break's id by which releases up to data format 6 told a row's differences apart. p may be nil.
func (r *rules) earlierDifference(l line, p *payment, kind ops.BreakKind) (suffix string) {
	if l.booked != 0 && kind == ops.BreakDifferentAmount {
		suffix += fmt.Sprint(" after booking ", l.booked)
	}
	if cancellation, wasBooked := r.bookings.ofRows[l.ID]; wasBooked && l.booked == 0 {
		suffix += " after cancelling by " + cancellation.Break
	}
	if p != nil && p.Transit.NeverCame != 0 {
		suffix += fmt.Sprint(" after correcting ", p.Transit.NeverCame)
	}
	return suffix
}

// keepStoredIDs gives a finding the id under which such a release has stored the same difference, so that the break keeps its state.
func (r *run) keepStoredIDs(ctx context.Context, findings []finding) error {
	for i, f := range findings {
		if f.difference == f.earlierDifference {
			continue
		}
		f.difference = f.earlierDifference
		stored, err := r.history.Find(ctx, []string{fingerprint(r.tenant, f)})
		if err != nil {
			return err
		}
		if len(stored) > 0 && isSameDifference(stored[0].Break, f.Break) {
			findings[i] = f
		}
	}
	return nil
}

func isSameDifference(a, b ops.Break) bool {
	if a.Item != nil && b.Item != nil && a.Item.Amount != b.Item.Amount {
		return false
	}
	return a.Amount == b.Amount
}
