package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// storedLineage is a lineage with the rows of the payments that have followed from the first, by their ids.
type storedLineage struct {
	*lineage.Lineage
	rows map[string]Transfer
}

// loadLineage reads the rows of all tenants, because another tenant's refund takes money too.
func (s *Store) loadLineage(ctx context.Context, p *payment.Payment) (storedLineage, error) {
	return s.loadLineageWithin(ctx, p, Period{})
}

// loadLineageWithin leaves out the later payments that have started outside a period.
func (s *Store) loadLineageWithin(ctx context.Context, p *payment.Payment, started Period) (storedLineage, error) {
	source := lineageSource{ctx: forAllTenants(ctx), store: s, started: started, rows: map[string]Transfer{}}
	l, err := lineage.Load(p, source)
	return storedLineage{l, source.rows}, err
}

func forAllTenants(ctx context.Context) context.Context {
	return context.WithValue(ctx, tenantsKey{}, nil)
}

// visibleRow returns the row of a payment as the context's tenants see it, if they do.
func (l storedLineage) visibleRow(ctx context.Context, of *lineage.Lineage) (Transfer, bool) {
	t := l.rows[of.ID()]
	t.narrow(ctx)
	return t, slices.ContainsFunc(t.Payment.Legs, func(leg payment.Leg) bool { return inScope(ctx, leg.Tenant) })
}

// lineageSource implements [lineage.Source] for one call of Load.
type lineageSource struct {
	ctx     context.Context
	store   *Store
	started Period
	rows    map[string]Transfer
}

// Read implements [lineage.Source].
func (s lineageSource) Read(p *payment.Payment) (_ *payment.Payment, draws []lineage.Record, err error) {
	named, err := s.named(p.Terms.TransactionID)
	var returns []*payment.Payment
	for _, t := range named {
		if r, drawsHere := t.Payment.Terms.ReservedIn(p); drawsHere {
			r.Waived = !slices.Contains(p.Remainder.Draws, r.TransactionID) // The journal has freed it.
			draws, s.rows[t.TransactionID] = append(draws, lineage.Record{Reservation: r, Payment: t.Payment}), t
		}
		if t.Payment.Terms.ReturnOf == p.Terms.TransactionID {
			returns = append(returns, t.Payment)
		}
	}
	if payment.Returnable(p) != nil {
		p = payment.WithReturnPayments(p, returns)
	}
	return p, draws, err
}

// Booking implements [lineage.Source].
func (s lineageSource) Booking(payout *payment.Payment, id string) (*payment.Payment, error) {
	named, err := s.named(id)
	for _, t := range named {
		if t.TransactionID == id && t.Payment.Terms.Owner() == payout.Terms.Owner() {
			s.rows[id] = t
			return t.Payment, err
		}
	}
	return nil, err
}

// named lists the payments that are found by a name and can be part of a lineage, oldest first.
func (s lineageSource) named(name string) (all []Transfer, err error) {
	var c condition
	c.where("instance_key IN (SELECT instance_key FROM payment_names WHERE name = ?)", name)
	c.within("started_at", s.started)
	err = eachPage(s.ctx, s.store, transferList, c, "startedAt", func(t *Transfer) error {
		if t.Payment.CheckAdjustable() == nil && len(t.Payment.Legs) > 0 {
			all = append(all, *t)
		}
		return nil
	})
	return all, err
}
