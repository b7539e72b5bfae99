package payment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Start is the authority by which a flow has started a payment. It has a draw, a grant, or both.
type Start struct {
	// Name is the one that the flow's author has given to the start.
	Name string `json:"name"`
	// MaxDebit bounds what the payer pays, fees included.
	MaxDebit money.Amount `json:"maxDebit"`
	// Draw is the reservation in the payment whose credit is passed on. Depth counts the payments that have passed the money on before.
	Draw  Refund `json:"draw,omitzero"`
	Depth int    `json:"depth,omitempty"`
	// FromEscrow is true if that credit is in an escrow account.
	FromEscrow bool `json:"fromEscrow,omitempty"`
	// Awaited is true if a live payment cannot go on without this one, as after an overdraft's start.
	Awaited bool `json:"awaited,omitempty"`
	// Grant is the limit that the payment counts against.
	Grant GrantLimit `json:"grant,omitzero"`
	// Granted is set if that grant has a name.
	Granted Granted `json:"granted,omitzero"`
	// Agreed is set in place of Granted if an agreement has started the payment.
	Agreed Agreed `json:"agreed,omitzero"`
	// Refusal is set if the payment only records that its start was refused. It is ABORTED from its first entry.
	Refusal Rejection `json:"refusal,omitzero"`
	// Repeats is the id of the failed start that staff pay again by this payment.
	Repeats string `json:"repeats,omitempty"`
}

// RefusalTerms returns those of the payment that records a refused start. The payee may have no place, so its leg is at the payer's.
func RefusalTerms(id string, start Start, payer Leg, payee contract.Party) Terms {
	return termsBetween(id, start, payer, Leg{Place: payer.Place, Party: cmp.Or(payee, payer.Party)}, start.MaxDebit)
}

// termsBetween returns those of a started payment whose accounts are known, so that it needs no route.
func termsBetween(id string, start Start, from, to Leg, amount money.Amount) Terms {
	from.ID, from.Side, from.Role, from.Amount = PayerLeg, Debit, RolePayer, amount
	to.ID, to.Side, to.Role, to.Amount = PayeeLeg, Credit, RolePayee, amount
	return Terms{
		TransactionID: id, CorrelationID: id, Tenant: from.Tenant, PayeeTenant: to.Tenant,
		Payer: from.Party, Payee: to.Party, Amount: Wire(amount), Legs: []Leg{from, to},
		Controls:    Controls{Start: &start},
		Instruction: Instruction{Kind: KindTransfer, Labels: Labels{Reference: start.Name}},
	}
}

// FailedStartNeedsStaff reports whether a started payment has failed for a cause that is not its customer's, so that it may still be
// owed. A payment that passes a credit on is left to its parent, whose flow may have found another way.
func FailedStartNeedsStaff(p *Payment) bool {
	start := p.Terms.Start
	if start == nil || p.History.Final != contract.Aborted {
		return false
	}
	status, reportsItself := p.Status(), p.Terms.StartedBy() == "" || p.Terms.IsGranted()
	if start.Refusal.Code != "" || start.Repeats != "" || status.Code == contract.CodeTimeout && reportsItself && !start.Awaited {
		return true
	}
	// The rejection of a transfer does not say which of its two accounts is missing or blocked.
	isRejectedTransfer := func(o *Operation) bool { return o.Kind == Transfer && o.failed() }
	payerFailed := status.Step == contract.VarHold || status.Step == contract.VarPayerLookup
	return start.Granted.IsFixed && (payerFailed || slices.ContainsFunc(p.Operations, isRejectedTransfer))
}

// Agreed is the agreement that has started a payment. It needs data format 9. Its accounts are under keys that exports mask.
type Agreed struct {
	ID     string `json:"agreement"`
	Grant  string `json:"grant"`
	Holder string `json:"holderAccountNumber"`
	// Payee is the tenant's account that the grant pays. It is empty for the counterparty, which is routed and looked up.
	Payee string `json:"payeeAccountNumber,omitempty"`
}

// Agreed returns the agreement that has started the payment; the zero value if none has.
func (t Terms) Agreed() Agreed {
	if t.Start == nil {
		return Agreed{}
	}
	return t.Start.Agreed
}

// pinPayee gives the first legs the account that an agreement's grant pays, so that no alias can lead to another one.
func pinPayee(p *Payment) {
	if account := p.Terms.Agreed().Payee; account != "" {
		p.Leg(PayeeLeg).Account = account
	}
}

// PeriodEver is the [GrantLimit.Period] that never starts again.
const PeriodEver = "ever"

// CountsForEver reports whether the payment counts against a limit that never expires.
func (t Terms) CountsForEver() bool { return t.Start != nil && t.Start.Grant.Period == PeriodEver }

