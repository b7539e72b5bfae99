package refund

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/inboxkey"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// MessageOpenReturn is the name of a message that no flow waits for, so it goes to the exception queue.
const MessageOpenReturn = "rail.return"

// ExceptionOf returns the message about a return that is open for a problem.
func ExceptionOf(p *payment.Payment, r payment.Return, problem string) contract.Inbound {
	t, key := p.Terms, journal.KeyOf(p.Terms)
	texts := map[string]string{"reason": problem, "providerReference": r.ID, "returned": r.Amount.String()}
	variables, _ := json.Marshal(texts) // Strings always have a JSON form.
	facts := contract.Facts{State: "returned"}
	if r.Amount.IsPositive() {
		facts.Amount = payment.Wire(r.Amount)
	}
	return contract.Inbound{
		Tenant: t.Owner(), Channel: "rail", Source: p.Leg(payment.PayerLeg).Rail + p.Leg(payment.PayeeLeg).Rail,
		Name: MessageOpenReturn, Key: t.TransactionID, ID: uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%s %s", r.Operation, variables)).String(),
		Variables: variables, Aliases: []contract.Alias{{API: key.API, Key: key.Key}}, Facts: facts,
	}
}

// unbookedReversals returns what the rail may have taken back of a book's money without a booking. The payer has that money already, so
// nothing else may draw on it. An open reversal counts until an operator dismisses its exception.
func unbookedReversals(ctx context.Context, b *Book) (reversals []payment.Refund, err error) {
	source, err := sourceOf(ctx, b)
	if err != nil {
		return nil, err
	}
	p := source.Original
	if source.expired {
		if p, err = b.service.WithLateReturns(ctx, p); err != nil {
			return nil, err
		}
	}
	for _, r := range p.Returns {
		counts, err := awaitsBooking(ctx, b.service.engine, p, r)
		if err != nil {
			return nil, err
		}
		if !r.Amount.IsPositive() { // It may be of any amount.
			r.Amount = p.Leg(payment.PayerLeg).Amount
		}
		if counts {
			reversals = append(reversals, payment.Refund{Amount: r.Amount})
		}
	}
	return reversals, nil
}

// sourceOf returns the book of the payment that has first brought some money. That is another one if a refund has come back to suspense.
func sourceOf(ctx context.Context, b *Book) (*Book, error) {
	if b.Original.Terms.ReturnOf == "" {
		return b, nil
	}
	own := []string{b.tenant()}
	payout, err := b.service.find(ctx, b.tenant(), b.Original.Terms.ReturnOf, own)
	var refunded *Book
	if err == nil && payout.Original.Terms.RefundOf != "" {
		refunded, err = b.service.find(ctx, b.tenant(), payout.Original.Terms.RefundOf, own)
	}
	if err != nil && !errors.Is(err, ErrNoLegs) {
		return nil, err
	}
	if refunded == nil {
		return b, nil
	}
	return sourceOf(ctx, refunded)
}

func awaitsBooking(ctx context.Context, engine Engine, p *payment.Payment, r payment.Return) (bool, error) {
	if r.State != payment.ReturnOpen {
		return r.State == "", nil
	}
	exception, err := engine.Lookup(ctx, inboxkey.Of(ExceptionOf(p, r, r.Problem)))
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	return !exception.Ended, err
}

// checkReversals rejects draws that would leave too little for the unbooked reversals.
func checkReversals(original *payment.Payment, reversals, draws []payment.Refund) *payment.Rejection {
	if len(reversals) == 0 || !payment.Exceeds(original, slices.Concat(reversals, draws)) {
		return nil
	}
	const reason = "the rail has reported a reversal of the payment, which is not booked yet and needs that money. " +
		"An operator must book it, or dismiss its exception"
	return &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: reason}
}

// WhyNotSend returns a reason if a reversal that was reported after a refund's reservation needs its money, and otherwise "".
func WhyNotSend(ctx context.Context, s *Service, transfer payment.Terms) (string, error) {
	b, err := s.originalOf(ctx, transfer)
	if errors.Is(err, ErrNoLegs) { // The original has expired, and this node has no operations store.
		return "", s.checkNoLateReversal(ctx, transfer.Draws()[0].Of)
	}
	if err != nil {
		return "", err
	}
	reversals, err := unbookedReversals(ctx, b)
	if err != nil || len(reversals) == 0 {
		return "", err
	}
	states, err := b.states(ctx)
	if err != nil || checkReversals(b.Original, reversals, drawsOf(states)) == nil {
		return "", err
	}
	return "the rail has reported a reversal of the original", nil
}
