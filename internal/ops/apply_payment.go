package ops

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// storedPayment is what the store knows of a payment so far.
type storedPayment struct {
	kind, state, code  string
	facts              string
	failures           int64
	startedAt, endedAt int64
}

// payments brings the rows of payments to what is known now, and gives those that have ended and may change all the same. Variables of an
// instance that is no payment leave no trace.
func (t *transaction) payments(c *Changes) (ended []int64) {
	stored := t.storedPayments(slices.Collect(maps.Keys(c.Payments)))
	t.begun(c, stored)
	counted, sums := counts{}, batchTallies{}
	t.called(c, stored, counted, sums)
	for _, key := range slices.Sorted(maps.Keys(c.Payments)) {
		if before := stored[key]; before != nil && t.writePayment(key, before, c.Payments[key], counted, sums) {
			ended = append(ended, key)
		}
	}
	t.count(c.Partition, counted)
	t.batchSums(c.Partition, sums)
	return ended
}

// storedPayments reads the rows of the instances that have one.
func (t *transaction) storedPayments(keys []int64) map[int64]*storedPayment {
	stored := map[int64]*storedPayment{}
	const columns = "instance_key, kind, state, code, facts, failures, started_at, ended_at"
	t.keyed("SELECT "+columns+" FROM payments WHERE instance_key", keys, func(r row) error {
		var key int64
		var p storedPayment
		err := r.Scan(&key, &p.kind, &p.state, &p.code, &p.facts, &p.failures, &p.startedAt, &p.endedAt)
		stored[key] = &p
		return err
	})
	return stored
}

// begun finds the instances that turn out to be payments now, with what was known of them before.
func (t *transaction) begun(c *Changes, stored map[int64]*storedPayment) {
	var late []int64
	for key, change := range c.Payments {
		// Without a journal, an instance is a payment from the moment when it has an id, and its amount is none that is empty.
		named := change.sets(contract.VarTransactionID, contract.VarAmount, contract.VarBody)
		hasResults := change.sets(resultFacts...) // Those of a called instance count for its caller.
		if stored[key] != nil || !change.opensPayment() && !named && !hasResults {
			continue
		}
		stored[key] = &storedPayment{startedAt: change.ChangedAt}
		if instance := c.Instances[key]; instance != nil && instance.New != nil {
			stored[key].startedAt = instance.New.StartedAt
		}
		late = append(late, key)
	}
	// Most have no history yet. That of an instance that ran for a while before it got its transaction id, or whose first variables
	// were written before it, has the facts up to this change.
	const histories = "SELECT instance_key, coalesce(started_at, 0), " + wholeHistory + " FROM histories"
	t.keyed(histories+" LEFT JOIN instances ON key = instance_key WHERE instance_key", late, func(r row) error {
		var key, startedAt int64
		var events string
		if err := r.Scan(&key, &startedAt, (*historyText)(&events)); err != nil {
			return err
		}
		known, failures := map[string]json.RawMessage{}, int64(0)
		for _, e := range readHistory(events, key) {
			switch {
			case e.Kind == Failed:
				failures++
			case e.Kind == Set && e.ScopeKey == key:
				if fact, matters := Fact(e.Name, e.Value); matters {
					known[e.Name] = fact
				}
			}
		}
		text, err := json.Marshal(known)
		if startedAt == 0 {
			startedAt = stored[key].startedAt
		}
		stored[key] = &storedPayment{startedAt: startedAt, facts: string(text), failures: failures}
		return err
	})
}

const putPayment = `INSERT INTO payments (instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee, payer_fsp, payee_fsp,
	amount, amount_sorted, currency, batch_id, state, reason, code, failures, started_at, changed_at, ended_at, facts,
	created_by, failure_source, failure_state, named_at)
	VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (instance_key) DO UPDATE SET
	created_by = excluded.created_by, failure_source = excluded.failure_source, failure_state = excluded.failure_state,
	named_at = excluded.named_at,
	transaction_id = excluded.transaction_id, client_ref = excluded.client_ref, correlation_id = excluded.correlation_id, tenant = excluded.tenant,
	payee_tenant = excluded.payee_tenant, payer = excluded.payer, payee = excluded.payee, payer_fsp = excluded.payer_fsp, payee_fsp = excluded.payee_fsp,
	amount = excluded.amount, amount_sorted = excluded.amount_sorted, currency = excluded.currency, batch_id = excluded.batch_id, state = excluded.state,
	reason = excluded.reason, code = excluded.code, failures = excluded.failures, changed_at = excluded.changed_at, ended_at = excluded.ended_at, facts = excluded.facts`

// fail keeps the first error.
func (t *transaction) fail(err error) {
	if t.err == nil {
		t.err = err
	}
}

// addNames writes the rows that are new or different since a change.
func (t *transaction) addNames(key int64, old, rows nameRows) {
	const (
		plain  = "INSERT INTO payment_names (name, instance_key) VALUES "
		listed = "INSERT INTO payment_names (name, instance_key, listed_at) VALUES "
		update = " ON CONFLICT (name, instance_key) DO UPDATE SET listed_at = excluded.listed_at"
	)
	var plainArgs, listedArgs []any
	for _, name := range rows.all {
		switch isListed := slices.Contains(rows.listed, name); {
		case !isListed && !slices.Contains(old.all, name):
			plainArgs = append(plainArgs, indexable(name, 1), key)
		case isListed && (old.listedAt != rows.listedAt || !slices.Contains(old.listed, name)):
			listedArgs = append(listedArgs, indexable(name, 1), key, rows.listedAt)
		}
	}
	insertRows(t, plain, "(?, ?)", " ON CONFLICT DO NOTHING", 0, plainArgs)
	insertRows(t, listed, "(?, ?, ?)", update, 2, listedArgs)
}

// insertRows is [transaction.execRow] for several rows, which a file gets in one statement too.
func insertRows(t *transaction, insert, values, conflict string, keyColumns int, args []any) {
	columns := strings.Count(values, "?")
	if t.store.server {
		text := insert + values + conflict
		for row := range slices.Chunk(args, columns) {
			t.execRow(text, keyColumns, row...)
		}
	} else if len(args) > 0 {
		t.exec(insert+values+strings.Repeat(", "+values, len(args)/columns-1)+conflict, args...)
	}
}
