package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Source names a payment that another one draws on, so that its journal can be found without the tenants' settings.
type Source struct {
	ID string `json:"transactionId"`
	// Owner is the tenant under which it is kept, and Payee is the tenant that it has paid.
	Owner string `json:"tenantId"`
	Payee string `json:"payeeTenantId"`
}

// SourceOf returns the name of a payment.
func SourceOf(p *Payment) Source {
	return Source{ID: p.Terms.TransactionID, Owner: p.Terms.Owner(), Payee: p.Leg(PayeeLeg).Tenant}
}

// Holding is money that a reversal takes from a later holder than the original's own accounts.
type Holding struct {
	// Of and Leg name the credit that has brought the money there. They are empty for a shortfall, which no account holds.
	Of  Source `json:"of,omitzero"`
	Leg string `json:"leg,omitempty"`
	Place
	Role    Role         `json:"role"`
	Account string       `json:"account"`
	Amount  money.Amount `json:"amount"`
	// Posting is as in [Refund.Postings].
	Posting string `json:"posting,omitempty"`
}

// HoldingOf returns a part of the money of a payment's credit leg.
func HoldingOf(p *Payment, l *Leg, minor int64) Holding {
	amount := money.Amount{Minor: minor, Currency: l.Amount.Currency}
	return Holding{Of: SourceOf(p), Leg: l.ID, Place: l.Place, Role: l.Role, Account: l.Account, Amount: amount}
}

// Shortfall returns a holding that becomes a receivable without a debtor.
func Shortfall(tenant string, amount money.Amount) Holding {
	owed := JournalLeg(tenant, RoleReceivable, "")
	return Holding{Place: owed.Place, Role: owed.Role, Account: owed.Account, Amount: amount}
}

// Draw returns the reservation of a holding, for the reversal with an id.
func (h Holding) Draw(tenant, id string) Refund {
	return Refund{
		TransactionID: id, TransferID: id, Tenant: tenant, Of: h.Of, Leg: h.Leg, Amount: h.Amount, Parts: map[string]int64{h.Leg: h.Amount.Minor},
	}
}

// Draws returns the reservations of a payment, each with its source: the one in its original, and those that a reversal has followed.
func (t Terms) Draws() []Refund {
	if t.Refund == nil {
		return t.Start.draws()
	}
	first := *t.Refund
	if first.Of.ID == "" { // A refund goes from the tenant that was paid to the one that has paid.
		first.Of = Source{ID: t.RefundOf, Owner: t.PayeeTenant, Payee: first.Tenant}
	}
	return append([]Refund{first}, first.Further()...)
}

// Further returns the reservations that a draw needs beside its own: one in each other payment from which it takes a holding.
func (r Refund) Further() (draws []Refund) {
	for _, h := range r.Followed {
		switch i := slices.IndexFunc(draws, func(other Refund) bool { return other.Of == h.Of }); {
		case h.Of.ID == "", h.Of == r.Of:
		case i < 0:
			draw := h.Draw(r.Tenant, r.TransactionID)
			draw.TransferID = r.TransferID
			draws = append(draws, draw)
		default:
			draws[i].Amount.Minor += h.Amount.Minor
			draws[i].Parts[h.Leg] += h.Amount.Minor
		}
	}
	return draws
}

// DrawOn returns a payment's reservation in another one, if it has one.
func (t Terms) DrawOn(id string) (Refund, bool) {
	draws := t.Draws()
	if i := slices.IndexFunc(draws, func(r Refund) bool { return r.Of.ID == id }); i >= 0 {
		return draws[i], true
	}
	return Refund{}, false
}

// ReservedIn returns a payment's reservation in another one as that journal has it, if it has one. Both sides of a scheme's transfer
// may be on this hub, under one id.
func (t Terms) ReservedIn(original *Payment) (Refund, bool) {
	r, drawsHere := t.DrawOn(original.Terms.TransactionID)
	if r.Leg != "" {
		return r, r.Of.Owner == original.Terms.Owner()
	}
	r.Of = Source{}
	return r, drawsHere && r.Tenant == original.Leg(PayeeLeg).Tenant
}

// PassesOn reports whether a payment moves its original's money to another holder, where a reversal can follow it.
func (t Terms) PassesOn() bool { return t.Kind == KindAssignment || t.Kind == KindCorrection }

