// Package refunds gives back the payments that have no legs, and so no lineage. It wraps the refunds of package intake and the check of
// package request, and takes the originals that those do not find.
package refunds

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Numbered numbers the refunds of a payment without legs, so two that race get the same id.
type Numbered struct{ Next intake.Refunder }

// Slot implements [intake.Refunder].
func (n Numbered) Slot(ctx context.Context, s *intake.Service, o intake.RefundOrder, original, owner string) (intake.RefundSlot, error) {
	if slot, err := n.Next.Slot(ctx, s, o, original, owner); !errors.Is(err, refund.ErrNoLegs) {
		return slot, err
	}
	if o.Original != nil && o.Original.Inferred != nil && o.Amount != nil {
		if code, reason := within(*o.Amount, o.Original.Terms.Amount); code == contract.CodeLimitExceeded {
			return intake.RefundSlot{}, &intake.ConflictError{Field: "transactionId", Reason: reason}
		}
	}
	// A payment that a restore has lost may have had legs, and its refunds then had other ids. The check of a numbered refund waits
	// for the recovery even where the settings expect none.
	err := restored.Check(ctx, s.Engine, time.Time{})
	if errors.Is(err, restored.ErrAwaitsRecovery) {
		err = &intake.UnavailableError{Cause: err}
	}
	if err != nil {
		return intake.RefundSlot{}, err
	}
	given, err := readAll(ctx, s, o.Tenant.ID, original)
	if err != nil {
		return intake.RefundSlot{}, err
	}
	number := slices.IndexFunc(given, func(r intake.Seen) bool { return r.CallerKey == o.Key })
	if number < 0 {
		number = len(given)
	}
	id := refundID(o.Tenant.ID, original, number)
	if owner != "" && owner != id {
		return intake.RefundSlot{}, sdk.ErrKeyReused
	}
	return intake.RefundSlot{ID: id, Further: len(standing(given)) > 0, IsContended: number == len(given)}, nil
}

// Standing implements [intake.Refunder]. It does not read the amounts of numbered refunds.
func (n Numbered) Standing(ctx context.Context, s *intake.Service, tenantID, original string) ([]intake.RefundState, error) {
	if found, err := n.Next.Standing(ctx, s, tenantID, original); !errors.Is(err, refund.ErrNoLegs) {
		return found, err
	}
	given, err := readAll(ctx, s, tenantID, original)
	return standing(given), err
}

func refundID(tenantID, original string, number int) string {
	if number > 0 {
		original += "\x00" + strconv.Itoa(number)
	}
	return journal.TransactionID(tenantID, journal.APIRefund, original)
}

// readAll returns the refunds that a tenant has given of a payment, in their order.
func readAll(ctx context.Context, s *intake.Service, tenantID, original string) (given []intake.Seen, err error) {
	for {
		next, err := s.Look(ctx, sdk.OnceKey{Tenant: tenantID, API: journal.APIRefund, Key: refundID(tenantID, original, len(given))})
		if errors.Is(err, sdk.ErrNotFound) {
			return given, nil
		}
		if err != nil {
			return nil, err
		}
		given = append(given, next)
	}
}

// standing returns the refunds that have not failed. An earlier one may have succeeded late.
func standing(given []intake.Seen) (states []intake.RefundState) {
	for _, r := range given {
		if hasFailed := r.Ended && r.Status.State == contract.Aborted; !hasFailed {
			states = append(states, intake.RefundState{ID: r.ID, Status: r.Status})
		}
	}
	return states
}
