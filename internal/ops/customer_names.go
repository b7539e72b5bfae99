package ops

import (
	"context"
	"slices"
	"strings"
)

// Each party and account of a payment is among its names, with the payment's start in listed_at. A list of a customer's payments walks
// the index of those. The column named_at is the changed_at for which that holds. An earlier release writes a row without it, and a
// periodic job then completes the names.

// customerName begins the name of a customer that is no name of the payment otherwise, and that a search must not match. No id has a
// control character.
const customerName = "\x1fcustomer "

// lacksCustomerNames is the condition of the index payments_unnamed. PostgreSQL expects few rows for this form, and nearly all for <>.
const lacksCustomerNames = "CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1"

// unnamedPayments reads that index.
const unnamedPayments = "SELECT instance_key FROM payments WHERE " + lacksCustomerNames + " ORDER BY started_at"

// customers returns what [CallerFilter.Customers] can match.
func (f *facts) customers() []string {
	ids := []string{f.Payer.ID, f.Payee.ID, f.PayerLookup.Account, f.PayeeLookup.Account, f.Account, f.HookFee.Account}
	ids = append(ids, f.Refund.PayerAccount.Account, f.Refund.PayeeAccount.Account)
	if p := f.Payment; p != nil {
		ids = append(ids, customerIDs(p)...)
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// withCustomers adds the customers that a payment's other names lack. Most payments have none.
func (f *facts) withCustomers(names []string) []string {
	for _, id := range f.customers() {
		if !slices.Contains(names, id) && !slices.Contains(names, customerName+id) {
			names = append(names, customerName+id)
		}
	}
	return names
}

// nameRows are a payment's rows in payment_names.
type nameRows struct {
	all []string
	// listed are those among all that have listedAt.
	listed   []string
	listedAt int64
}

// nameRows returns the rows that a payment with a start should have.
func (f *facts) nameRows(startedAt int64) nameRows {
	rows, customers := nameRows{all: f.names(), listedAt: startedAt}, f.customers()
	for _, name := range rows.all {
		if name == collectionName || slices.Contains(customers, strings.TrimPrefix(name, customerName)) {
			rows.listed = append(rows.listed, name)
		}
	}
	return rows
}

// nameRows returns the rows that a stored payment with some facts is known to have.
func (p *storedPayment) nameRows(f *facts) (rows nameRows) {
	if p.kind != "" {
		rows = f.nameRows(p.startedAt)
	}
	if p.lacksNames {
		rows.listed = nil
	}
	return rows
}

// walkOfCustomers has a range of the payments within a period for each of some names. It lacks the rows that [lacksCustomerNames] selects.
func walkOfCustomers(names []string, started Period) walk {
	w := walkOf("started_at", names, "name")
	for i := range w.ranges {
		w.ranges[i].index = "(SELECT name, instance_key, listed_at AS started_at FROM payment_names WHERE listed_at IS NOT NULL)"
		w.ranges[i].within("started_at", started)
	}
	return w
}

// unnamedRange has the rows that [walkOfCustomers] lacks. It is a subquery, or PostgreSQL would seek them among all of a customer's.
func unnamedRange(started Period) indexRange {
	r := indexRange{index: "(SELECT instance_key, started_at FROM payments WHERE " + lacksCustomerNames + ")"}
	r.within("started_at", started)
	return r
}

// namesOfCustomers returns the names that the payments of some customers may have. A key's phone numbers have no plus sign.
func namesOfCustomers(ids []string) (names []string) {
	for _, id := range ids {
		names = append(names, id, "+"+id, customerName+id, customerName+"+"+id)
	}
	return names
}

// backfillNames completes the names of some rows, the newest first, and counts those rows.
func backfillNames(ctx context.Context, s *Store) (int, error) {
	var keys []int64
	err := s.updateAside(ctx, func(t *transaction) {
		const newest = "SELECT instance_key FROM payments WHERE " + lacksCustomerNames + " ORDER BY started_at DESC"
		if keys = readKeys(t, newest+limitClause(retentionStep)+s.skipLocked()); len(keys) == 0 {
			return
		}
		for key, p := range t.storedPayments(keys) {
			f := readFacts([]byte(p.facts))
			t.addNames(key, p.nameRows(&f), f.nameRows(p.startedAt))
		}
		t.exec("UPDATE payments SET named_at = changed_at WHERE instance_key"+s.amongKeys(), t.encode(keys))
	})
	return len(keys), err
}
