package payment

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Refund is the part of a payment that one refund returns.
type Refund struct {
	// TransactionID is the id that the refund's caller knows. TransferID is that of the payment which moves the money.
	TransactionID string `json:"transactionId"`
	TransferID    string `json:"transferId"`
	// Tenant is the one that was paid.
	Tenant string `json:"tenantId"`
	// Amount counts against the amount of the original's terms. Fees is true if the original's fee legs are returned too, in full.
	Amount money.Amount `json:"amount,omitzero"`
	Fees   bool         `json:"fees,omitempty"`
	// ToSuspense is true for the refund of an assignment. Its money goes back to the remainder of the payment that it was assigned from.
	ToSuspense bool `json:"toSuspense,omitempty"`
	// Waived is true once an approver has accepted that its place may still pay it. It then counts as void while it is ABORTED.
	Waived bool `json:"waived,omitempty"`
	// Parts are the minor units by which each leg of the original is reversed, by the leg's id.
	Parts map[string]int64 `json:"parts,omitempty"`

	// Leg is set for a draw on that one leg: a correction, a recovery, or a reversal that has followed its money. Of is then its payment.
	Leg string `json:"leg,omitempty"`
	Of  Source `json:"of,omitzero"`
	// ByFlow is true for a payment that the original's flow has started. A reversal disregards it, and charges the credited account.
	ByFlow bool `json:"byFlow,omitempty"`
	// Undoes is true for a correction that puts the money of an assignment or a correction back where that took it from.
	Undoes bool `json:"undoes,omitempty"`
	// Owed is true for a correction that does not debit the account, which has spent the money. The account owes it as a receivable.
	Owed bool `json:"owed,omitempty"`
	// Cancels is true for an undo that also ends the debts among its Parts, and credits no account for them.
	Cancels bool `json:"cancels,omitempty"`
	// Due is true for a correction that gives a payer the fee of a rejected payout. It cannot fail.
	Due bool `json:"due,omitempty"`
	// ByRail is true for a rail's reversal, which also returns its share of the payee's fees. Followed is what a draw takes from
	// later holders.
	ByRail   bool      `json:"byRail,omitempty"`
	Followed []Holding `json:"followed,omitempty"`
	// FollowedParts are the minor units of each leg's share that Parts lacks, because corrections had moved them.
	FollowedParts map[string]int64 `json:"followedParts,omitempty"`
	// Postings are the references of the credits that it takes back by reversing them, by the leg's id.
	Postings map[string]string `json:"postings,omitempty"`
}

// BlockedByExcess begins the reason why a refund waits that was ABORTED, made room for another one, and was then paid out by its rail.
const BlockedByExcess = "the rail rejected this refund and executed it later"

// ExcessReason is [BlockedByExcess] with the payments that the operator has to compare.
func ExcessReason(original string, others []string) string {
	reason := BlockedByExcess + ", after other payments had taken its money. Undo those that were mistakes, and then decide retry" +
		". It refunds the payment " + original
	if len(others) == 0 {
		return reason
	}
	return reason + ", on which these have drawn too: " + listOfIDs(others)
}

// AwaitsExcessDecision reports whether a late refund is blocked for an [ExcessReason].
func AwaitsExcessDecision(p *Payment) bool { return strings.HasPrefix(p.Blocked, BlockedByExcess) }

// IsLateRefund reports whether a refund that was ABORTED has paid its payee, and has yet to debit its payer.
func IsLateRefund(p *Payment) bool {
	return p.Terms.Refund != nil && p.History.Reopened > 0 && p.MustComplete() && !p.covered()
}

// Exceeds reports whether some refunds together return more than the payment's amount, or return its fees twice.
func Exceeds(p *Payment, refunds []Refund) bool {
	refundable := RefundableAmount(p, false)
	paid, err := money.Parse(refundable.Value, refundable.Currency)
	withFees := 0
	for _, r := range refunds {
		if r.Fees {
			withFees++
		}
	}
	return err != nil || sumOf(refunds).Amount.Minor > paid.Minor || withFees > 1
}

