package ops

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// factsOf describes a payment with legs.
func factsOf(p *payment.Payment, l labels) facts {
	t := p.Terms
	l.CorrelationID, l.ClientRef = t.CorrelationID, cmp.Or(l.ClientRef, t.Labels.Reference)
	return facts{
		Payment: p, TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant,
		Payer: t.Payer, Payee: t.Payee, Amount: payment.Principal(p),
		Original: cmp.Or(t.RefundOf, t.ReturnOf), Labels: l,
		PayerLookup: partyOf(p.Leg(payment.PayerLeg), railOf(t.PayerRail, t.Payer), t.From.Name),
		PayeeLookup: partyOf(p.Leg(payment.PayeeLeg), railOf(payeeRail(p), t.Payee), t.To.Name),
	}
}

// drawnNames returns the ids of the payments that one has drawn on, or whose return it has undone. p may be nil.
func drawnNames(p *payment.Payment) (ids []string) {
	if p == nil {
		return nil
	}
	for _, draw := range p.Terms.Draws() {
		ids = append(ids, draw.Of.ID)
	}
	if p.Terms.Unbooks() {
		ids = append(ids, p.Terms.ReturnOf)
	}
	if rail := payment.AdjustedRail(p); rail != "" { // A reconciliation finds it by that position, as it finds a correction.
		ids = append(ids, payment.JournalLeg("", payment.RolePosition, rail).Account)
	}
	return ids
}

// partyOf describes the party of a leg, which may be nil.
func partyOf(l *payment.Leg, institution, statedName string) foundParty {
	if l == nil {
		return foundParty{FSP: institution}
	}
	return foundParty{Account: l.PartyAccount(), FSP: cmp.Or(l.Institution, institution), Name: cmp.Or(l.Name, statedName)}
}

// payeeRail is the rail that a payout has got to on its route.
func payeeRail(p *payment.Payment) string {
	for _, line := range p.Statement() {
		if line.ID == payment.PayeeLeg {
			return line.Rail
		}
	}
	return p.Terms.PayeeRail
}

// railOf names the institution of a party on a rail. It is empty for a tenant's customer.
func railOf(rail string, party contract.Party) string {
	if rail == "" {
		return ""
	}
	return cmp.Or(party.FSP, rail)
}

// providerReferences are the names that places have for the operations of a payment, which may be nil.
func providerReferences(p *payment.Payment) []string {
	if p == nil {
		return nil
	}
	references := slices.Concat(shortReferences(p), p.Terms.Evidence.Mentions, []string{p.Terms.Received})
	for _, o := range p.Admitted() {
		references = append(references, o.ProviderReference)
		if o.Notice != nil {
			references = append(references, o.Notice.ProviderReference)
		}
	}
	return references
}

// addLegs completes the details of a payment with legs.
func (d *TransferDetails) addLegs(p *payment.Payment) {
	t := p.Terms
	d.Kind, d.CreatedBy, d.StartedBy, d.Grant = string(t.Kind), t.CreatedBy, t.ParentID(), t.Granted().Grant
	for _, start := range p.Flow.Granted {
		d.Granted = append(d.Granted, start.TransactionID)
	}
	d.Payer.Name, d.Payer.BankCode = t.From.Name, t.From.BankCode
	d.Payee.Name, d.Payee.BankCode = t.To.Name, t.To.BankCode
	d.Legs = p.Statement()
	d.AuthType = cmp.Or(d.AuthType, "NONE") // A flow with legs has no variable for this constant.
	d.Payer.setFee(payment.FeeOf(p, payment.PayerBears))
	d.Payee.setFee(payment.FeeOf(p, payment.PayeeBears))
	d.Debit = payment.DebitOf(p)
	d.Note = firstOf(d.Note, p.Terms.Description)
	d.Returns, d.ReturnOf = payment.ReturnLines(p), p.Terms.ReturnOf
	for _, o := range p.Operations {
		d.Movements = append(d.Movements, movementOf(p, o))
	}
}

func (p *TransferParty) setFee(fee contract.Amount) { p.Fee, p.FeeCurrency = fee.Value, fee.Currency }

func movementOf(p *payment.Payment, o *payment.Operation) Movement {
	place := p.PlaceOf(o)
	m := Movement{
		Operation: contract.Operation(o.Kind), Tenant: place.Tenant, Key: o.Reference, Leg: o.Leg, Rail: place.Rail, State: string(o.State),
		Resendable: payment.MayResend(o),
	}
	m.Result = contract.Result{Outcome: contract.Unknown, Reference: o.ProviderReference, Code: o.Code, Reason: o.Reason}
	switch o.State {
	case payment.Done:
		m.Outcome, m.Reference = contract.Done, cmp.Or(o.ProviderReference, o.Reference)
	case payment.Rejected, payment.Void:
		m.Outcome = contract.Rejected
	case payment.Unsent:
		m.Outcome = contract.None
	}
	if o.ByOperator {
		m.Source = contract.SourceOperator
	}
	if o.Charge.IsPositive() {
		m.Charge = payment.Wire(o.Charge)
	}
	return m
}

// lateOf describes a payment with legs that has left a final state. It is nil for any other.
func lateOf(p *payment.Payment) *Late {
	h := p.History
	if h.Reopened == 0 {
		return nil
	}
	reason := fmt.Sprintf("The payment was %s, and was reopened because a place reported another outcome afterwards.", h.First)
	return &Late{EndedAs: string(h.First), ChangedAt: h.CompletedAt(), Reason: reason}
}
