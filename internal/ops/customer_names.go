package ops

import (
	"slices"
	"strings"
)

// Each party and account of a payment is among its names, with the payment's start in listed_at. A list of a customer's payments walks
// the index of those.

// customerName begins the name of a customer that is no name of the payment otherwise, and that a search must not match. No id has a
// control character.
const customerName = "\x1fcustomer "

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
	return rows
}

// walkOfCustomers has a range of the payments within a period for each of some names.
func walkOfCustomers(names []string, started Period) walk {
	w := walkOf("started_at", names, "name")
	for i := range w.ranges {
		w.ranges[i].index = "(SELECT name, instance_key, listed_at AS started_at FROM payment_names WHERE listed_at IS NOT NULL)"
		w.ranges[i].within("started_at", started)
	}
	return w
}

// namesOfCustomers returns the names that the payments of some customers may have. A key's phone numbers have no plus sign.
func namesOfCustomers(ids []string) (names []string) {
	for _, id := range ids {
		names = append(names, id, "+"+id, customerName+id, customerName+"+"+id)
	}
	return names
}
