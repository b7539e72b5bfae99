package payment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Under a named grant, a payment's flow or committed hook moves money beside that payment, which is then called the parent. It chooses
// whether, when and how much, and the tenant's settings choose the accounts. The money moves as a payment of its own. See
// docs/adr/0066-grants.md.

// SignalGranted, followed by the id of the started payment, is the signal that reserves a [Granted] in its parent.
const SignalGranted = "granted "

// Granted is a start under a named grant. It is reserved in the parent's journal before its payment starts, so that payment may not exist.
type Granted struct {
	TransactionID string `json:"transactionId"`
	Grant         string `json:"grant"`
	// Party is the id of the parent's leg whose party the grant serves. PartyAccount is that leg's, under a key that exports mask.
	Party        string       `json:"party"`
	PartyAccount string       `json:"partyAccountNumber"`
	Amount       money.Amount `json:"amount"`
	// IsFixed is true if an account that the settings name pays. Otherwise the money moves between two accounts of the party.
	IsFixed bool `json:"fixed,omitempty"`
	// Tenant, Process and Name are set only if a committed hook has made the start. Name is the start's.
	Tenant  string `json:"tenant,omitempty"`
	Process string `json:"process,omitempty"`
	Name    string `json:"start,omitempty"`
}

// IsByHook reports whether a committed hook has made the start.
func (g Granted) IsByHook() bool { return g.Tenant != "" }

// TenantIn returns the tenant of the started payment.
func (g Granted) TenantIn(parent *Payment) string { return cmp.Or(g.Tenant, parent.Terms.Owner()) }

// Parent names a payment whose flow or hooks may have used named grants. Its Key has no hash.
type Parent struct {
	Source
	Key Key `json:"key"`
}

// AsParent returns the name by which other payments find this one.
func AsParent(p *Payment) *Parent {
	key := p.Terms.Key
	key.BodyHash = nil
	return &Parent{Source: SourceOf(p), Key: key}
}

// Granted returns the reservation of a payment that was started under a named grant; the zero value for any other payment.
func (t Terms) Granted() Granted {
	if t.Start == nil {
		return Granted{}
	}
	return t.Start.Granted
}

// IsGranted reports whether a flow has started the payment under a named grant.
func (t Terms) IsGranted() bool { return t.Granted().Grant != "" }

// ParentID returns the id of the payment whose flow has started this one, from a credit or under a named grant; empty if there is none.
func (t Terms) ParentID() string {
	if t.IsGranted() {
		return t.Parent.ID
	}
	return t.StartedBy()
}

// ConcernsGrants reports whether the end of a payment may oblige the hub to take back what a named grant has paid, or to free a
// limit that never expires.
func ConcernsGrants(p *Payment) bool {
	return len(p.Flow.Granted) > 0 || p.Terms.Parent != nil || p.Terms.CountsForEver()
}

// parentOfSequel returns the [Controls.Parent] of a refund, a return or a correction of a payment. A flow that still runs, or a
// committed hook, may use a grant during or after that sequel.
func parentOfSequel(p *Payment) *Parent {
	switch {
	case p.Terms.IsGranted(): // What happens to its money changes nothing that is due.
		return nil
	case p.Terms.Parent != nil:
		return p.Terms.Parent
	case len(p.Flow.Granted) > 0, len(p.Terms.CommittedHooks()) > 0, !p.Flow.Ended && whyEarnsNothing(p) == "":
		return AsParent(p)
	}
	return nil
}

func (f *Flow) addGranted(all ...Granted) {
	for _, g := range all {
		if !f.HasGranted(g.TransactionID) {
			f.Granted = append(f.Granted, g)
		}
		// A hook has no step in this journal, so no report brings its attempt.
		if g.IsByHook() && !slices.ContainsFunc(f.Starts.Attempts, func(a StartAttempt) bool { return a.TransactionID == g.TransactionID }) {
			f.Starts.note(StartAttempt{
				Name: g.Name, Leg: g.Party, Grant: g.Grant, TransactionID: g.TransactionID, Amount: g.Amount, MaxDebit: g.Amount,
				Tenant: g.Tenant, Process: g.Process,
			})
		}
	}
}

// HasGranted reports whether the start of the payment with an id is reserved.
func (f *Flow) HasGranted(id string) bool {
	return slices.ContainsFunc(f.Granted, func(g Granted) bool { return g.TransactionID == id })
}