// Left returns what no draw has taken from a leg: the money that a credit still holds, or that a receivable is still owed.
func Left(l *Leg, draws []Refund) money.Amount {
	left := l.Amount
	for _, r := range draws {
		if l.Side == Credit || r.Leg == l.ID || r.Cancels { // A refund credits the debtor, and so pays nothing of a receivable.
			left.Minor -= r.Parts[l.ID]
		}
	}
	left.Minor = max(left.Minor, 0) // A payee may refund more than it got, because a fee stays with its account.
	return left
}

// IsHolding reports whether a leg has put money into an account from which a correction can take it.
func IsHolding(p *Payment, l *Leg) bool {
	l = Credited(p, l)
	if l.Side != Credit || l.OnRail() || l.InJournal() || l.Role == RoleExchange {
		return false
	}
	return !wentBack(p) || l.ID != PayeeLeg
}

// Credited returns a leg with the account that has its money. The undoing of a return may cancel a debt, so that money has never left
// the debtor's account. Any other leg, and nil, is returned as it is.
func Credited(p *Payment, l *Leg) *Leg {
	cancelsDebt := l != nil && l.Side == Credit && l.Debtor != "" && p.Terms.Unbooks()
	if !cancelsDebt {
		return l
	}
	kept := l.DebtorLeg()
	kept.ID, kept.Side, kept.Amount = l.ID, Credit, l.Amount
	if kept.Role == RolePayer {
		kept.Role = RolePayee
	}
	return &kept
}

// wentBack reports whether a payment has undone an assignment or a correction. Its money then belongs to the payment that this had drawn
// on.
func wentBack(p *Payment) bool {
	r := p.Terms.Refund
	if r == nil || !r.ToSuspense && !r.Undoes {
		return false
	}
	meant := p.Terms.Ordered(PayeeLeg)
	return meant != nil && meant.Account == p.Leg(PayeeLeg).Account
}

// PlanCorrection sets the parts of a draw on the one leg r.Leg: a correction of a credit, or the recovery of a receivable. others are
// the payment's draws that may have moved money, or may still move it.
func PlanCorrection(p *Payment, r Refund, others []Refund) (Refund, *Rejection) {
	if rejection := p.CheckAdjustable(); rejection != nil {
		return r, rejection
	}
	l := findLeg(p.Legs, r.Leg)
	switch state := p.Status().State; {
	case state != contract.Committed:
		return r, refundRejection(contract.CodeNotReversible, "the payment is %s, and only a COMMITTED one can be corrected", state)
	case l == nil:
		return r, refundRejection(contract.CodeInvalidRequest, "the payment has no leg %q", r.Leg)
	case l.ID == PayeeLeg && wentBack(p):
		return r, refundRejection(contract.CodeNotReversible, "the money is back where it was: correct the payment that brought it there")
	case !IsHolding(p, l) && !l.IsReceivable() && !undoesJournalEntry(p, l) && !IsSoldForPayout(p, l):
		return r, refundRejection(contract.CodeNotReversible, "the leg %s is no credit to an account of the tenant", l.ID)
	case r.Amount.Currency != l.Amount.Currency:
		return r, refundRejection(contract.CodeCurrencyMismatch, "the leg is in %s, and not in %s", l.Amount.Currency, r.Amount.Currency)
	}
	if left := Left(l, others); !r.Amount.IsPositive() || r.Amount.Minor > left.Minor {
		return r, refundRejection(contract.CodeLimitExceeded, "the leg %s has only %s left", l.ID, left)
	}
	r.Of, r.Tenant, r.Parts = SourceOf(p), l.Tenant, map[string]int64{l.ID: r.Amount.Minor}
	return r, nil
}

// undoesJournalEntry reports whether a leg is the credit by which a correction or a recovery has put money into the day's journal.
func undoesJournalEntry(p *Payment, l *Leg) bool {
	return l.Side == Credit && l.InJournal() && (p.Terms.Kind == KindCorrection || p.Terms.Kind == KindRecovery)
}

// AccountLeg returns a leg at an account, without an id, a side or an amount.
func AccountLeg(at Place, role Role, account string) Leg {
	return Leg{Role: role, Place: at, Party: contract.Party{Type: "ACCOUNT_ID", ID: account}, Account: account}
}