// GrantLimit bounds what one process pays from one account in a calendar period, or ever.
type GrantLimit struct {
	Process  string       `json:"process"`
	Period   string       `json:"period"`
	TimeZone string       `json:"timeZone,omitempty"`
	Count    int          `json:"count,omitempty"`
	Amount   money.Amount `json:"amount"`
}

// maxStartDepth ends a chain of payments that run the same flow, and so each start the next.
const maxStartDepth = 5

func (s *Start) clone() *Start {
	if s == nil {
		return nil
	}
	copied := *s
	copied.Draw.Parts, copied.Draw.Followed = maps.Clone(s.Draw.Parts), slices.Clone(s.Draw.Followed)
	copied.Draw.FollowedParts, copied.Draw.Postings = maps.Clone(s.Draw.FollowedParts), maps.Clone(s.Draw.Postings)
	return &copied
}

// draws returns the reservation of a started payment, if it has one.
func (s *Start) draws() []Refund {
	if s == nil || s.Draw.Leg == "" {
		return nil
	}
	return []Refund{s.Draw}
}

// StartedBy returns the id of the payment whose credit this one passes on; empty if there is none.
func (t Terms) StartedBy() string {
	if t.Start == nil {
		return ""
	}
	return t.Start.Draw.Of.ID
}

// LeavesEscrow reports whether a flow has started the payment from money in escrow. The payment that brought the money there has had its
// tenant's limits and tariff.
func (t Terms) LeavesEscrow() bool { return t.Start != nil && t.Start.FromEscrow }

// NextDepth returns the [Start.Depth] of the payments that this one starts.
func (t Terms) NextDepth() int {
	if t.StartedBy() == "" {
		return 0
	}
	return t.Start.Depth + 1
}

// CreditToPassOn returns a leg whose money a task of a tenant may pass on, or why it may not.
func CreditToPassOn(p *Payment, tenant, id string) (*Leg, *Rejection) {
	reject := func(format string, args ...any) (*Leg, *Rejection) {
		return nil, &Rejection{Code: contract.CodeNotAdmitted, Reason: fmt.Sprintf(format, args...), Step: StepFlow}
	}
	l := findLeg(p.Legs, id)
	switch state := p.Status().State; {
	case state != contract.Committed:
		return reject("the payment is %s, and only a COMMITTED one can pass money on", state)
	case HasUnconfirmedSuccess(p):
		return reject("only an operator says that the payment's money has moved, and its rail has not confirmed that")
	case p.Terms.Refund != nil, p.Terms.ReturnOf != "":
		return reject("the payment is a %s, whose money stays where it has put it", p.Terms.KindOrDefault())
	case p.Terms.NextDepth() >= maxStartDepth:
		return reject("the money has been passed on %d times: a started payment runs its tenant's flow too", maxStartDepth)
	case l == nil:
		return reject("the payment has no leg %q", id)
	case l.Role == RoleSuspense:
		return reject("the money of the leg %s is in suspense", id)
	case !IsHolding(p, l), l.Tenant != tenant:
		return reject("the leg %s is no credit to an account of the tenant %s", id, tenant)
	}
	return l, nil
}

// exceedsStart rejects a started payment whose fees take its debit beyond what its flow has reserved or allowed.
func exceedsStart(p *Payment) *Rejection {
	start, debit := p.Terms.Start, p.Leg(PayerLeg).Amount
	if start == nil || debit.Currency == start.MaxDebit.Currency && debit.Minor <= start.MaxDebit.Minor {
		return nil
	}
	reason := fmt.Sprintf("with its fees the payment costs %s, and request.amount and request.maxFees allow %s", debit, start.MaxDebit)
	return &Rejection{Code: contract.CodeLimitExceeded, Reason: reason, Step: StepFlow}
}

// AsDebited returns the reservation of a started payment without the fees that it has not needed. Its legs are fixed once it commits.
func AsDebited(started *Payment, reserved Refund) Refund {
	if started.Status().State != contract.Committed {
		return reserved
	}
	reserved.Amount = started.Leg(PayerLeg).Amount
	if rest := started.Leg(uncoveredLeg(PayerLeg)); rest != nil && rest.IsReceivable() {
		reserved.Amount.Minor += rest.Amount.Minor
	}
	reserved.Parts = map[string]int64{reserved.Leg: reserved.Amount.Minor}
	return reserved
}

// OutcomeOf returns a payment's status in the form that flows read.
func OutcomeOf(p *Payment) contract.PaymentOutcome {
	status := p.Status()
	outcome := contract.PaymentOutcome{State: status.State, Void: IsVoid(p), InSuspense: inSuspenseReason(p) != ""}
	if status.State == contract.Aborted {
		outcome.Failure = &contract.PaymentFailure{Code: status.Code, Reason: status.Reason}
	}
	return outcome
}
