package reconcile

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// minQuotedName is the length from which a word of a description may name a payment. A shorter one may be a year or a reason code.
const minQuotedName = 6

// mentions returns everything in a row that may name a payment.
func (l line) mentions() []string {
	words := wordWithDigit.FindAllString(l.Text, -1)
	words = slices.DeleteFunc(words, func(word string) bool { return len(word) < minQuotedName })
	names := slices.Concat(l.Names(), words)
	if l.Linked != "" {
		names = append(names, l.Linked)
	}
	return withCanonical(names)
}

// namedPayment is a payment with those of its names that a row has.
type namedPayment struct {
	payment
	source *model.Payment
	names  []string
}

// namedOriginal returns the id of the payment that the row of a return names, unless the return is booked on that. Two equal payouts give
// the same journal whichever has the return, so only this reference shows that the wrong customer has the money.
func (r *run) namedOriginal(ctx context.Context, key string, l line) (id string, err error) {
	mentions := l.mentions()
	var booking namedPayment
	var candidates []namedPayment
	err = r.lookUp(ctx, append(slices.Clip(mentions), key), func(t *ops.PaymentRecord, p payment) {
		own := namesOf(t, p.Key)
		names := slices.DeleteFunc(slices.Clone(mentions), func(name string) bool {
			prefix, _ := splitReference(name)
			return prefix != p.Key && !slices.Contains(own, name)
		})
		if p.Key == key {
			booking = namedPayment{p, t.Payment, names}
		} else if p.Adjustable && len(names) > 0 {
			candidates = append(candidates, namedPayment{p, t.Payment, names})
		}
	})
	if err != nil || !booking.Adjustable {
		return "", err
	}
	var holderNames []string
	var others []namedPayment
	for _, c := range candidates {
		if !c.mayBeUndoneBy(&booking.payment) {
			continue
		}
		holds, err := r.holdsReturn(ctx, c.source, booking.source.Terms)
		if err != nil {
			return "", err
		}
		if holds {
			holderNames = append(holderNames, c.names...)
		} else {
			others = append(others, c)
		}
	}
	// Several payments may share a name, such as a caller's reference. The row must name the other one better than the return's holder.
	for _, c := range others {
		if isSubset(holderNames, c.names) && !isSubset(c.names, holderNames) {
			return c.ID, nil
		}
	}
	return "", nil
}

func isSubset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}

// mayBeUndoneBy reports whether a payment has moved money that a return could have moved back.
func (p *payment) mayBeUndoneBy(back *payment) bool {
	isOpposite := p.Transit.Place == back.Transit.Place && p.Transit.Incoming != back.Transit.Incoming
	return isOpposite && p.State == contract.Committed && p.Transit.Returns == ""
}

// holdsReturn reports whether a return is booked on a payment now. Its row stays with its first booking when operators move it.
func (r *run) holdsReturn(ctx context.Context, p *model.Payment, booking model.Terms) (bool, error) {
	id := p.Terms.TransactionID
	later, err := r.payments.AllNamed(ctx, id)
	if err != nil {
		return false, err
	}
	later = slices.DeleteFunc(later, func(o *model.Payment) bool { return o.Terms.ReturnOf != id })
	slices.SortStableFunc(later, func(a, b *model.Payment) int { return cmp.Compare(a.History.AcceptedAt, b.History.AcceptedAt) })
	holds := booking.ReturnOf == id
	for _, entry := range model.WithReturnPayments(p, later).Returns {
		switch {
		case !entry.HasIDOf(booking):
		case entry.MovedTo != "":
			holds = false
		case entry.State == model.ReturnBooked:
			return true, nil
		}
	}
	return holds, nil
}

// reportWrongOriginal reports a return that agrees with its row, but is booked on another payment than the row names.
func (r *rules) reportWrongOriginal(g *group, p *payment, s *rowSet, v *verdict) {
	i := slices.IndexFunc(s.paid, func(l line) bool { return l.NamedOriginal != "" })
	if i < 0 || v.inFlight {
		return
	}
	named := s.paid[i].NamedOriginal
	detail := "the row returns the payment " + named + ", but the return is booked on another one: move it with payhub payment return --relink"
	f := r.statementFinding(g, p, s, ops.BreakDifferentAccount, detail)
	f.subject += " returns " + named
	// The rail's position is right, so no booking fits.
	f.Item.Bookings, f.Item.NamedOriginal = []contract.BookingKind{}, named
	v.findings = append(v.findings, f)
}
