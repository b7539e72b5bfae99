package returns

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// A scheme never undoes a transfer. The payee's institution sends a new one, which is an incoming payment and credits the payer by
// itself. This file judges whether that payment stands for a return, which then moves nothing.

// findSchemeRefund returns the booking of a return that has the id of an incoming transfer. Its state is empty for any other return.
func (s Service) findSchemeRefund(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	transfer, err := s.transferOf(ctx, p, r)
	if err != nil || transfer == nil {
		return payment.Booking{}, err
	}
	id, arrived := transfer.Terms.TransactionID, transfer.Leg(payment.PayerLeg).Amount
	isRecorded := func(known payment.Return) bool {
		return known.State == payment.ReturnBooked && known.TransactionID == id
	}
	switch state := transfer.Status().State; {
	case state != contract.Committed:
		return payment.OpenReturn("the transfer %s is %s, so its money has not come back", id, state), nil
	case arrived != r.Amount:
		return payment.OpenReturn("the transfer %s has credited %s: report the return with that amount", id, arrived), nil
	case slices.ContainsFunc(p.Returns, isRecorded):
		return payment.OpenReturn("the transfer %s is recorded as a return already", id), nil
	}
	if doubt := doubtAbout(transfer, p); doubt != "" && !r.Confirmed {
		return payment.OpenReturn("the transfer %s %s. %s", id, doubt, payment.ConfirmAdvice), nil
	}
	return bookedAs(transfer, p, r), nil
}

// doubtAbout returns why only an operator can say that a transfer is a payout's return, or "".
func doubtAbout(transfer, p *payment.Payment) string {
	named := transfer.Terms.Evidence.RefundedTransfer
	switch {
	case named != "" && payoutNamed(p, named) == nil:
		return "refunds another payout"
	case transfer.Terms.Payer.FSP != p.Leg(payment.PayeeLeg).Institution:
		return "comes from another institution than the one that was paid"
	case creditedReturn(p) != nil:
		return "may be the money that an operator's return has credited before"
	}
	return ""
}

// creditedReturn returns the latest return of a scheme's payout that has credited the payer without a transfer; nil if there is none.
func creditedReturn(p *payment.Payment) *payment.Return {
	for i, r := range slices.Backward(p.Returns) {
		if r.State == payment.ReturnBooked && r.TransactionID == refund.BookingID(p, r) {
			return &p.Returns[i]
		}
	}
	return nil
}

// checkSchemeReturn opens a return that would credit the payer of a transfer which the switch has committed. Its refund may be here
// under another id, or on its way. key is that of the return's payment, and the state is empty if that may start.
func (s Service) checkSchemeReturn(ctx context.Context, p *payment.Payment, r payment.Return, key sdk.OnceKey) (payment.Booking, error) {
	if !isSchemePayout(p, r) || p.Operation(r.Operation).ByOperator || r.Confirmed {
		return payment.Booking{}, nil
	}
	if _, err := s.Engine.Lookup(ctx, key); !errors.Is(err, sdk.ErrNotFound) { // An earlier delivery may have started it.
		return payment.Booking{}, err
	}
	return payment.OpenReturn("no incoming transfer has this id, and a refund over the scheme credits the payer by itself. " +
		"Report the return with the id of that transfer. If the money has come back in another way, report it again"), nil
}

func isSchemePayout(p *payment.Payment, r payment.Return) bool {
	payout := p.Operation(r.Operation)
	return payout != nil && payout.Kind == payment.Payout && p.PlaceOf(payout).Rail == tenant.SchemeMojaloop
}

// transferOf returns the payment that a payout's scheme has brought under the id of a return; nil if there is none.
func (s Service) transferOf(ctx context.Context, p *payment.Payment, r payment.Return) (*payment.Payment, error) {
	if !isSchemePayout(p, r) || r.ID == "" {
		return nil, nil
	}
	at := p.PlaceOf(p.Operation(r.Operation))
	for _, id := range []string{strings.ToLower(r.ID), strings.ToUpper(r.ID)} { // A UUID is in lower case, and a ULID in upper case.
		if transfer, err := s.incomingTransfer(ctx, s.archiveSince(p), at, id); transfer != nil || err != nil {
			return transfer, err
		}
	}
	return nil, nil
}

func (s Service) incomingTransfer(ctx context.Context, old *archive.Archive, at payment.Place, id string) (*payment.Payment, error) {
	isIncoming := func(p *payment.Payment) bool {
		return p.CheckAdjustable() == nil && p.Leg(payment.PayerLeg) != nil && p.Leg(payment.PayerLeg).Place == at
	}
	view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: at.Tenant, API: contract.APISchemeTransfers, Key: id})
	if found := journal.Read(view); isIncoming(found) {
		return found, nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	stored, err := old.Payment(ctx, id, isIncoming)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	return stored.Payment, err
}