func refundRejection(code contract.Code, format string, args ...any) *Rejection {
	return &Rejection{Code: code, Reason: fmt.Sprintf(format, args...)}
}

// Refundable returns why no refund of the payment is possible; nil if one is.
func Refundable(p *Payment) *Rejection {
	if state := p.Status().State; state != contract.Committed {
		return refundRejection(contract.CodeNotReversible, "the payment is %s, and only a COMMITTED payment can be refunded", state)
	}
	if payee := p.Leg(PayeeLeg); payee.OnRail() {
		return refundRejection(contract.CodeNotReversible,
			"the payment is a payout, and the hub cannot take money back from the rail %s: refund it where it was paid out", payee.Rail)
	}
	if p.Terms.IsGranted() {
		return refundRejection(contract.CodeNotReversible, "the grant %s has paid it: an operator can correct it", p.Terms.Granted().Grant)
	}
	if p.Leg(PayerLeg).Disbursement {
		return refundRejection(contract.CodeNotReversible, "the payment has disbursed a loan: make a repayment instead")
	}
	if p.Terms.ReturnOf != "" && !p.Terms.RefundReturned && p.Leg(PayeeLeg).Role != RoleSuspense {
		return refundRejection(contract.CodeNotReversible, "the payment is a return: make a new payout instead")
	}
	// Money in suspense can be assigned, whatever has put it there.
	if p.Terms.Kind == KindCorrection && p.Leg(PayeeLeg).Role != RoleSuspense || p.Terms.Kind == KindRecovery {
		return refundRejection(contract.CodeNotReversible, "the payment is a %s: an operator can undo it by a correction", p.Terms.Kind)
	}
	if r := p.Terms.Refund; r != nil && r.ToSuspense {
		return refundRejection(contract.CodeNotReversible, "the money is back in suspense: assign or refund the payment that brought it there")
	}
	isFurtherDebit := func(l *Leg) bool { return l.ID != PayerLeg && l.ID != boughtLeg }
	if slices.ContainsFunc(p.side(Debit), isFurtherDebit) && !UndoesExchange(p.Terms) {
		return refundRejection(contract.CodeNotReversible, "the payment is a refund from several accounts: make a new payment instead")
	}
	return nil
}

// RefundableAmount is the amount of a full refund: what the payment has in suspense, or else what was paid.
func RefundableAmount(p *Payment, withFees bool) contract.Amount {
	reversesOthers := withFees && len(p.Legs) > 2
	if held, ok := inSuspense(p); ok && !reversesOthers {
		return Wire(held)
	}
	return p.Terms.Amount
}

// inSuspense returns the payee's money, and reports whether it is in suspense in the currency of the party that has paid it.
func inSuspense(p *Payment) (money.Amount, bool) {
	payee := p.Leg(PayeeLeg)
	if payee == nil || payee.Role != RoleSuspense {
		return money.Amount{}, false
	}
	return payee.Amount, payee.Amount.Currency == p.Leg(PayerLeg).Amount.Currency || UndoesExchange(p.Terms)
}

