package returns

import (
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// findSchemeRefund returns the booking of a payout that has come back as a transfer of its scheme, which is an incoming payment of its
// own. Its state is empty if no such transfer has the return's id.
func (s Service) findSchemeRefund(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	payout := p.Operation(r.Operation)
	if payout.Kind != payment.Payout || r.ID == "" {
		return payment.Booking{}, nil
	}
	transfer, err := s.incomingTransfer(ctx, p.PlaceOf(payout), strings.ToLower(strings.TrimSpace(r.ID)))
	if err != nil || transfer == nil {
		return payment.Booking{}, err
	}
	id, arrived := transfer.Terms.TransactionID, transfer.Leg(payment.PayerLeg).Amount
	switch state := transfer.Status().State; {
	case state != contract.Committed:
		return payment.OpenReturn("the transfer %s is %s, so its money has not come back", id, state), nil
	case arrived != r.Amount:
		return payment.OpenReturn("the transfer %s has credited %s: report the return with that amount", id, arrived), nil
	}
	return bookedAs(transfer, p, r), nil
}

// incomingTransfer returns the payment that a scheme has brought to a place under a transfer id; nil if there is none.
func (s Service) incomingTransfer(ctx context.Context, at payment.Place, id string) (*payment.Payment, error) {
	isIncoming := func(p *payment.Payment) bool {
		return p != nil && p.Leg(payment.PayerLeg) != nil && p.Leg(payment.PayerLeg).Place == at
	}
	view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: at.Tenant, API: contract.APISchemeTransfers, Key: id})
	if found := journal.WithLegs(view); isIncoming(found) {
		return found, nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	stored, err := s.Archive.Payment(ctx, id, isIncoming)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	return stored.Payment, err
}
