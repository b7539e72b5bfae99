package refund

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Whereabouts says where the money of a payment is now.
type Whereabouts struct {
	// Held are the credits that still have some of it, in this payment and in its corrections. Owed are its receivables.
	Held []Part `json:"held"`
	Owed []Part `json:"owed"`
	// Linked are the payments that have drawn on it, or on one of those, and that are not void.
	Linked []Link `json:"linked"`
}

// Part is what is left of one leg.
type Part struct {
	TransactionID string       `json:"transactionId"`
	Leg           string       `json:"leg"`
	Role          payment.Role `json:"role"`
	Tenant        string       `json:"tenantId"`
	// Account is the holder's or the debtor's. It is empty for a receivable without a debtor.
	Account string       `json:"account,omitempty"`
	Amount  money.Amount `json:"amount"`
}

// Link is a payment that has drawn on another one.
type Link struct {
	TransactionID string                  `json:"transactionId"`
	Original      string                  `json:"originalTransactionId"`
	Kind          payment.InstructionKind `json:"kind"`
	State         contract.State          `json:"state"`
	Tenant        string                  `json:"tenantId"`
	Amount        money.Amount            `json:"amount"`
}

// WhereaboutsOf follows the money of a payment through everything that has drawn on it. It reads the engine, so it never lags.
func (s *Service) WhereaboutsOf(ctx context.Context, p *payment.Payment) (Whereabouts, error) {
	w := Whereabouts{Held: []Part{}, Owed: []Part{}, Linked: []Link{}}
	return w, s.follow(ctx, &w, p)
}

func (s *Service) follow(ctx context.Context, w *Whereabouts, p *payment.Payment) error {
	b, err := s.OfRecorded(ctx, p)
	if err != nil {
		return err
	}
	states, err := b.all(ctx)
	if err != nil {
		return err
	}
	w.addParts(b.Original, drawsOf(states))
	for _, draw := range states {
		isListed := slices.ContainsFunc(w.Linked, func(l Link) bool { return l.TransactionID == draw.TransferID })
		if draw.void || draw.transfer == nil || isListed { // A reversal may have drawn on several of them.
			continue
		}
		terms := draw.transfer.Terms
		if draw.ByFlow { // Its payee is no holder of this payment's money, and may be another tenant's customer.
			w.Linked = append(w.Linked, startedLink(draw))
			continue
		}
		w.Linked = append(w.Linked, Link{
			TransactionID: terms.TransactionID, Original: terms.RefundOf, Kind: terms.KindOrDefault(), State: draw.Status.State,
			Tenant: terms.Owner(), Amount: terms.Refund.Amount,
		})
		if err := s.follow(ctx, w, draw.transfer); err != nil {
			return err
		}
	}
	return nil
}

func (w *Whereabouts) addParts(p *payment.Payment, draws []payment.Refund) {
	if p.Status().State != contract.Committed {
		return
	}
	for i := range p.Legs {
		l := &p.Legs[i]
		part := Part{
			TransactionID: p.Terms.TransactionID, Leg: l.ID, Role: l.Role, Tenant: l.Tenant, Account: l.Account, Amount: payment.Left(l, draws),
		}
		switch {
		case !part.Amount.IsPositive():
		case l.IsReceivable():
			part.Account = l.Debtor
			w.Owed = append(w.Owed, part)
		case p.Terms.Kind == payment.KindCorrection && p.Leg(payment.PayerLeg).IsReceivable(): // A recovered amount has gone back.
		case payment.IsHolding(p, l):
			w.Held = append(w.Held, part)
		}
	}
}