// PlanRefund sets the parts of a refund. others are the payment's refunds that may have moved money, or may still move it.
//
// The payer gets the amount. Splits return their share of it, an exchange is undone at its own rate, and the payee returns the rest.
// Rounding applies to the sum of all refunds, so refunds that add up to the payment reverse each leg exactly. A fee stays with its
// account unless r.Fees is set. A refund or an assignment never takes more from suspense than the payment has there.
func PlanRefund(p *Payment, r Refund, others []Refund) (Refund, *Rejection) {
	if rejection := Refundable(p); rejection != nil {
		return r, rejection
	}
	paid, err := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency)
	if err != nil {
		return r, refundRejection(contract.CodeInvalidRequest, "the amount that was paid: %v", err)
	}
	r.ToSuspense = p.Terms.Kind == KindAssignment
	held, suspended := inSuspense(p)
	// Under the first rules, a payment in suspense may have paid fees and splits. One refund can reverse those too.
	reversesOthers := len(p.Legs) > 2 && (r.Fees || r.Amount.Minor > held.Minor)
	if suspended && !reversesOthers {
		paid = held
	}
	before := sumOf(WithoutCorrections(others))
	switch {
	case r.Amount.Currency != paid.Currency:
		return r, refundRejection(contract.CodeCurrencyMismatch, "%s was paid, and the refund is %s", paid.Currency, r.Amount.Currency)
	case r.Amount.Minor > paid.Minor:
		return r, refundRejection(contract.CodeLimitExceeded, "the refund exceeds the amount paid")
	case r.Amount.Minor > paid.Minor-before.Amount.Minor:
		left := money.Amount{Minor: max(0, paid.Minor-before.Amount.Minor), Currency: paid.Currency}
		if suspended {
			left.Minor = min(left.Minor, Left(p.Leg(PayeeLeg), others).Minor)
			return r, refundRejection(contract.CodeLimitExceeded, "the payment has only %s left in suspense", left)
		}
		return r, refundRejection(contract.CodeLimitExceeded,
			"with the payment's other refunds, the total would exceed the amount paid; %s is left to refund", left)
	case r.Fees && before.Fees:
		return r, refundRejection(contract.CodeLimitExceeded, "another refund has returned the payment's fees")
	}
	if suspended && !reversesOthers {
		r.Parts = map[string]int64{PayerLeg: r.Amount.Minor, PayeeLeg: r.Amount.Minor}
		return r, checkCorrected(p, r, others, paid)
	}
	r.Parts = p.refundParts(r, WithoutCorrections(others), paid)
	if held.IsPositive() && (r.Parts[PayeeLeg] > held.Minor || before.Amount.Minor > 0) {
		return r, refundRejection(contract.CodeLimitExceeded, "the refund may exceed the %s that the payment has put in suspense", held)
	}
	essential := []string{PayeeLeg}
	if sold, bought, exchanged := exchangeOf(p); exchanged {
		essential = append(essential, sold.ID, bought.ID)
	}
	for _, id := range essential {
		part, needed := r.Parts[id]
		if needed && part <= 0 {
			return r, refundRejection(contract.CodeInvalidRequest,
				"%s is too small to reverse the payment's fees, splits and exchange: refund a larger amount", r.Amount)
		}
	}
	return r, checkCorrected(p, r, others, paid)
}

// PlanReversal sets the parts of a reversal of the amount reported as if no correction had moved its money. beyond is the part that
// exceeds what refunds and earlier reversals have left, or that cannot be divided among the legs.
func PlanReversal(p *Payment, r Refund, others []Refund, reported money.Amount) (planned Refund, beyond money.Amount) {
	refunds := WithoutCorrections(others)
	planned, rejection := PlanRefund(p, r, refunds)
	if rejection != nil {
		refundable := RefundableAmount(p, false)
		left, _ := money.Parse(refundable.Value, refundable.Currency) // PlanRefund rejects the zero value.
		left.Minor -= sumOf(refunds).Amount.Minor
		part := r
		part.Amount, part.Fees = money.Amount{Minor: min(left.Minor, r.Amount.Minor), Currency: left.Currency}, false
		if planned, rejection = PlanRefund(p, part, refunds); rejection != nil || !part.Amount.IsPositive() {
			planned.Parts = map[string]int64{}
		}
		planned.Amount = reported
	}
	beyond = money.Amount{Minor: reported.Minor - planned.Parts[PayerLeg], Currency: reported.Currency}
	planned.Parts[PayerLeg] = reported.Minor
	return planned, beyond
}

// ExpectedReversal sets the parts of a reversal that cannot be planned yet, as if it followed some earlier draws and nothing stood against
// it. A payment in suspense has only one part.
func ExpectedReversal(p *Payment, r Refund, earlier []Refund) Refund {
	r.Parts = map[string]int64{PayerLeg: r.Amount.Minor, PayeeLeg: r.Amount.Minor}
	paid, err := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency)
	if _, suspended := inSuspense(p); err == nil && !suspended && paid.Currency == r.Amount.Currency {
		r.Parts = p.refundParts(r, WithoutCorrections(earlier), paid)
	}
	return r
}

