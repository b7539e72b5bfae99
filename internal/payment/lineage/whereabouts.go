package lineage

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Whereabouts says where the money of a payment is now.
type Whereabouts struct {
	// Held are the credits that still have some of it, in this payment and in its corrections. Owed are its receivables.
	Held []Part `json:"held"`
	Owed []Part `json:"owed"`
	// PaidOut is what rails have paid to parties outside the hub, less what they have returned.
	PaidOut []Part `json:"paidOut,omitempty"`
	// Linked are the payments that have drawn on it, or on one of those, and that are not void.
	Linked []Link `json:"linked"`
	// Grant is the named grant under which the flow of the payment StartedBy has started this one.
	Grant     string `json:"grant,omitempty"`
	StartedBy string `json:"startedBy,omitempty"`
}

// Part is what is left of one leg.
type Part struct {
	TransactionID string       `json:"transactionId"`
	Leg           string       `json:"leg"`
	Role          payment.Role `json:"role"`
	Tenant        string       `json:"tenantId"`
	// Account is the holder's or the debtor's. It is empty for a receivable without a debtor.
	Account string       `json:"account,omitempty"`
	Amount  money.Amount `json:"amount"`
	// Rail is set for money that was paid out.
	Rail string `json:"rail,omitempty"`
	// RefundFees is what the account has paid on top of the refunds that it has made of this money. Net is Amount less that.
	RefundFees money.Amount `json:"refundFees,omitzero"`
	Net        money.Amount `json:"net,omitzero"`
}

// Link is a payment that has drawn on another one.
type Link struct {
	TransactionID string                  `json:"transactionId"`
	Original      string                  `json:"originalTransactionId"`
	Kind          payment.InstructionKind `json:"kind"`
	State         contract.State          `json:"state"`
	Tenant        string                  `json:"tenantId"`
	Amount        money.Amount            `json:"amount"`
	// WriteOff is true for a recovery at the tenant's own cost.
	WriteOff bool `json:"writeOff,omitempty"`
	// Grant names the grant that has paid this payment, or the one that it draws on.
	Grant string `json:"grant,omitempty"`
}

// Whereabouts follows the money of the payment through everything that has drawn on it.
func (l *Lineage) Whereabouts() Whereabouts {
	w := Whereabouts{Held: []Part{}, Owed: []Part{}, Linked: []Link{}}
	w.follow(l)
	if terms := l.Payment.Terms; terms.IsGranted() {
		w.Grant, w.StartedBy = terms.Granted().Grant, terms.ParentID()
	}
	return w
}

// AddGranted links a payment that was started under a named grant, also if it has failed, and the corrections that have taken it back.
// Its money is not the parent's, so it adds no part.
func (w *Whereabouts) AddGranted(started *Lineage) {
	terms := started.Payment.Terms
	w.link(started.Payment, terms.ParentID(), terms.Granted().Amount)
	for _, correction := range started.Whereabouts().Linked {
		correction.Grant = terms.Granted().Grant
		w.Linked = append(w.Linked, correction)
	}
}

func (w *Whereabouts) follow(l *Lineage) {
	w.addParts(l)
	w.addPaidOut(l)
	for _, d := range l.Select(Draw.Counts) {
		switch {
		case d.Lineage == nil:
		case d.Kind == Start:
			w.link(d.Lineage.Payment, l.ID(), d.Amount)
		case w.link(d.Lineage.Payment, d.Lineage.Payment.Terms.RefundOf, d.amountMoved()):
			w.follow(d.Lineage)
		}
	}
	for _, booking := range l.Returns {
		if w.link(booking.Payment, l.ID(), booking.Payment.Leg(payment.PayerLeg).Amount) {
			w.follow(booking)
		}
	}
}

// amountMoved returns the amount of a draw's payment. The undoing of a return reserves one leg of its booking, and moves all of it.
func (d Draw) amountMoved() money.Amount {
	p := d.Lineage.Payment
	if p.Terms.Unbooks() {
		return payment.RailLeg(p).Amount
	}
	return p.Terms.Refund.Amount
}

