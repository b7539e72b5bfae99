package refunds

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// numberedRefund finds the id for a refund of a payment without legs. Such refunds are numbered, so two that race get the same id.
// owner is the refund that the caller's key belongs to, if any.
func (s *Service) numberedRefund(ctx context.Context, e Envelope, original, owner string) (refundSlot, error) {
	// A payment that a restore has lost may have had legs, and its refunds then had other ids. The check of a numbered refund waits
	// for the recovery even where the settings expect none.
	if err := checkRecovered(ctx, restored.NewBarrier(s.Engine), payment.Terms{}); err != nil {
		return refundSlot{}, err
	}
	given, err := s.numberedRefunds(ctx, e.Tenant.ID, original)
	if err != nil {
		return refundSlot{}, err
	}
	number := slices.IndexFunc(given, func(r Seen) bool { return r.CallerKey == e.Key })
	_, further := standing(given)
	if number < 0 {
		number = len(given)
	}
	id := refundID(e.Tenant.ID, original, number)
	if owner != "" && owner != id {
		return refundSlot{}, sdk.ErrKeyReused
	}
	return refundSlot{id: id, further: further, nextNumber: number == len(given)}, nil
}

func refundID(tenantID, original string, number int) string {
	if number > 0 {
		original += "\x00" + strconv.Itoa(number)
	}
	return journal.TransactionID(tenantID, journal.APIRefund, original)
}

// numberedRefunds returns the refunds that a tenant has given of a payment, in their order.
func (s *Service) numberedRefunds(ctx context.Context, tenantID, original string) (given []Seen, err error) {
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

// standing returns the latest refund that has not failed. That need not be the last one: an earlier one may have succeeded late.
func standing(given []Seen) (Seen, bool) {
	for _, r := range slices.Backward(given) {
		if failed := r.Ended && r.Status.State == contract.Aborted; !failed {
			return r, true
		}
	}
	return Seen{}, false
}

func (s *Service) latestNumberedRefund(ctx context.Context, tenantID, original string) (string, contract.Status, error) {
	given, err := s.numberedRefunds(ctx, tenantID, original)
	if err == nil && len(given) == 0 {
		err = sdk.ErrNotFound
	}
	if err != nil {
		return "", contract.Status{}, err
	}
	last, ok := standing(given)
	if !ok {
		last = given[len(given)-1]
	}
	return last.ID, last.Status, nil
}
