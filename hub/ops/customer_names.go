package ops

import (
	"context"
	"slices"
)

// Each party and account of a payment is among its names, so that a key with limited accounts finds its payments by an index. The
// column named_at is the changed_at for which that holds. An earlier release writes a row without it, and a periodic job then adds the
// names.

// customerName begins the name of a customer that is no name of the payment otherwise, and that a search must not match. No id has a
// control character.
const customerName = "\x1fcustomer "

// lacksCustomerNames is the condition of the index payments_unnamed. PostgreSQL expects few rows for this form, and nearly all for <>.
const lacksCustomerNames = "CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1"

// customers returns what [CallerFilter.Customers] can match.
func (f *facts) customers() []string {
	ids := []string{f.Payer.ID, f.Payee.ID, f.PayerLookup.Account, f.PayeeLookup.Account, f.Account, f.HookFee.Account}
	ids = append(ids, f.Refund.PayerAccount.Account, f.Refund.PayeeAccount.Account)
	if p := f.Payment; p != nil {
		ids = append(ids, customerIDs(p)...)
		for _, l := range p.Terms.Legs {
			ids = append(ids, l.Account, l.Party.ID)
		}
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

// customerNames returns those of a payment's names that stand for its customers.
func (f *facts) customerNames() []string {
	wanted := namesOfCustomers(f.customers())
	return slices.DeleteFunc(f.names(), func(name string) bool { return !slices.Contains(wanted, name) })
}

// namesOfCustomers returns the names that the payments of some customers may have. A key's phone numbers have no plus sign.
func namesOfCustomers(ids []string) (names []string) {
	for _, id := range ids {
		names = append(names, id, "+"+id, customerName+id, customerName+"+"+id)
	}
	return names
}

// completeNames adds the customers of a row that an earlier release has written. A change adds only the names that are new with it.
func completeNames(t *transaction, key int64, before *storedPayment) {
	if before.lacksNames {
		f := readFacts([]byte(before.facts))
		t.addNames(key, f.customerNames())
	}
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
			completeNames(t, key, p)
		}
		t.exec("UPDATE payments SET named_at = changed_at WHERE instance_key"+s.amongKeys(), t.encode(keys))
	})
	return len(keys), err
}
