package reconcile

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// signedLeg is a leg whose amount is negative for a debit.
type signedLeg struct {
	model.Place
	role   model.Role
	amount amount
	// account is set for a leg in the journal.
	account string
}

// move is what a payment changes of one of the tenant's positions.
type move struct {
	Place    string
	Category ops.Category
	Amount   amount
}

// transit says where a payment enters or leaves the tenant, and so which statement has it. Place is empty if it does neither.
type transit struct {
	Place    string `json:",omitempty"`
	Incoming bool   `json:",omitempty"`
	// Left has the places of the other rails whose rows may name the payment, although they are not its own.
	Left []string `json:",omitempty"`
	// Payee is the account that a payout was sent to.
	Payee string `json:",omitempty"`
	// Void is true for a payment that its rail has rejected after it was booked, and for the return that books this. Together they have
	// moved nothing there. Undoes is the key of that payment, and is set for the return. The two payments that move a return
	// cancel each other too, under the key of its wrong booking.
	Void   bool   `json:",omitempty"`
	Undoes string `json:",omitempty"`
	// Returns is the key of the original of any return.
	Returns string `json:",omitempty"`
	// RowDay is the day of the statement from whose row an operator has credited the payment.
	RowDay string `json:",omitempty"`
	// Member is set for a payout that a submission has sealed, and Window if its rail says when its row comes.
	Member membership `json:",omitzero"`
	Window rowWindow  `json:",omitzero"`
	// NeverCame is what later payments have given to the rail's position for this one. If nothing is left, the payment is Void too.
	NeverCame int64 `json:",omitempty"`
}

// signedLegs keeps the recorded roles, so that a later configuration changes no past day.
func signedLegs(source *model.Payment) (legs []signedLeg) {
	for _, line := range source.Statement() {
		l := signedLeg{Place: line.Place, role: line.Role, amount: parseAmount(line.Amount.Value, line.Amount.Currency), account: line.Account}
		if model.GoesBackToSuspense(source.Terms) && line.ID == model.PayeeLeg {
			l.role = model.RoleSuspense
		}
		if line.Side == model.Debit {
			l.amount.Minor = -l.amount.Minor
		}
		legs = append(legs, l)
	}
	return legs
}

// addMoves derives the tenant's moves from the legs, and counts its legs on rails. The transit is that of the last of those. Apart from a
// rail's charge, the moves in the books add up to those at rails and other tenants. The owner of a payment settles with each other tenant.
func (p *payment) addMoves(tenant string, legs []signedLeg, refund bool) (rails int) {
	owed := map[string]map[money.Currency]int64{}
	owe := func(other string, a amount) {
		if owed[other] == nil {
			owed[other] = map[money.Currency]int64{}
		}
		owed[other][a.Currency] += a.Minor
	}
	for _, l := range legs {
		opposite := amount(l.amount.money().Neg())
		switch {
		case l.role == model.RoleCharge: // an account system's charge stays within the books
			if l.OnRail() && l.Tenant == tenant && l.amount.Minor < 0 {
				p.Moves = append(p.Moves, move{ops.PlaceRailPrefix + l.Rail, ops.CategoryCharges, l.amount})
			}
			continue
		case l.Tenant != tenant:
			if tenant == p.Owner {
				owe(l.Tenant, opposite)
			}
			continue
		case l.InJournal():
			p.Moves = append(p.Moves, journalMoves(l, legs)...)
		case l.OnRail():
			rails++
			p.Transit = transit{Place: ops.PlaceRailPrefix + l.Rail, Incoming: opposite.Minor > 0}
			p.Moves = append(p.Moves, move{p.Transit.Place, categoryOf(l.role, opposite, refund), opposite})
		default:
			p.Moves = append(p.Moves, move{ops.PlaceBooks, categoryOf(l.role, l.amount, refund), l.amount})
		}
		if tenant != p.Owner {
			owe(p.Owner, l.amount)
		}
	}
	for _, other := range slices.Sorted(maps.Keys(owed)) {
		for currency, minor := range owed[other] {
			if a := (amount{minor, currency}); minor != 0 {
				p.Moves = append(p.Moves, move{ops.PlaceTenantPrefix + other, categoryOf("", a, refund), a})
			}
		}
	}
	return rails
}

// setTransitBySides gives a payment a transit only if exactly one of its payer and its payee is in the tenant's books.
func (p *payment) setTransitBySides(tenant string, legs []signedLeg) {
	outgoing, incoming := p.Debit.Tenant == tenant && p.Debit.Required, p.Credit.Tenant == tenant && p.Credit.Required
	if incoming == outgoing || slices.ContainsFunc(legs, signedLeg.InJournal) {
		p.Transit = transit{}
	} else {
		p.Transit = transit{Place: cmp.Or(p.Transit.Place, ops.PlaceTenants), Incoming: incoming}
	}
}

// journalMoves returns what a leg in the journal changes. No statement has it. A write-off is no position, but the category of the move
// in the receivables.
func journalMoves(l signedLeg, all []signedLeg) []move {
	opposite := amount(l.amount.money().Neg())
	isWriteOff := func(other signedLeg) bool { return other.role == model.RoleWriteOff }
	switch {
	case isWriteOff(l):
		return nil
	case l.role == model.RoleByHand:
		return []move{{ops.PlaceBooks, ops.CategoryRefunds, l.amount}}
	case l.role == model.RolePosition:
		return []move{{ops.PlaceRailPrefix + model.PositionOf(l.account), ops.CategoryRefunds, opposite}}
	case slices.ContainsFunc(all, isWriteOff):
		return []move{{ops.PlaceReceivables, ops.CategoryWriteOffs, opposite}}
	}
	return []move{{ops.PlaceReceivables, categoryOf("", opposite, false), opposite}}
}

func categoryOf(role model.Role, a amount, refund bool) ops.Category {
	switch {
	case role == model.RoleFee:
		return ops.CategoryFees
	case role == model.RoleSuspense:
		return ops.CategorySuspense
	case refund:
		return ops.CategoryRefunds
	case a.Minor > 0:
		return ops.CategoryIn
	}
	return ops.CategoryOut
}