// whyEarnsNothing returns why a payment can use no named grant in any state, or "".
func whyEarnsNothing(p *Payment) string {
	isPooled := func(l *Leg) bool { return l.Escrow || l.Role == RoleSuspense }
	if slices.ContainsFunc(p.side(Credit), isPooled) && p.Terms.MayEarn() {
		return "the payment's money is in suspense or in escrow"
	}
	return p.Terms.whyEarnsNothing()
}

// MayEarn reports whether the terms let a payment use named grants.
func (t Terms) MayEarn() bool { return t.whyEarnsNothing() == "" }

func (t Terms) whyEarnsNothing() string {
	switch {
	case !t.Ruleset().Grants:
		return "the payment was accepted before data format 8"
	case t.IsRefund(), t.ReturnOf != "":
		return "the payment gives back or moves the money of another one"
	case t.Start != nil && t.Agreed().ID == "": // No payment can open an agreement, so its starts form no chain.
		return "a flow has started the payment"
	}
	return ""
}

// restsOnOperator reports whether an operation is done by an operator's decision, which its place has not confirmed.
func restsOnOperator(p *Payment) bool {
	return slices.ContainsFunc(p.Operations, func(o *Operation) bool { return o.done() && o.ByOperator && o.Unverified })
}

// planStart returns what must happen before a grant can pay the payer ahead of the hold. It admits no operation and no lookup, because
// the node that serves a start may have no account systems.
func (p *Payment) planStart() Plan {
	if p.started() {
		return Plan{}
	}
	plan := p.obstacle()
	if plan.Lookup {
		return notAdmitted("the payment's legs are not looked up: complete " + string(contract.StepPrepare) + " first")
	}
	return plan
}

// AdmitGrant returns why a task cannot use a named grant now; nil if it can. isOverdraft is true for a grant from another account of the
// payer to the one that pays. Only that may pay before the hold, because another payment could spend the money.
func AdmitGrant(p *Payment, by Scope, isOverdraft bool) *Rejection {
	if reason := whyEarnsNothing(p); reason != "" {
		return notAdmitted(reason + ", so it uses no named grant").Rejection
	}
	switch state := p.Status().State; {
	case p.Flow.Ended && !by.IsHook():
		return notAdmitted("the payment's flow has ended").Rejection
	case state == contract.Committed && restsOnOperator(p):
		return notAdmitted("only an operator says that the payment's money has moved, and its place has not confirmed that").Rejection
	case state == contract.Committed:
		return nil
	case !isOverdraft, p.started():
		return notAdmitted(fmt.Sprintf("the payment is %s, and the grant needs a COMMITTED one", state)).Rejection
	}
	plan := p.Plan(contract.JobPaymentStart)
	if plan.Rejection == nil && !plan.Empty() {
		return notAdmitted("the payer's money cannot be reserved yet").Rejection
	}
	return plan.Rejection
}

// CheckGrantBounds rejects a start with which its parent's starts under the same grant would exceed most, or the party's leg. A start
// that has failed still counts.
func CheckGrantBounds(p *Payment, wanted Granted, most money.Amount) *Rejection {
	leg := p.Leg(wanted.Party).Amount
	if leg.Currency != most.Currency {
		reason := fmt.Sprintf("the grant %s is in %s, and the %s's leg in %s", wanted.Grant, most.Currency, wanted.Party, leg.Currency)
		return &Rejection{Code: contract.CodeCurrencyMismatch, Reason: reason, Step: StepFlow}
	}
	left := money.Amount{Minor: min(most.Minor, leg.Minor), Currency: most.Currency}
	for _, earlier := range p.Flow.Granted {
		isSameGrant := earlier.Grant == wanted.Grant && earlier.Tenant == wanted.Tenant && earlier.Process == wanted.Process
		if isSameGrant && earlier.TransactionID != wanted.TransactionID {
			left.Minor = max(left.Minor-earlier.Amount.Minor, 0)
		}
	}
	if wanted.Amount.Minor <= left.Minor {
		return nil
	}
	reason := fmt.Sprintf("the grant %s has %s left for this payment: it allows %s, and the %s's leg is %s",
		wanted.Grant, left, most, wanted.Party, leg)
	return &Rejection{Code: contract.CodeLimitExceeded, Reason: reason, Step: StepFlow}
}

// GrantedTerms returns the terms of the payment that makes a start under a named grant, from one recorded account to another.
func GrantedTerms(parent *Payment, start Start, from, to Leg) Terms {
	start.Awaited = parent.History.First == "" && !IsUnattended(parent)
	t := termsBetween(start.Granted.TransactionID, start, from, to, start.Granted.Amount)
	t.Parent = AsParent(parent)
	return t
}
