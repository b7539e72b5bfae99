package ops

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// resultFacts are the variables in which a flow reports the results of a payment's steps.
var resultFacts = []string{
	contract.VarPayerLookup, contract.VarPayeeLookup, contract.VarQuote, contract.VarHold, contract.VarCredit, contract.VarBook,
	contract.VarRelease, contract.VarHookFee, factSteps,
}

// sets reports whether the change has one of the named facts.
func (c *PaymentChange) sets(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return c.Facts[name] != nil })
}

// called removes from stored the instances that a payment has called with its own transaction id. They are steps of that payment, and
// their results count for it.
func (t *transaction) called(c *Changes, stored map[int64]*storedPayment, counted counts, sums batchTallies) {
	for _, key := range slices.Sorted(maps.Keys(stored)) {
		row, change := stored[key], c.Payments[key]
		begins := c.Instances[key] != nil && c.Instances[key].New != nil
		if row.kind != "" && !begins {
			continue
		}
		caller := t.parent(c, key)
		if caller == 0 {
			continue
		}
		id := transferID(row, change)
		if id == "" {
			continue
		}
		for caller != 0 && transferID(t.storedOf(stored, caller), c.Payments[caller]) != id {
			caller = t.parent(c, caller)
		}
		if caller == 0 {
			continue
		}
		delete(stored, key)
		t.unlist(key, row, counted, sums)
		if !change.sets(resultFacts...) {
			continue
		}
		if c.Payments[caller] == nil {
			keepImages(t, c.Partition, []int64{caller})
			stored[caller] = t.storedOf(stored, caller)
			c.Payments[caller] = &PaymentChange{Facts: map[string]json.RawMessage{}}
		}
		owner := c.Payments[caller]
		owner.ChangedAt = max(owner.ChangedAt, change.ChangedAt)
		for _, name := range resultFacts {
			if change.Facts[name] != nil && owner.Facts[name] == nil {
				owner.Facts[name] = change.Facts[name]
			}
		}
	}
}

// parent is the key of the instance that has called another one, or 0.
func (t *transaction) parent(c *Changes, key int64) (parent int64) {
	if change := c.Instances[key]; change != nil && change.New != nil {
		return change.New.ParentKey
	}
	t.each("SELECT parent_key FROM instances WHERE key = ?", []any{key}, func(r row) error { return r.Scan(&parent) })
	return parent
}

// storedOf is the row of a payment, from stored or else from the database. It is nil if the instance has none.
func (t *transaction) storedOf(stored map[int64]*storedPayment, key int64) *storedPayment {
	if p := stored[key]; p != nil {
		return p
	}
	return t.storedPayments([]int64{key})[key]
}

// unlist deletes the row of a transfer that has not ended, if it was written.
func (t *transaction) unlist(key int64, row *storedPayment, counted counts, sums batchTallies) {
	if row.kind != kindTransfer {
		return
	}
	f := readFacts([]byte(row.facts))
	t.exec("DELETE FROM payments WHERE instance_key = ?", key)
	for _, name := range f.names() {
		t.exec("DELETE FROM payment_names WHERE name = ? AND instance_key = ?", indexable(name, 1), key)
	}
	counted[countedAt(row.startedAt, measureStarted)]--
	counted.tenantVolume(&f, row, -1)
	sums.add(&f, row.state, -1)
}
