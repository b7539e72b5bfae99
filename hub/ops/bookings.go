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

// List returns a tenant's bookings, oldest first.
func (b Bookings) List(ctx context.Context, tenant string) ([]Booking, error) {
	all, err := allJSON[Booking](ctx, b.store, "SELECT record FROM bookings WHERE tenant = ? ORDER BY booked_at, break_id", tenant)
	ended := map[string]int64{}
	for _, booking := range all {
		if booking.Kind == contract.BookEndRule {
			ended[booking.Break] = booking.At
		}
	}
	all = slices.DeleteFunc(all, func(booking Booking) bool { return booking.Kind == contract.BookEndRule })
	for i := range all {
		all[i].RuleEndedAt = ended[all[i].Break]
	}
	return all, err
}

// Unread returns the time of the last booking of each day that was not reconciled since.
func (b Bookings) Unread(ctx context.Context, tenant string) (map[string]int64, error) {
	return b.store.countBy(ctx, `SELECT b.day, max(booked_at) FROM bookings AS b
		LEFT JOIN day_figures AS f ON f.tenant = b.tenant AND f.day = b.day
		WHERE b.tenant = ? AND ends_rule = 0 AND booked_at >= coalesce(read_at, 0) GROUP BY b.day`, tenant)
}

// putBooking stores a booking that is done. The first one of a break stands.
func putBooking(t *transaction, action contract.OperatorAction, target contract.ActionTarget, at int64) {
	b := Booking{Booking: *target.Booking, Break: target.Break, ActionID: action.ID, By: action.By, At: at}
	endsRule := 0
	if b.Kind == contract.BookEndRule {
		endsRule = 1
	}
	t.exec("INSERT INTO bookings (break_id, ends_rule, tenant, day, booked_at, record) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
		indexable(b.Break, 2), endsRule, target.Tenant, b.Day, at, t.encode(b))
}
