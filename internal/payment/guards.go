package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// A payment meets the same guards, however it was ordered. Intake records the facts of an order in the terms, and this file has every
// rule that turns those facts into an exemption or a priority. No entrance, hook or flow decides that for itself.

// Guard is a check from which some payments are exempt. Only its tenant's settings exempt a payment from screening.
type Guard int

// The guards.
const (
	// PayerLimits are the tenant's limits for the account that pays.
	PayerLimits Guard = iota
	// OwnTariff is the fees hooks of the tenant that keeps the payment.
	OwnTariff
	// OtherTariff is the fees hook of the payee's tenant, if that is another one.
	OtherTariff
)

// exemptions are complete: a payment that none of them covers meets every guard.
var exemptions = []struct {
	covers func(*Terms) bool
	from   []Guard
}{
	// The payer has no account at the hub.
	{(*Terms).isPaidOnRail, []Guard{PayerLimits}},
	// A refund, a correction and an assignment are bounded by the payment that they draw on.
	{func(t *Terms) bool { return t.Refund != nil }, []Guard{PayerLimits}},
	// Staff move money that a payment has brought, so that payment has paid its fees.
	{(*Terms).isMovedByStaff, []Guard{OwnTariff, OtherTariff}},
	// The payment that brought the money into escrow has had its tenant's limits and tariff.
	{(*Terms).LeavesEscrow, []Guard{PayerLimits, OwnTariff}},
	// The tenant's settings choose both accounts of a named grant, and the grant has its own limit.
	{(*Terms).IsGranted, []Guard{PayerLimits, OwnTariff, OtherTariff}},
}

func (t *Terms) isPaidOnRail() bool {
	payer := findLeg(t.Legs, PayerLeg)
	return t.PayerRail != "" || payer != nil && payer.OnRail()
}

func (t *Terms) isMovedByStaff() bool {
	return t.PassesOn() || LeavesSuspense(*t) || GoesBackToSuspense(*t)
}

// Meets reports whether a guard applies to a payment.
func (t *Terms) Meets(g Guard) bool {
	for _, e := range exemptions {
		if slices.Contains(e.from, g) && e.covers(t) {
			return false
		}
	}
	return true
}

// IsExemptBy reports whether the exemptions that a tenant has declared for a screening hook cover a payment. A payment is of at most one
// of those kinds, and of none if its customer has ordered it alone.
func (t *Terms) IsExemptBy(declared contract.Exemptions) bool {
	switch {
	case t.Refund != nil || t.IsRefund():
		return declared.Refunds
	case t.IsHoldersOrder():
		return declared.Agreements
	case t.Start != nil:
		return declared.Starts
	}
	return t.BatchID != "" && declared.Batches
}

// IsHoldersOrder reports whether an agreement pays from the account of its holder, who has ordered that by opening it.
func (t *Terms) IsHoldersOrder() bool { return t.Agreed().ID != "" && t.Agreed().Holder == t.Payer.ID }

// IsUnattended reports whether no caller stands by for a payment's result. Such a payment outlasts an outage, and yields to live ones.
func IsUnattended(p *Payment) bool {
	t := &p.Terms
	return t.BatchID != "" || t.ExecuteAt > p.History.AcceptedAt || t.IsRepeat() || t.Start != nil && !t.Start.Awaited
}

// Holder is the customer whom a payee's identifier has led to. A rail reports only the name.
type Holder struct {
	Account string `json:"account,omitempty"`
	Name    string `json:"name,omitempty"`
}
