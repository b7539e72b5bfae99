package refund

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/inboxkey"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// MessageOpenReturn is the name of a message that no flow waits for, so it goes to the exception queue.
const MessageOpenReturn = "rail.return"

// ExceptionOf returns the message about a return that is open for a problem.
func ExceptionOf(p *payment.Payment, r payment.Return, problem string) contract.Inbound {
	t, key := p.Terms, entry.KeyOf(p.Terms)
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

// unbookedReversals returns the minor units that the rail may have taken back of a payment without a booking. An open reversal
// counts until an operator dismisses its exception.
func (b *Book) unbookedReversals(ctx context.Context, p *payment.Payment) (minor int64, err error) {
	for _, r := range p.Returns {
		counts, err := awaitsBooking(ctx, b.service.engine, p, r)
		if err != nil {
			return 0, err
		}
		if !r.Amount.IsPositive() { // It may be of any amount.
			r.Amount = p.Leg(payment.PayerLeg).Amount
		}
		if counts {
			minor += r.Amount.Minor
		}
	}
	return minor, nil
}

// sourceOf returns the book of the payment that has first brought some money. That is another one if a refund has come back to suspense.
func sourceOf(ctx context.Context, b *Book) (*Book, error) {
	if b.Original.Terms.ReturnOf == "" || b.Original.Terms.PaidOut != "" {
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

// WhyNotSend returns a reason if a reversal that was reported after a refund's reservation needs its money, and otherwise "".
func WhyNotSend(ctx context.Context, s *Service, transfer payment.Terms) (string, error) {
	b, err := s.originalOf(ctx, transfer)
	if errors.Is(err, ErrNoLegs) { // The original has expired, and this node has no operations store.
		return "", s.checkNoLateReversal(ctx, transfer.Draws()[0].Of)
	}
	if err != nil {
		return "", err
	}
	policy, err := b.policy(ctx)
	if err != nil || policy.Unbooked == 0 {
		return "", err
	}
	l, err := b.Lineage(ctx)
	if err != nil || l.CheckUnbooked(policy) == nil {
		return "", err
	}
	return "the rail has reported a reversal of the original", nil
}
