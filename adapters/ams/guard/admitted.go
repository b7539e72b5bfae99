package guard

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// admitted returns the move of a request that the hub has admitted from a payment's journal. Such a move needs no registers.
// A wrapper around the guard may have changed the request, or the one before it, and the registers are then used.
func (g *Guard) admitted(ctx context.Context, request Move) (Move, bool) {
	o, ok := admitted.From(ctx)
	if !ok || o.Reference != request.Reference {
		return Move{}, false
	}
	m := Move{Operation: o.Kind, Reference: o.Reference, Account: o.Account, Amount: o.Amount}
	if len(o.Transfer.Debits) > 0 {
		m = transferMove(o.Transfer)
	}
	changed := cmp.Or(request.Account, m.Account) != m.Account ||
		cmp.Or(request.Amount, m.Amount) != m.Amount ||
		cmp.Or(request.Entries, m.Entries) != m.Entries
	if changed {
		return Move{}, false
	}
	noted, err := g.notes.Read(ctx, intentionName(cmp.Or(o.Hold, o.Target, o.Reference)))
	if noted != nil || err != nil {
		return Move{}, false
	}
	m.Target, m.TargetOperation, m.Hold = o.Target, o.TargetKind, o.Hold
	m.Reason, m.At, m.Attempt, m.Admitted, m.Quoted = request.Reason, o.Since, o.Rejections, true, o.Quoted
	return m, true
}

// execute sends an admitted move. A rejection is about one request, so it counts only if the books do not show an earlier copy.
func (g *Guard) execute(ctx context.Context, m Move) ams.Outcome[ams.Receipt] {
	rejected := func(r ams.Rejection) ams.Outcome[ams.Receipt] {
		if r.Code == ams.CodeReferenceConflict { // the books show the other operation
			return refused[ams.Receipt](r)
		}
		trace := g.core.Trace(ctx, m)
		booked, read := trace.Value()
		if !read {
			return ams.Unknown[ams.Receipt](fmt.Errorf("the rejection %q is not confirmed by the books: %w", r.Code, trace.Err()))
		}
		if booked {
			return g.receipt(ctx, m, time.Time{})
		}
		return refused[ams.Receipt](r)
	}
	done := func(at time.Time) ams.Outcome[ams.Receipt] { return g.receipt(ctx, m, at) }
	return ams.Match(g.core.Do(ctx, m), done, rejected, ams.Unknown[ams.Receipt], ams.NotSent[ams.Receipt])
}

// receipt describes a move that is in the books. at is zero if the system gave no time.
func (g *Guard) receipt(ctx context.Context, m Move, at time.Time) ams.Outcome[ams.Receipt] {
	if at.IsZero() {
		at = g.now()
	}
	r := ams.Receipt{
		Reference: m.Reference, Operation: m.Operation, Account: m.Account, Amount: m.Amount, At: at.UTC().Truncate(time.Millisecond),
	}
	charger, charges := g.core.(Charger)
	if !charges || !m.debits() {
		return ams.Done(r)
	}
	charged := charger.Charged(ctx, m)
	charge, read := charged.Value()
	if !read {
		return ams.Unknown[ams.Receipt](fmt.Errorf("read the charges of %s: %w", m.Reference, charged.Err()))
	}
	if charge.IsPositive() {
		r.Charge = charge
	}
	return ams.Done(r)
}

// trace is Status for an admitted move. It says only whether the move is in the books: the journal knows what followed.
func (g *Guard) trace(ctx context.Context, m Move) ams.Outcome[ams.Status] {
	states := map[ams.Operation]ams.State{
		ams.OperationHold: ams.StateHeld, ams.OperationRelease: ams.StateReleased, ams.OperationReverse: ams.StateReversed,
	}
	return then(g.core.Trace(ctx, m), func(booked bool) ams.Outcome[ams.Status] {
		if !booked {
			return ams.Done(ams.Status{Reference: m.Reference, State: ams.StateNone})
		}
		return then(g.receipt(ctx, m, time.Time{}), func(r ams.Receipt) ams.Outcome[ams.Status] {
			return ams.Done(ams.Status{
				Reference: m.Reference, State: cmp.Or(states[m.Operation], ams.StateBooked), Operation: m.Operation, Receipt: r,
			})
		})
	})
}
