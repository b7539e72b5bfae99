package ops

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// PaymentRecord is a payment that is read in bulk, and so has no summary.
type PaymentRecord struct{ Transfer }

// References are the names that callers, schemes and providers have for the payment.
func (r *PaymentRecord) References() []string {
	names := []string{r.TransactionID, r.ClientRef, r.CorrelationID, r.Details.QuoteID}
	for _, m := range r.Details.Movements {
		names = append(names, m.Reference)
	}
	names = slices.AppendSeq(names, maps.Values(r.Payment.ProviderReferences()))
	names = append(names, shortReferences(r.Payment)...)
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// PaymentRecords reads payments in bulk.
type PaymentRecords struct{ store *Store }

// NewPaymentRecords returns the payment records of a store.
func NewPaymentRecords(s *Store) PaymentRecords { return PaymentRecords{s} }

var recordList = listing[PaymentRecord]{
	columns: transferList.columns, table: "payments", key: "instance_key", sorts: transferList.sorts, first: "startedAt",
	scan: func(r row, p *PaymentRecord) error {
		_, err := scanTransfer(r, &p.Transfer)
		return err
	},
}

// legTenantName begins the name by which a payment is found for a tenant that has a leg of it, and is neither the payer's nor the payee's.
// No id has a control character.
const legTenantName = "\x1ftenant "

// legTenantNames returns those names of a payment, which may be nil.
func legTenantNames(p *payment.Payment) (names []string) {
	if p == nil {
		return nil
	}
	for _, l := range p.Legs {
		if l.Tenant != p.Terms.Tenant && l.Tenant != p.Terms.PayeeTenant {
			names = append(names, legTenantName+l.Tenant)
		}
	}
	return names
}

// visit reads a tenant's payments that meet a condition, page by page.
func (p PaymentRecords) visit(ctx context.Context, tenant, sort string, c condition, visit func(*PaymentRecord) error) error {
	c.where(`(tenant = ? OR payee_tenant = ?
		OR EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = ? AND n.instance_key = payments.instance_key))`,
		tenant, tenant, legTenantName+tenant)
	return eachPage(ctx, p.store, recordList, c, sort, func(r *PaymentRecord) error {
		if r.Request || r.Imported {
			return nil
		}
		return visit(r)
	})
}

// eachPage visits all rows of a list in ascending order. No query is open during a visit.
func eachPage[T any](ctx context.Context, s *Store, l listing[T], c condition, sort string, visit func(*T) error) error {
	for page := (Page{Limit: mostRows, Sort: sort, Ascending: true}); ; {
		found, err := list(ctx, s, l, condition{text: slices.Clone(c.text), args: slices.Clone(c.args)}, page)
		if err != nil {
			return err
		}
		for i := range found.Items {
			if err := visit(&found.Items[i]); err != nil {
				return err
			}
		}
		if found.Next == "" {
			return nil
		}
		page.After = found.Next
	}
}

// Started visits the payments that started in a period and have a leg at a tenant.
func (p PaymentRecords) Started(ctx context.Context, tenant string, when Period, visit func(*PaymentRecord) error) error {
	var c condition
	c.where("kind = ?", kindTransfer)
	c.within("started_at", when)
	return p.visit(ctx, tenant, "startedAt", c, visit)
}

// OfAmount is Started for the payments of one decimal amount.
func (p PaymentRecords) OfAmount(ctx context.Context, tenant, amount string, when Period, visit func(*PaymentRecord) error) error {
	var c condition
	c.where("kind = ? AND amount_sorted = ?", kindTransfer, sortedAmount(amount))
	c.within("started_at", when)
	return p.visit(ctx, tenant, "startedAt", c, visit)
}

// slowMillis is the duration from which the index payments_slow has a payment.
const slowMillis = 60_000

// Unfinished visits the payments of a tenant that started before a time, and that are not final or have changed since a minute before
// that time. It may visit a payment twice, and visits a few more.
func (p PaymentRecords) Unfinished(ctx context.Context, tenant string, at int64, visit func(*PaymentRecord) error) error {
	var slow, open condition
	slow.where("changed_at > started_at + 60000 AND changed_at >= ? AND started_at < ?", at-slowMillis, at)
	open.where("kind = ? AND started_at < ?", kindTransfer, at)
	open.among("state", []string{string(contract.Received), string(contract.Reserved), string(contract.InDoubt)})
	return errors.Join(
		p.Started(ctx, tenant, Period{at - 2*slowMillis, at}, visit),
		p.visit(ctx, tenant, "changedAt", slow, visit),
		p.visit(ctx, tenant, "startedAt", open, visit),
	)
}

// maxNamesakes is how many payments may share a reference. A name that more have is a party or an amount.
const maxNamesakes = 8

// Named visits the payments of any tenant that can be found by one of up to a few thousand names.
func (p PaymentRecords) Named(ctx context.Context, names []string, visit func(*PaymentRecord) error) error {
	if len(names) == 0 {
		return nil
	}
	var c condition
	c.among("name", names)
	rare := "SELECT name FROM payment_names" + c.sql() + " GROUP BY name HAVING count(*) <= ?"
	query := "SELECT " + recordList.columns + " FROM payments WHERE instance_key IN " +
		"(SELECT instance_key FROM payment_names WHERE name IN (" + rare + "))"
	var found []PaymentRecord
	err := p.store.each(ctx, query, append(c.args, maxNamesakes), func(r row) error {
		found = append(found, PaymentRecord{})
		return recordList.scan(r, &found[len(found)-1])
	})
	for i := range found {
		if err == nil && !found[i].Request && !found[i].Imported {
			err = visit(&found[i])
		}
	}
	return err
}

// History returns the events of a payment's instance.
func (p PaymentRecords) History(ctx context.Context, instance int64) ([]Event, error) {
	return p.store.History(ctx, instance)
}

// OfInstance returns the payment that an instance runs or was called for, or ErrNotFound.
func (p PaymentRecords) OfInstance(ctx context.Context, instance int64) (t Transfer, err error) {
	// A tenant sees the payment that its hook was called for, and need not see the instances in between.
	unlimited := context.WithValue(ctx, tenantsKey{}, nil)
	for instance > 0 {
		err = p.store.one(ctx, "SELECT "+transferList.columns+" FROM payments WHERE instance_key = ?", []any{instance}, func(r row) error {
			return transferList.scan(r, &t)
		})
		if err == nil {
			t.narrow(ctx)
		}
		if !errors.Is(err, ErrNotFound) {
			return t, err
		}
		err = p.store.one(unlimited, "SELECT parent_key FROM instances WHERE key = ?", []any{instance}, func(r row) error {
			return r.Scan(&instance)
		})
		if err != nil {
			return t, err
		}
	}
	return t, ErrNotFound
}
