package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Booking is an approved booking of a break.
type Booking struct {
	contract.Booking
	Break    string `json:"breakId"`
	ActionID string `json:"actionId"`
	By       string `json:"by"`
	At       int64  `json:"at"`
	// RuleEndedAt is when an operator has ended its rule.
	RuleEndedAt int64 `json:"ruleEndedAt,omitempty"`
	// ReversedAt is when it was reversed.
	ReversedAt int64 `json:"reversedAt,omitempty"`
}

// Category returns where the journal has the booking, or "" if a payment accounts for the row.
func (b *Booking) Category() Category {
	switch b.Kind {
	case contract.BookCharge:
		return CategoryCharges
	case contract.BookTransfer:
		return CategoryTransfers
	case contract.BookWriteOff:
		return CategoryWriteOffs
	}
	return ""
}

// Bookings reads the bookings, which derive from operators' actions.
type Bookings struct{ store *Store }

// NewBookings returns the bookings of a store.
func NewBookings(s *Store) Bookings { return Bookings{s} }

// List returns a tenant's bookings that are not reversed, oldest first.
func (b Bookings) List(ctx context.Context, tenant string) ([]Booking, error) {
	all, err := b.History(ctx, tenant)
	return slices.DeleteFunc(all, func(booking Booking) bool { return booking.ReversedAt != 0 }), err
}

// History is List with the reversed bookings.
func (b Bookings) History(ctx context.Context, tenant string) (all []Booking, err error) {
	steps, err := allJSON[Booking](ctx, b.store, "SELECT record FROM bookings WHERE tenant = ? ORDER BY booked_at, break_id", tenant)
	ended, reversed := map[string]int64{}, map[string]int64{}
	for _, step := range steps {
		switch step.Kind {
		case contract.BookEndRule:
			ended[step.Break] = step.At
		case contract.BookReversal:
			reversed[step.Break] = step.At
		default:
			all = append(all, step)
		}
	}
	for i := range all {
		all[i].RuleEndedAt, all[i].ReversedAt = ended[all[i].Break], reversed[all[i].Break]
	}
	return all, err
}

// Unread returns the time of the last booking or reversal of each day that was not reconciled since.
func (b Bookings) Unread(ctx context.Context, tenant string) (map[string]int64, error) {
	return b.store.countBy(ctx, `SELECT coalesce(f.day, b.day), max(booked_at) FROM bookings AS b
		LEFT JOIN day_figures AS f ON f.tenant = b.tenant AND f.day BETWEEN b.day AND b.last_day
		WHERE b.tenant = ? AND step <> 'end-rule' AND booked_at >= coalesce(read_at, 0) GROUP BY 1`, tenant)
}

// putBooking stores a booking that is done, its reversal or the end of its rule. The first one of each stands for a break.
func putBooking(t *transaction, action contract.OperatorAction, target contract.ActionTarget, at int64) {
	b := Booking{Booking: *target.Booking, Break: target.Break, ActionID: action.ID, By: action.By, At: at}
	step, lastDay := "booking", b.Day
	if b.Kind == contract.BookEndRule || b.Kind == contract.BookReversal {
		step = string(b.Kind)
	}
	if b.Kind == contract.BookReversal && b.Rule != nil { // the rule may have booked rows of every later day
		lastDay = "9999-12-31"
	}
	t.exec(`INSERT INTO bookings (break_id, step, tenant, day, last_day, booked_at, record) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO NOTHING`, indexable(b.Break, 2), step, target.Tenant, b.Day, lastDay, at, t.encode(b))
}
