package guard

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// HeldBefore lists the core's holds, with the times that are noted in place of the system's own.
func (g *Guard) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	lister, able := g.core.(ams.HoldLister)
	if !able {
		return ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "the account system cannot list its holds")
	}
	if limit == 0 {
		limit = 100
	}
	if limit < 0 || limit > mostLines {
		return ams.Rejected[[]ams.HeldAmount](ams.CodeInvalidRequest, "holds: limit %d (at most %d)", limit, mostLines)
	}
	listed := lister.HeldBefore(ctx, before, limit)
	holds, err := ams.FoundHolds(listed)
	incomplete, partial := err.(*ams.IncompleteHolds)
	if err != nil && !partial {
		return listed
	}
	if holds, err = g.stillHeld(ctx, holds, before, limit); err != nil {
		return ams.NotSent[[]ams.HeldAmount](fmt.Errorf("holds: %w", err))
	}
	if partial {
		return ams.NotSent[[]ams.HeldAmount](&ams.IncompleteHolds{Found: holds, Cause: incomplete.Cause})
	}
	return ams.Done(holds)
}

func (g *Guard) stillHeld(ctx context.Context, holds []ams.HeldAmount, before time.Time, limit int) ([]ams.HeldAmount, error) {
	kept := holds[:0]
	for _, hold := range holds {
		move, err := g.intention(ctx, hold.Reference)
		if err != nil {
			return nil, err
		}
		if move != nil {
			hold.Placed, hold.Expires = move.At, move.Expires
		}
		if !hold.Placed.Before(before) || len(kept) == limit {
			continue
		}
		if move != nil { // a core that cannot tell holds apart lists ended ones too
			status, known := g.Status(ctx, hold.Reference).Value()
			if known && status.State != ams.StateHeld {
				continue
			}
		}
		kept = append(kept, hold)
	}
	return kept, nil
}
