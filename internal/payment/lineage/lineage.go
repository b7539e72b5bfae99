// Package lineage computes what is left of a payment's money, and who holds it. A lineage is a payment, its returns, and the payments
// that have drawn on it, recursively. Every view, offer, preview and reservation gets these facts here:
//
//	l, err := lineage.Load(p, source)
//	free := l.Leg(payment.PayeeLeg).Free
//	reservation, rejection := l.Plan(request, policy)
//
// The package is pure. A [Source] fetches records and does no arithmetic. The operations store lags, so only a lineage that was read
// from the engine may lead to a reservation.
package lineage

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Lineage is a payment with everything that has followed from its money. It does not change after [Load].
type Lineage struct {
	Payment *payment.Payment
	// Draws are in the order of their reservations, and include the void ones.
	Draws []Draw
	// Returns are the payments that have credited what a rail gave back of a payout. The reversal of a deposit is a draw instead.
	Returns []*Lineage
	status  contract.Status
	// wentBack is true if the payment has undone a draw, so that its money belongs to an earlier payment again.
	wentBack bool
	// refillsHolder is true if the payment has undone a recovery that took a holder's money.
	refillsHolder bool
}

func alone(p *payment.Payment) *Lineage { return &Lineage{Payment: p, status: p.Status()} }

// Source fetches the records of a lineage.
type Source interface {
	// Read returns a payment with its late returns, and its reservations from the oldest on.
	Read(p *payment.Payment) (latest *payment.Payment, draws []Record, err error)
	// Booking returns the payment with an id that books a return of a payout. It is nil if no record has it any more.
	Booking(payout *payment.Payment, id string) (*payment.Payment, error)
}

// Load reads the lineage of a payment with legs.
func Load(p *payment.Payment, source Source) (*Lineage, error) {
	return loader{source: source, loaded: map[string]*Lineage{}}.load(p)
}

// Unread returns a lineage whose draws are all [Unknown]. Each counts in full, so a request that fits here needs no further read.
func Unread(p *payment.Payment, reservations []payment.Refund) *Lineage {
	l := alone(p)
	for _, r := range reservations {
		l.Draws = append(l.Draws, drawOf(p, Record{Reservation: r}))
	}
	return l
}

type loader struct {
	source Source
	// loaded is by id, because one reversal may have drawn on several payments of a lineage.
	loaded map[string]*Lineage
}

func (x loader) load(p *payment.Payment) (*Lineage, error) {
	if l, isLoaded := x.loaded[p.Terms.TransactionID]; isLoaded {
		return l, nil
	}
	p, records, err := x.source.Read(p)
	if err != nil {
		return nil, err
	}
	l := alone(p)
	x.loaded[l.ID()] = l
	for _, record := range records {
		draw := drawOf(p, record)
		// The payee of a started payment holds none of this money, and may be another tenant's customer.
		if draw.Counts() && draw.Lineage != nil && draw.Kind != Start {
			if draw.Lineage, err = x.load(draw.Lineage.Payment); err != nil {
				return nil, err
			}
			draw.Lineage.wentBack = draw.Kind == Undo && wentBack(draw.Lineage.Payment, p)
			draw.Lineage.refillsHolder = p.Terms.Kind == payment.KindRecovery && len(p.Terms.Refund.Followed) > 0
		}
		l.Draws = append(l.Draws, draw)
	}
	for i, draw := range l.Draws {
		l.Draws[i].takenBeside = l.takenBeside(draw)
	}
	return l, x.loadReturns(l)
}

func (x loader) loadReturns(l *Lineage) error {
	if l.Payment.Terms.PayeeRail == "" {
		return nil
	}
	for _, id := range payment.EverBooked(l.Payment) {
		if err := x.loadBooking(l, id); err != nil {
			return err
		}
	}
	return nil
}

// loadBooking adds a booking of a payout's return, after the earlier ones of that return. A payout does not name the booking of a
// return that has moved away and back, but each move names the booking before it.
func (x loader) loadBooking(l *Lineage, id string) error {
	if id == "" || l.Return(id) != nil {
		return nil
	}
	booking, err := x.source.Booking(l.Payment, id)
	if booking == nil || err != nil {
		return err
	}
	if err := x.loadBooking(l, booking.Terms.Relink.Booking); err != nil {
		return err
	}
	if booking.Terms.ReturnOf != l.ID() {
		return nil
	}
	returned, err := x.load(booking)
	if err == nil {
		l.Returns = append(l.Returns, returned)
	}
	return err
}

// ID returns the transaction id of the payment.
func (l *Lineage) ID() string { return l.Payment.Terms.TransactionID }

// Walk lists the lineage, and each one that is reached from it through draws of some kinds. Void draws lead nowhere.
func (l *Lineage) Walk(through ...Kind) []*Lineage {
	all := []*Lineage{l}
	for i := 0; i < len(all); i++ {
		for _, next := range all[i].Next(through...) {
			if !slices.Contains(all, next) {
				all = append(all, next)
			}
		}
	}
	return all
}

// Next lists the lineages of the draws of some kinds that have started, and are not void.
func (l *Lineage) Next(kinds ...Kind) []*Lineage {
	var next []*Lineage
	for _, d := range l.Draws {
		if d.Counts() && d.Lineage != nil && slices.Contains(kinds, d.Kind) {
			next = append(next, d.Lineage)
		}
	}
	return next
}

// Moves lists the lineage, and the assignments, corrections and supplements that have moved its money within the tenant.
func (l *Lineage) Moves() []*Lineage {
	moves := l.Walk(Assignment, Correction, Undo, Supplement)
	for _, unbooking := range l.unreversed() {
		moves = append(moves, unbooking.Moves()[1:]...)
	}
	return moves
}

// unreversed lists the payments that have undone a reversal of a deposit, and so hold that money now.
func (l *Lineage) unreversed() (all []*Lineage) {
	for _, reversal := range l.Next(Reversal) {
		if reversal.Payment.Terms.RefundOf == l.ID() {
			all = append(all, reversal.Next(Unbooking)...)
		}
	}
	return all
}

// Return returns the lineage of the payment that books a return of a payout; nil if there is none.
func (l *Lineage) Return(bookingID string) *Lineage {
	for _, booking := range l.Returns {
		if booking.ID() == bookingID {
			return booking
		}
	}
	return nil
}

// Select lists the draws that satisfy a condition. The caller must not change the list.
func (l *Lineage) Select(matches func(Draw) bool) []Draw {
	isOther := func(d Draw) bool { return !matches(d) }
	if !slices.ContainsFunc(l.Draws, isOther) {
		return slices.Clip(l.Draws)
	}
	return slices.DeleteFunc(slices.Clone(l.Draws), isOther)
}

// Without returns the lineage as it would be without one of the payment's own draws.
func (l *Lineage) Without(id string) *Lineage {
	return l.with(func(d Draw) bool { return d.TransactionID != id })
}

func (l *Lineage) with(keeps func(Draw) bool) *Lineage {
	narrowed := *l
	narrowed.Draws = l.Select(keeps)
	return &narrowed
}