// CorrectionTerms returns the terms of the payment that makes a planned assignment, correction or recovery. other is the party that
// is credited, or that a recovery debits.
func CorrectionTerms(p *Payment, r Refund, other Leg) Terms {
	drawn := Credited(p, p.Leg(cmp.Or(r.Leg, PayeeLeg)))
	from, to, kind := AccountLeg(drawn.Place, drawn.Role, drawn.Account), other, KindCorrection
	controls := Controls{Origin: OriginOf(p, drawn), Parent: parentOfSequel(p)}
	if r.Leg == "" { // The reservation of an assignment has the form of a refund.
		kind, controls.AssignedReceipt = KindAssignment, ProviderReceiptOf(p)
	}
	if r.Undoes && r.ToSuspense { // A credit with the role suspense would be an item of its own.
		to.Role = RolePayee
	}
	if r.Cancels {
		to = JournalLeg(drawn.Tenant, RoleReceivable, "")
		to.Diversion = p.Leg(PayerLeg).Diversion
	}
	if drawn.OnRail() { // The rail has moved more than the payment has booked, in the same direction.
		controls.Origin = p.PlaceOf(Returnable(p)).Rail
		from = JournalLeg(drawn.Tenant, RolePosition, controls.Origin)
		if drawn.Side == Credit {
			from, to = to, from
		}
	}
	// A recovery keeps the debtor, so that undoing it can name that again. Money that goes back to the debtor is not collected again.
	if drawn.Role == RoleReceivable && (drawn.IsReceivable() || other.Account != drawn.Debtor) {
		from.Diversion = drawn.Diversion
	}
	if drawn.IsReceivable() {
		from, to, kind = other, from, KindRecovery
	}
	if from.Role == RolePayee {
		from.Role = RolePayer
	}
	from.ID, from.Side, from.Amount, from.Reverses = PayerLeg, Debit, r.Amount, r.Postings[r.Leg]
	if r.Owed {
		from.Escrow = drawn.Escrow
		from.becomeReceivable()
		from.Party.ID = from.Account
	}
	to.ID, to.Side, to.Amount = PayeeLeg, Credit, r.Amount
	return Terms{
		TransactionID: r.TransferID, Tenant: r.Tenant, PayeeTenant: r.Tenant, Payer: from.Party, Payee: to.Party, Amount: Wire(r.Amount),
		RefundOf: p.Terms.TransactionID, Refund: &r, Legs: []Leg{from, to}, Controls: controls,
		Instruction: Instruction{Kind: kind, From: p.Terms.From, Description: p.Terms.Description},
	}
}

// CheckCorrected rejects a refund whose parts need more of a leg than its corrections have left.
func CheckCorrected(p *Payment, r Refund, others []Refund) *Rejection {
	return checkCorrected(p, r, others, r.Amount)
}

// checkCorrected rejects a refund that needs money which corrections have taken from a leg.
func checkCorrected(p *Payment, r Refund, others []Refund, paid money.Amount) *Rejection {
	whole := p.refundParts(Refund{Amount: paid, Fees: r.Fees, ByRail: r.ByRail}, nil, paid)
	earlier := sumOf(WithoutCorrections(others))
	for _, fee := range p.side(Credit) {
		if fee.Bearer == PayeeBears { // The payee no longer refunds the part of its fee that has gone back.
			whole[PayeeLeg] -= earlier.Parts[fee.ID]
		}
	}
	for _, l := range p.side(Credit) {
		isCorrected := slices.ContainsFunc(others, func(other Refund) bool { return other.Corrects(l.ID) })
		if !isCorrected || r.Parts[l.ID] == 0 {
			continue
		}
		most := *l
		if l.Role != RoleSuspense {
			most.Amount.Minor = max(l.Amount.Minor, whole[l.ID])
		}
		switch left := Left(&most, others); {
		case r.Parts[l.ID] <= left.Minor:
		case l.Role == RoleSuspense:
			return refundRejection(contract.CodeLimitExceeded, "the payment has only %s left in suspense", left)
		default:
			return refundRejection(contract.CodeLimitExceeded, "other payments have moved the money of the leg %s, which has %s left", l.ID, left)
		}
	}
	return nil
}

// Corrects reports whether a draw takes from a credit outside the payment's proportions. A reversal may take from several that way.
func (r Refund) Corrects(leg string) bool { return r.Leg == leg || r.Leg != "" && r.Parts[leg] > 0 }

// WithoutCorrections returns the refunds and reversals among some draws.
func WithoutCorrections(draws []Refund) []Refund {
	return slices.DeleteFunc(slices.Clone(draws), func(r Refund) bool { return r.Leg != "" })
}