// link lists a payment, and reports whether it is new. A reversal may have drawn on several payments.
func (w *Whereabouts) link(p *payment.Payment, original string, amount money.Amount) bool {
	if slices.ContainsFunc(w.Linked, func(l Link) bool { return l.TransactionID == p.Terms.TransactionID }) {
		return false
	}
	w.Linked = append(w.Linked, Link{
		TransactionID: p.Terms.TransactionID, Original: original, Kind: p.Terms.KindOrDefault(), State: p.Status().State,
		Tenant: p.Terms.Owner(), Amount: amount, WriteOff: payment.IsWriteOff(p), Grant: p.Terms.Granted().Grant,
	})
	return true
}

func (w *Whereabouts) addParts(l *Lineage) {
	for i := range l.Payment.Legs {
		leg := payment.Credited(l.Payment, &l.Payment.Legs[i])
		if !l.stands() || !leg.IsReceivable() && !l.holds(leg) {
			continue
		}
		part := Part{TransactionID: l.ID(), Leg: leg.ID, Role: leg.Role, Tenant: leg.Tenant, Account: leg.Account, Amount: l.Leg(leg.ID).Held}
		switch {
		case !part.Amount.IsPositive():
		case leg.IsReceivable():
			part.Account = leg.Debtor
			w.Owed = append(w.Owed, part)
		case undoesRecovery(l.Payment) && leg.Role != payment.RoleSuspense && !l.refillsHolder: // That account had only paid a debt.
		default:
			if fees := l.refundFees(leg); fees.IsPositive() {
				part.RefundFees, part.Net = fees, money.Amount{Minor: part.Amount.Minor - fees.Minor, Currency: fees.Currency}
			}
			w.Held = append(w.Held, part)
		}
	}
}

// refundFees adds up the fees that the account of a credit has paid for the refunds which it has made.
func (l *Lineage) refundFees(credit *payment.Leg) money.Amount {
	sum := money.Amount{Currency: credit.Amount.Currency}
	for _, d := range l.Select(Draw.Counts) {
		if d.Kind != Refund || d.Lineage == nil || d.Status.State != contract.Committed {
			continue
		}
		refund := d.Lineage.Payment
		if fees := payment.PayersFees(refund); refund.Leg(payment.PayerLeg).Account == credit.Account && fees.Currency == sum.Currency {
			sum.Minor += fees.Minor
		}
	}
	return sum
}

func (w *Whereabouts) addPaidOut(l *Lineage) {
	p := l.Payment
	payout := payment.Returnable(p)
	if !l.stands() || payout == nil || payout.Kind != payment.Payout || p.Terms.PaidOut != "" || p.Terms.Unbooks() {
		return // The last two only book what a rail has done for another payment.
	}
	leg := p.Leg(payout.Leg)
	left := leg.Amount
	for _, r := range l.Shown().Returns {
		if r.State == payment.ReturnBooked && r.Operation == payout.Reference { // The return of a second copy leaves this one paid.
			left.Minor -= r.Amount.Minor
		}
	}
	if left.IsPositive() {
		rail := p.PlaceOf(payout).Rail
		w.PaidOut = append(w.PaidOut, Part{TransactionID: l.ID(), Leg: leg.ID, Role: leg.Role, Tenant: leg.Tenant, Amount: left, Rail: rail})
	}
}

// holds reports whether the money of a leg is this payment's own, and in an account.
func (l *Lineage) holds(leg *payment.Leg) bool {
	return payment.IsHolding(l.Payment, leg) && !(l.wentBack && leg.ID == payment.PayeeLeg)
}

func undoesRecovery(p *payment.Payment) bool {
	return p.Terms.Kind == payment.KindCorrection && p.Leg(payment.PayerLeg).IsReceivable() && !p.Terms.Refund.Owed
}