func sumOf(refunds []Refund) Refund {
	sum := Refund{Parts: map[string]int64{}}
	for _, r := range refunds {
		sum.Amount.Minor += r.Amount.Minor
		sum.Fees = sum.Fees || r.Fees
		for id, part := range r.Parts {
			sum.Parts[id] += part
		}
		for id, part := range r.FollowedParts {
			sum.Parts[id] += part
		}
	}
	return sum
}

func (p *Payment) refundParts(r Refund, earlier []Refund, paid money.Amount) map[string]int64 {
	before := sumOf(earlier)
	reversed := sumOf(slices.DeleteFunc(slices.Clone(earlier), func(other Refund) bool { return !other.ByRail })).Amount.Minor
	parts := map[string]int64{PayerLeg: r.Amount.Minor}
	// open is what the legs that have no part yet must return in each currency.
	open := map[money.Currency]int64{paid.Currency: r.Amount.Minor}
	sold, bought, exchanged := exchangeOf(p)
	for _, l := range p.side(Credit) {
		// A leg that went to suspense has lost its role, so the role cannot tell the kinds apart.
		keptFee := l.Bearer != "" && !r.Fees
		feeLeft := l.Amount.Minor - before.Parts[l.ID]
		switch {
		case l.Bearer == PayeeBears && r.ByRail && keptFee:
			share := scale(l.Amount.Minor, reversed+r.Amount.Minor, paid.Minor) - scale(l.Amount.Minor, reversed, paid.Minor)
			parts[l.ID] = min(share, feeLeft)
			open[l.Amount.Currency] -= parts[l.ID]
		case l.ID == PayeeLeg, exchanged && l == sold, keptFee:
		case l.Bearer == PayerBears:
			parts[l.ID] = l.Amount.Minor
			parts[PayerLeg] += l.Amount.Minor
		case l.Bearer == PayeeBears:
			parts[l.ID] = feeLeft
			open[l.Amount.Currency] -= feeLeft
		default:
			share := scale(l.Amount.Minor, before.Amount.Minor+r.Amount.Minor, paid.Minor) - before.Parts[l.ID]
			if share > 0 {
				parts[l.ID] = share
				open[l.Amount.Currency] -= share
			}
		}
	}
	if exchanged {
		parts[sold.ID] = open[paid.Currency]
		parts[bought.ID] = scale(bought.Amount.Minor, before.Parts[sold.ID]+parts[sold.ID], sold.Amount.Minor) - before.Parts[bought.ID]
		open[bought.Amount.Currency] += parts[bought.ID]
	}
	parts[PayeeLeg] = open[p.Leg(PayeeLeg).Amount.Currency]
	return parts
}

// scale returns amount × numerator / denominator, rounded half up. It returns 0 if that is no int64.
func scale(amount, numerator, denominator int64) int64 {
	n := new(big.Int).Mul(big.NewInt(amount), big.NewInt(numerator))
	n.Add(n, big.NewInt(denominator/2)).Div(n, big.NewInt(denominator))
	if !n.IsInt64() {
		return 0
	}
	return n.Int64()
}

