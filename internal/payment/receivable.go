package payment

import (
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// JournalSystem stands for the account system of a leg that exists only in the day's journal. Its operations call nothing, and always
// succeed. No configured system can have this id.
const JournalSystem = "payhub.journal"

// InJournal reports whether the place is the day's journal.
func (p Place) InJournal() bool { return p.System == JournalSystem }

// JournalLeg returns a leg in a tenant's journal, without an id, a side or an amount. rail is that of a position, and otherwise empty.
func JournalLeg(tenant string, role Role, rail string) Leg {
	account := strings.TrimSuffix(string(role)+"/"+rail, "/")
	return AccountLeg(Place{Tenant: tenant, System: JournalSystem}, role, QualifiedAccount(JournalSystem, account))
}

// PositionOf returns the rail whose position an account of the journal is, or "".
func PositionOf(account string) string {
	rail, isPosition := strings.CutPrefix(account, QualifiedAccount(JournalSystem, string(RolePosition)+"/"))
	if !isPosition {
		return ""
	}
	return rail
}

// IsReceivable reports whether a leg is a debit that no account has paid, so that the tenant is owed its amount.
func (l *Leg) IsReceivable() bool { return l.Role == RoleReceivable && l.Side == Debit }

// IsCustomers reports whether a credit leg is a customer's. The tenant's own accounts, such as those for fees, cannot be its debtors.
func (l *Leg) IsCustomers() bool { return l.Role == RolePayee || l.Role == RoleSplit }

// PartyAccount returns the account of a leg's party. That is the debtor's once a debit has become a receivable.
func (l *Leg) PartyAccount() string {
	if l.IsReceivable() && l.Debtor != "" {
		return l.Debtor
	}
	return l.Account
}

// DebtorLeg returns a leg at the account that owes a receivable.
func (l *Leg) DebtorLeg() Leg {
	role := RolePayer
	if l.IsOwedByFees {
		role = RoleFee
	}
	return AccountLeg(Place{Tenant: l.Tenant, System: l.DivertedFrom}, role, l.Debtor)
}

// Receivables lists the legs of a payment that are owed.
func Receivables(p *Payment) []*Leg {
	return slices.DeleteFunc(p.side(Debit), func(l *Leg) bool { return !l.IsReceivable() })
}

// SettlesForDebtor reports whether a payment is a write-off of a debt, or its recovery from another account than the debtor's.
func SettlesForDebtor(p *Payment) bool {
	if p.Terms.Kind != KindRecovery {
		return false
	}
	debtor := p.Leg(PayeeLeg).Debtor
	return debtor != "" && p.Leg(PayerLeg).Account != debtor
}

// IsWriteOff reports whether a payment closes a receivable at the tenant's own cost.
func IsWriteOff(p *Payment) bool {
	return p.Terms.Kind == KindRecovery && p.Leg(PayerLeg).Role == RoleWriteOff
}

// debitGrace is how long the debit of a late success is tried again before it becomes a receivable. Until then the payment is in doubt.
const debitGrace = 24 * time.Hour

// MayBecomeReceivable reports whether a leg is a debit that the payment cannot do without, and that no attempt can still make.
func MayBecomeReceivable(p *Payment, l *Leg) bool {
	atAccount := l.Side == Debit && !l.OnRail() && !l.InJournal()
	// A suspense account has the money, and a loan owes by its own disbursement.
	canOwe := l.Role != RoleSuspense && !l.Disbursement
	return atAccount && canOwe && p.MustComplete() && p.State(l) == LegIdle && p.mayRepeat(l)
}

// BecomesReceivableAt returns the time from which a rejected debit is given up, in ms since the epoch. What a rail has undone does not
// wait, so that the rail's position is right on its day. Nor does an account that lacks funds, whose customer could withdraw the rest.
func BecomesReceivableAt(p *Payment, rejected *Operation) int64 {
	if p.Terms.ReturnOf != "" || len(p.Returns) > 0 || rejected.Code == contract.CodeInsufficientFunds {
		return 0
	}
	return max(p.History.AcceptedAt, p.History.ChangedAt) + debitGrace.Milliseconds()
}

// YieldsToDebts reports whether an operation takes money from a customer's account at that customer's order. The account's debts are
// collected first. What the hub or an operator takes does not wait, and a flow's start has a check of its own.
func YieldsToDebts(p *Payment, o *Operation) bool {
	t := p.Terms
	debitsPayer := o.Kind == Transfer || o.Kind == Hold && o.Leg == PayerLeg
	isRemedy := t.PassesOn() || t.Kind == KindRecovery || t.Refund != nil && (t.Refund.ToSuspense || len(t.Refund.Followed) > 0)
	return debitsPayer && !isRemedy && t.Start == nil && p.MayVoid(o)
}

// applyReceivables turns debit legs into receivables, as [applySuspense] sends credits to suspense.
func applyReceivables(p *Payment, legs []string) {
	for _, l := range p.side(Debit) {
		if slices.Contains(legs, l.ID) && MayBecomeReceivable(p, l) {
			l.becomeReceivable()
		}
	}
}

func (l *Leg) becomeReceivable() {
	owed := JournalLeg(l.Tenant, RoleReceivable, "")
	l.Debtor, l.DivertedFrom, l.IsOwedByFees = l.Account, l.System, l.Role == RoleFee
	if l.Escrow { // What is left there belongs to other payments.
		l.Debtor = ""
	}
	l.Role, l.Place, l.Account = owed.Role, owed.Place, owed.Account
	l.Route, l.Reverses = "", ""
}

// awaitsCollection reports whether the settlement still collects a receivable from its debtor.
func awaitsCollection(p *Payment) bool {
	hasDebtor := func(l Leg) bool { return l.IsReceivable() && l.Debtor != "" }
	return !p.Remainder.CollectionEnded && slices.ContainsFunc(p.Legs, hasDebtor) && p.allLegs(LegDone)
}

// ReceivableReason is a part of the reason of a COMMITTED payment that has a receivable.
const ReceivableReason = "is owed as a receivable"

func receivableReason(p *Payment) string {
	if owed := Receivables(p); len(owed) > 0 {
		return "leg " + owed[0].ID + " was not debited, and " + ReceivableReason
	}
	return ""
}
