package lineage

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

var green = payment.Place{Tenant: "green"}

func usd(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }

// world has the payments of one deposit or payout, the first one first. Each has committed at once, unless a test changes that.
type world []*payment.Payment

func committed(terms payment.Terms) *payment.Payment {
	p := &payment.Payment{Terms: terms, Legs: slices.Clone(terms.Legs)}
	for _, l := range p.Legs {
		o := &payment.Operation{Reference: terms.TransactionID + ":" + l.ID, Kind: payment.Post, Leg: l.ID, State: payment.Done}
		p.Operations = append(p.Operations, o)
		switch {
		case l.OnRail():
			o.Kind = map[payment.Side]payment.Kind{payment.Debit: payment.Collect, payment.Credit: payment.Payout}[l.Side]
		case l.Side == payment.Debit:
			o.Kind = payment.Hold
			p.Operations = append(p.Operations, &payment.Operation{Kind: payment.Book, Leg: l.ID, Target: o.Reference, State: payment.Done})
		}
	}
	return p
}

func account(name string) payment.Leg {
	switch name {
	case "position":
		return payment.JournalLeg("green", payment.RolePosition, "acme")
	case "acme":
		return payment.Leg{Place: payment.Place{Tenant: "green", Rail: name}, Party: contract.Party{ID: "254"}}
	case "suspense", "split", "fee":
		return payment.AccountLeg(green, payment.Role(name), name)
	}
	return payment.AccountLeg(green, payment.RolePayee, name)
}

func legOf(id string, side payment.Side, name string, minor int64) payment.Leg {
	l := account(name)
	l.ID, l.Side, l.Amount = id, side, usd(minor)
	return l
}

// pay returns a payment of 100 cents. The further credits are taken from the payee's.
func pay(from, to string, further ...payment.Leg) world {
	legs := []payment.Leg{legOf(payment.PayerLeg, payment.Debit, from, 100), legOf(payment.PayeeLeg, payment.Credit, to, 100)}
	for _, l := range further {
		legs[1].Amount.Minor -= l.Amount.Minor
	}
	return world{committed(payment.Terms{
		TransactionID: "0", Tenant: "green", Amount: payment.Wire(usd(100)), PayerRail: legs[0].Rail, PayeeRail: legs[1].Rail,
		Legs: append(legs, further...),
	})}
}

func (w world) Read(p *payment.Payment) (_ *payment.Payment, draws []Record, _ error) {
	var returns []*payment.Payment
	for _, other := range w {
		if !mayDrawOn(&other.Terms, p.Terms.TransactionID) {
			continue
		}
		if r, drawsHere := other.Terms.ReservedIn(p); drawsHere {
			draws = append(draws, Record{Reservation: r, Payment: other})
		}
		if other.Terms.ReturnOf == p.Terms.TransactionID {
			returns = append(returns, other)
		}
	}
	return payment.WithReturnPayments(p, returns), draws, nil
}

// mayDrawOn stands for the index of a store.
func mayDrawOn(t *payment.Terms, id string) bool {
	return t.RefundOf == id || t.ReturnOf == id || t.Start != nil || t.Refund != nil && len(t.Refund.Followed) > 0
}

func (w world) Booking(_ *payment.Payment, id string) (*payment.Payment, error) {
	i, err := strconv.Atoi(id)
	return w[i], err
}

func (w world) at(i int) *Lineage {
	l, _ := Load(w[i], w) // A world has every record.
	return l
}

func (w world) nextID() string { return strconv.Itoa(len(w)) }

func (w world) with(terms payment.Terms) world {
	if err := terms.Validate(); err != nil {
		panic(err)
	}
	return append(slices.Clip(w), committed(terms))
}

// draw makes a request of the ith payment. Like the other steps, it returns nil if that is rejected.
func (w world) draw(i int, r Request, other payment.Leg) world {
	r.ID, r.TransferID, r.To = w.nextID(), w.nextID(), other.Account
	if r.Kind == Refund {
		r.ID = "request " + r.ID
	}
	planned, rejection := w.at(i).Plan(r, Policy{})
	switch {
	case rejection != nil:
		return nil
	case r.Kind == Refund:
		return w.with(payment.RefundTerms(w[i], planned))
	case r.Kind == Start:
		legs := []payment.Leg{
			legOf(payment.PayerLeg, payment.Debit, "ann", r.Amount.Minor), legOf(payment.PayeeLeg, payment.Credit, "shop", r.Amount.Minor),
		}
		return w.with(payment.Terms{TransactionID: r.ID, Legs: legs, Controls: payment.Controls{Start: &payment.Start{Draw: planned}}})
	}
	return w.with(payment.CorrectionTerms(w[i], planned, other))
}

func (w world) correct(i int, to string, minor int64) world {
	return w.draw(i, Request{Kind: Correction, Leg: payment.PayeeLeg, Amount: usd(minor)}, account(to))
}

func (w world) refund(h Holder, minor int64) world {
	return w.draw(0, refundFrom(h, minor), payment.Leg{})
}

func refundFrom(h Holder, minor int64) Request {
	r := Request{Kind: Refund, Amount: usd(minor)}
	if h.ID() != "0" {
		r.Holder, r.Leg = h.ID(), h.Credit.ID
	}
	return r
}

func (w world) supplement(to string, minor int64) world {
	return w.draw(0, Request{Kind: Supplement, Amount: usd(minor), Moved: w.at(0).Moved()}, account(to))
}

func (w world) report(minor int64) payment.Return {
	return payment.Return{ID: "R" + w.nextID(), Operation: payment.Returnable(w[0]).Reference, Amount: usd(minor), By: "eve", Confirmed: true}
}

// giveBack books a return that an operator has recorded.
func (w world) giveBack(minor int64) world {
	l, r := w.at(0), w.report(minor)
	if payment.JudgeReturn(l.Supplemented(l.Payment), r).State != "" {
		return nil
	}
	if w[0].Terms.PayeeRail != "" {
		return w.with(payment.ReturnedPayoutTerms(w[0], r, w.nextID()))
	}
	planned, booking, err := l.PlanReversal(ReversalRequest{ID: w.nextID(), Report: r}, Policy{})
	if booking.State != "" || err != nil {
		return nil
	}
	return w.with(payment.ReversedCollectionTerms(w[0], r, planned))
}

func (w world) unbook(i int) world {
	draw, problem := w.at(i).PlanUndo(w.nextID(), w.at(0).Payment)
	if problem != "" {
		return nil
	}
	return w.with(payment.UnbookingTerms(w[i], draw, payment.Relink{Booking: strconv.Itoa(i), Alone: true}))
}

// books adds up all legs by account, and knows nothing of draws. A debt counts against its debtor.
func (w world) books() map[string]int64 {
	sums := map[string]int64{}
	for _, p := range w {
		for _, l := range p.Legs {
			name := cmp.Or(l.Debtor, l.Account)
			if l.Side == payment.Debit {
				l.Amount = l.Amount.Neg()
			}
			sums[name] += l.Amount.Minor
		}
	}
	return sums
}
