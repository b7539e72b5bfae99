package starts

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// AgainID returns the id of the one payment by which staff can pay a failed start again.
func AgainID(tenant, failed string) string { return ID(tenant, "again", failed) }

// CheckAgain returns a [*RejectedError] unless a payment is a start that was admitted, and has certainly paid nothing.
func CheckAgain(failed *payment.Payment) error {
	switch start := failed.Terms.Start; {
	case start == nil:
		return reject(contract.CodeNotAdmitted, "no flow, hook or agreement has started the payment, so its caller can order it again")
	case start.Refusal.Code != "":
		return reject(contract.CodeNotAdmitted, "the start was refused, so it has no authority to pay")
	case !payment.IsVoid(failed):
		return reject(contract.CodeNotAdmitted, "the payment is not certain to have failed")
	}
	return nil
}

// Again returns the payment that repeats a failed start, and starts it unless the engine has it. It has the authority and the terms of
// the first one, and meets every guard anew.
func (s *Service) Again(ctx context.Context, failed *payment.Payment) (*payment.Payment, error) {
	key := keyOf(failed.Terms.Owner(), AgainID(failed.Terms.Owner(), failed.Terms.TransactionID))
	view, err := s.Client.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		if err = s.submitAgain(ctx, failed, key.Key); err == nil {
			view, err = s.Client.Lookup(ctx, key)
		}
	}
	if rejected := rejectionOf(err); rejected != nil {
		return nil, rejected
	}
	return journal.Read(view), err
}

func (s *Service) submitAgain(ctx context.Context, failed *payment.Payment, id string) error {
	if err := CheckAgain(failed); err != nil {
		return err
	}
	t := failed.Terms
	e, err := s.envelope(t.Owner(), t.CreatedBy, id, []byte(t.TransactionID))
	if err != nil {
		return err
	}
	start := *t.Start
	start.Repeats, start.Awaited = t.TransactionID, false
	if start.Draw.Leg != "" {
		start.Draw.TransactionID = id
	}
	payer := payment.AccountLeg(t.PayerPlace(), payment.RolePayer, t.Payer.ID)
	plan := Plan{
		Payer: payer, Start: start, Description: t.Description,
		Payee: t.Payee, PayeeSystem: t.PayeeSystem, From: t.From, To: t.To, PayeeAtAcceptance: t.PayeeAtAcceptance,
	}
	if plan.Amount, err = money.Parse(t.Amount.Value, t.Amount.Currency); err != nil {
		return err
	}
	if t.ParentID() == "" {
		return s.order(ctx, e, plan, func(ctx context.Context, p Plan) error { return s.checkHolderOwesNothing(ctx, t.Owner(), p) })
	}
	parent, err := s.parentOf(ctx, t)
	if err != nil {
		return err
	}
	if !t.IsGranted() {
		return s.order(ctx, e, plan, s.creditOf(parent).reserve)
	}
	if !parent.IsInEngine() {
		return (*RejectedError)(payment.Forgotten())
	}
	// The parent's flow has usually ended, so the start is admitted as that of a hook is.
	if rejection := payment.AdmitGrant(parent.Original, payment.Scope{Side: start.Granted.Party}, false); rejection != nil {
		return (*RejectedError)(rejection)
	}
	start.Granted.TransactionID = id
	payee := payment.AccountLeg(t.PayeePlace(), payment.RolePayee, t.Ordered(payment.PayeeLeg).Account)
	terms := payment.GrantedTerms(parent.Original, start, payer, payee)
	terms.Description = t.Description
	return s.submitGranted(ctx, e, parent, terms, nil)
}

func (s *Service) parentOf(ctx context.Context, t payment.Terms) (book *refund.Book, err error) {
	if t.IsGranted() {
		book, err = s.Orders.Refunds().OfParent(ctx, t.Parent)
	} else {
		book, err = s.Orders.Refunds().Find(ctx, t.Owner(), t.ParentID())
	}
	if errors.Is(err, refund.ErrNoLegs) {
		return nil, reject(contract.CodeNotAdmitted, "the retention has deleted the payment %s, which has started it", t.ParentID())
	}
	return book, err
}