// RefundTerms returns the terms of the payment that makes a planned refund. Its legs use the accounts that the original has recorded,
// because an alias such as a phone number may belong to another customer by now. A payer on a rail gets a payout.
func RefundTerms(p *Payment, r Refund) Terms {
	payer, payee := p.Leg(PayerLeg), p.Leg(PayeeLeg)
	t := Terms{
		TransactionID: r.TransferID, CorrelationID: r.TransactionID, RefundOf: p.Terms.TransactionID, Refund: &r,
		Tenant: payee.Tenant, Payer: p.Terms.Payee, Payee: p.Terms.Payer, PayeeRail: payer.Rail, Amount: Wire(r.Amount),
	}
	t.Parent = parentOfSequel(p)
	if payee.ReplacesPayee() {
		t.Payer = payee.Party
	}
	if !payer.OnRail() {
		t.PayeeTenant = payer.Tenant
	}
	if r.ToSuspense {
		t.Origin = p.Terms.Origin
	}
	// Hooks and fees expect the amount in the currency of the payer's leg.
	if _, bought, exchanged := exchangeOf(p); exchanged && payee.Amount.Currency != r.Amount.Currency {
		t.Amount = Wire(money.Amount{Minor: r.Parts[bought.ID], Currency: payee.Amount.Currency})
	}
	from, to := payee.reversed(PayerLeg, r), payer.reversed(PayeeLeg, r)
	from.Role, to.Role, to.Returns = RolePayer, RolePayee, p.receipt()
	if payee.Role == RoleSuspense || payee.Role == RoleFee {
		from.Role = payee.Role
	}
	if payer.Role == RoleSuspense && !r.ToSuspense { // No earlier payment gets this money back, so it is an item of its own.
		to.Role = RoleSuspense
	}
	t.Legs = []Leg{from, to}
	for _, l := range p.Legs {
		if l.ID != PayerLeg && l.ID != PayeeLeg && r.Parts[l.ID] > 0 {
			t.Legs = append(t.Legs, l.reversed(shareDebit(p, l.ID), r))
		}
	}
	return withHolders(t, r.Followed)
}

// withHolders adds a debit for each later holder from which a refund or a reversal takes money.
func withHolders(t Terms, holdings []Holding) Terms {
	for i, h := range holdings {
		l := AccountLeg(h.Place, h.Role, h.Account)
		l.ID, l.Side, l.Amount, l.Reverses = "holder"+strconv.Itoa(i), Debit, h.Amount, h.Posting
		if l.Role == RolePayee {
			l.Role = RolePayer
		}
		t.Legs = append(t.Legs, l)
	}
	if first := mainDebit(t.Legs, len(holdings)); first > 0 {
		t.Legs[0] = t.Legs[first]
		t.Legs[0].ID, t.Payer = PayerLeg, t.Legs[0].Party
		t.Legs = slices.Delete(t.Legs, first, first+1)
	}
	return t
}

// mainDebit returns the index of the leg that is to be the payer's, or -1. If the first payee has none of the money left, that is one of
// the last legs, which are those of some holders. Without holders, it is a split or a fee.
func mainDebit(legs []Leg, holders int) int {
	if legs[0].Amount.IsPositive() {
		return 0
	}
	if holders == 0 {
		return slices.IndexFunc(legs, func(l Leg) bool { return l.Side == Debit && l.Role != RoleExchange && l.Amount.IsPositive() })
	}
	first := len(legs) - holders
	return first + max(slices.IndexFunc(legs[first:], func(l Leg) bool { return l.Role != RoleFee && l.Role != RoleSplit }), 0)
}

func (l Leg) reversed(id string, r Refund) Leg {
	side := Debit
	if l.Side == Debit {
		side = Credit
	}
	amount := money.Amount{Minor: r.Parts[l.ID], Currency: l.Amount.Currency}
	if l.Debtor != "" { // The receivable stands, and its collection takes the money from there.
		debtor := l.DebtorLeg()
		l.Role, l.Place, l.Account = debtor.Role, debtor.Place, debtor.Account
	}
	return Leg{
		ID: id, Side: side, Role: l.Role, Amount: amount, Place: l.Place, Party: l.Party, Account: l.Account, Name: l.Name,
		AccountKind: AccountKind{Reverses: r.Postings[l.ID]},
	}
}

// DependsOnOthers reports whether a payment that waits may lose its reason: a row by its batch or an earlier attempt, a repeat by an
// earlier attempt or a cancellation, and a refund over a rail by that rail's reversal of the original.
func DependsOnOthers(t Terms) bool {
	refundsOverRail := t.Refund != nil && t.PayeeRail != "" && t.ReturnOf == ""
	return t.BatchID != "" || refundsOverRail || t.IsRepeat()
}
