package payment

import (
	"cmp"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Line is a leg as callers, operators and the audit stream see it.
type Line struct {
	ID     string          `json:"id"`
	Side   Side            `json:"side"`
	Role   Role            `json:"role"`
	Amount contract.Amount `json:"amount"`
	Place
	Account string   `json:"account,omitempty"`
	State   LegState `json:"state"`
	// Reference and ProviderReference are those of the leg's latest operation.
	Reference         string `json:"reference,omitempty"`
	ProviderReference string `json:"providerReference,omitempty"`
}

// Statement lists the legs with their states. A charge that a place took by itself is a further pair of legs.
func (p *Payment) Statement() []Line {
	var lines, charges []Line
	for i := range p.Legs {
		l := &p.Legs[i]
		line := Line{ID: l.ID, Side: l.Side, Role: l.Role, Amount: Wire(l.Amount), Place: l.Place, Account: l.Account, State: p.State(l)}
		if o := p.last(func(o *Operation) bool { return o.Leg == l.ID || o.Kind == Transfer }); o != nil {
			if l.firstKind() == Payout && p.first(l) != nil { // the attempt that counts may not be the latest
				o = p.unreturned(p.first(l))
			}
			line.Reference, line.ProviderReference, line.Rail = o.Reference, o.ProviderReference, cmp.Or(o.Rail, l.Rail)
		}
		lines = append(lines, line)
		if charge := p.charge(l); charge.IsPositive() {
			line.ID, line.Side, line.Role, line.Amount = l.ID+"-charge", Debit, RoleCharge, Wire(charge)
			charges = append(charges, line)
			line.ID, line.Side, line.Account = l.ID+"-income", Credit, ""
			charges = append(charges, line)
		}
	}
	return append(lines, charges...)
}

// charge is what the place of a leg took by itself.
func (p *Payment) charge(l *Leg) money.Amount {
	state, movement := p.standing(l)
	if state != LegDone || movement.Kind == Transfer && l.ID != PayerLeg {
		return money.Amount{}
	}
	return movement.Charge
}

// payersCharge is what the payer has paid to its own account system. A rail takes its charge from the tenant's float instead.
func (p *Payment) payersCharge() money.Amount {
	payer := p.Leg(PayerLeg)
	if payer.OnRail() {
		return money.Amount{}
	}
	return p.charge(payer)
}

// RailCharge returns the charge that the payment's rail has quoted; the zero value if it has quoted none.
func RailCharge(p *Payment) (charge money.Amount) {
	for _, l := range p.Legs {
		charge = cmp.Or(charge, l.RailCharge)
	}
	return charge
}

// Wire converts an amount to the form of variables and APIs.
func Wire(a money.Amount) contract.Amount {
	return contract.Amount{Value: a.Decimal(), Currency: string(a.Currency)}
}

// Fee is what the payer or the payee pays beside the amount.
type Fee struct {
	Bearer string          `json:"bearer"`
	Amount contract.Amount `json:"amount"`
	// ID is that of the fee's leg. A fee that a place charges has no leg, and an id with a hyphen. The released events lack it.
	ID string `json:"-"`
}

func (p *Payment) derivedFees() []Fee {
	var fees []Fee
	if len(p.Legs) == 0 {
		return nil
	}
	if quoted := p.Leg(PayeeLeg).Quoted; quoted.Currency != "" {
		fees = append(fees, Fee{string(PayeeBears), Wire(quoted), "payee-charge"})
	}
	if markup := p.Leg(PayeeLeg).Markup; markup.IsPositive() {
		fees = append(fees, Fee{string(PayerBears), Wire(markup), "rail-markup"})
	}
	if charge := p.payersCharge(); charge.IsPositive() {
		fees = append(fees, Fee{string(PayerBears), Wire(charge), "payer-charge"})
	}
	for _, l := range p.Legs {
		if l.Bearer != "" {
			fees = append(fees, Fee{string(l.Bearer), Wire(l.Amount), l.ID})
		}
	}
	return fees
}

// Reference is what a place calls an operation.
type Reference struct {
	Operation contract.Operation `json:"operation"`
	Reference string             `json:"reference"`
}

// QuoteReference is the reference under which an account system quotes the leg. Another amount is another quote.
func (l Leg) QuoteReference(transactionID string) string {
	return fmt.Sprintf("%s:%s:quote:%d", transactionID, l.ID, l.Amount.Minor)
}

func (p *Payment) derivedReferences() []Reference {
	var references []Reference
	if payee := p.Leg(PayeeLeg); payee != nil && !payee.OnRail() && payee.Quoted.Currency != "" {
		references = append(references, Reference{contract.OpQuote, payee.QuoteReference(p.Terms.TransactionID)})
	}
	for _, o := range p.Operations {
		if o.done() {
			references = append(references, Reference{contract.Operation(o.Kind), cmp.Or(o.ProviderReference, o.Reference)})
		}
	}
	return references
}

func (p *Payment) derivedProviderReferences() map[string]string {
	for _, line := range p.Statement() {
		if line.OnRail() && line.ProviderReference != "" {
			return map[string]string{line.Rail: line.ProviderReference}
		}
	}
	return nil
}

// Event is the data of a payment event: a payment right after a change of its state. docs/reference/payment-event.schema.json
// publishes it, so fields may only be added.
type Event struct {
	TransactionID string `json:"transactionId"`
	// Sequence is the number of the journal entry that changed the state. It grows, with gaps.
	Sequence      int32           `json:"sequence"`
	InstanceKey   int64           `json:"processInstanceKey,string"`
	CorrelationID string          `json:"clientCorrelationId,omitempty"`
	Tenant        string          `json:"tenantId"`
	PayeeTenant   string          `json:"payeeTenantId,omitempty"`
	Incoming      bool            `json:"incoming,omitempty"`
	Payer         contract.Party  `json:"payer,omitzero"`
	Payee         contract.Party  `json:"payee,omitzero"`
	Amount        contract.Amount `json:"amount"`
	Fees          []Fee           `json:"fees,omitempty"`
	RefundOf      string          `json:"refundOf,omitempty"`
	State         contract.State  `json:"state"`
	Code          contract.Code   `json:"code,omitempty"`
	Reason        string          `json:"reason,omitempty"`
	References    []Reference     `json:"references,omitempty"`
	Legs          []Line          `json:"legs,omitempty"`
	Origin
}

// Origin says where a payment and its outcome come from. A field is absent if the journal does not record it.
type Origin struct {
	Kind      InstructionKind `json:"kind,omitempty"`
	CreatedBy string          `json:"createdBy,omitempty"`
	// ReturnOf is the payment that a return undoes.
	ReturnOf string `json:"returnOf,omitempty"`
	// Reference is the caller's.
	Reference string `json:"reference,omitempty"`
	BatchID   string `json:"batchId,omitempty"`
	// Grant is the named grant under which a flow has started the payment.
	Grant string `json:"grant,omitempty"`
	// DecidedBy is the operator on whose decision the outcome rests.
	DecidedBy string `json:"decidedBy,omitempty"`
}

func originOf(p *Payment) Origin {
	t := p.Terms
	origin := Origin{Kind: t.Kind, CreatedBy: t.CreatedBy, ReturnOf: t.ReturnOf, Reference: t.Labels.Reference, BatchID: t.BatchID}
	origin.Grant = t.Granted().Grant
	if decided := p.last(func(o *Operation) bool { return o.ByOperator }); decided != nil {
		origin.DecidedBy = decided.DecidedBy
	}
	return origin
}

// Event describes the payment as it is now.
func (p *Payment) Event(instance int64) Event {
	t, s := p.Terms, p.Status()
	return Event{
		TransactionID: t.TransactionID, Sequence: p.History.Length, InstanceKey: instance, CorrelationID: t.CorrelationID,
		Tenant: t.Owner(), PayeeTenant: t.PayeeTenant, Incoming: p.isIncoming(),
		Payer: t.Payer, Payee: t.Payee, Amount: t.Amount, Fees: p.Fees(), RefundOf: t.RefundOf,
		State: s.State, Code: s.Code, Reason: s.Reason, References: p.References(), Legs: p.Statement(),
		Origin: originOf(p),
	}
}
