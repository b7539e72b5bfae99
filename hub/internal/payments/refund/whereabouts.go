package refund

import (
	"context"
	"errors"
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
	// WriteOff is true for a recovery at the tenant's own cost.
	WriteOff bool `json:"writeOff,omitempty"`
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
	w.addParts(b.Original, states)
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
			Tenant: terms.Owner(), Amount: terms.Refund.Amount, WriteOff: payment.IsWriteOff(draw.transfer),
		})
		if err := s.follow(ctx, w, draw.transfer); err != nil {
			return err
		}
	}
	return s.followReturns(ctx, w, b.Original)
}

// followReturns follows what a rail has given back of a payout or a refund. The reversal of a collection is among its draws instead.
func (s *Service) followReturns(ctx context.Context, w *Whereabouts, p *payment.Payment) error {
	if !p.Leg(payment.PayeeLeg).OnRail() {
		return nil
	}
	p, _, err := s.Latest(ctx, p)
	if err != nil {
		return err
	}
	for _, r := range p.Returns {
		isListed := slices.ContainsFunc(w.Linked, func(l Link) bool { return l.TransactionID == r.TransactionID })
		wasBooked := r.State == payment.ReturnBooked || r.MovedTo != "" // Undoing a wrong booking may have left a receivable.
		if !wasBooked || isListed {
			continue
		}
		booking, err := s.FindReceived(ctx, p.Terms.Owner(), r.TransactionID)
		if errors.Is(err, ErrNoLegs) { // It has expired, and no store has it.
			continue
		}
		if err != nil {
			return err
		}
		w.Linked = append(w.Linked, Link{
			TransactionID: r.TransactionID, Original: p.Terms.TransactionID, Kind: booking.Original.Terms.KindOrDefault(),
			State: booking.Original.Status().State, Tenant: p.Terms.Owner(), Amount: r.Amount,
		})
		if err := s.follow(ctx, w, booking.Original); err != nil {
			return err
		}
	}
	return nil
}

// awaitsDebit reports whether a draw has only reserved its part of a leg, so that the money is still there.
func (s State) awaitsDebit(drawn *payment.Leg) bool {
	if s.transfer == nil { // A draw that is stored nowhere may have expired, and a tenant's flow may have moved the money itself.
		return s.known && s.Status.State == contract.Received
	}
	if s.Status.State == contract.Committed {
		return false
	}
	debits := slices.DeleteFunc(slices.Clone(s.transfer.Legs), func(l payment.Leg) bool { return l.Side != payment.Debit })
	isElsewhere := func(l payment.Leg) bool {
		return l.Tenant != drawn.Tenant || l.PartyAccount() != drawn.Account
	}
	if own := slices.DeleteFunc(slices.Clone(debits), isElsewhere); len(own) > 0 { // The recovery of a receivable has none.
		debits = own
	}
	return slices.ContainsFunc(debits, func(l payment.Leg) bool { return s.transfer.State(&l) != payment.LegDone })
}

func (w *Whereabouts) addParts(p *payment.Payment, states []State) {
	if p.Status().State != contract.Committed {
		return
	}
	for i := range p.Legs {
		l := &p.Legs[i]
		draws := drawsOf(slices.DeleteFunc(slices.Clone(states), func(s State) bool { return s.awaitsDebit(l) }))
		part := Part{
			TransactionID: p.Terms.TransactionID, Leg: l.ID, Role: l.Role, Tenant: l.Tenant, Account: l.Account, Amount: payment.Left(l, draws),
		}
		switch {
		case !part.Amount.IsPositive():
		case l.IsReceivable():
			part.Account = l.Debtor
			w.Owed = append(w.Owed, part)
		case undoesRecovery(p) && l.Role != payment.RoleSuspense: // The money has gone back to an account that had only paid a debt.
		case payment.IsHolding(p, l):
			w.Held = append(w.Held, part)
		}
	}
}

func undoesRecovery(p *payment.Payment) bool {
	return p.Terms.Kind == payment.KindCorrection && p.Leg(payment.PayerLeg).IsReceivable() && !p.Terms.Refund.Owed
}
