package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/bits"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// BatchProcess is the process id of the instances that batches of payments are.
const BatchProcess = "batch"

// BatchState is where a batch stands.
type BatchState string

// The states of a batch.
const (
	BatchRunning   BatchState = "IN_PROGRESS"
	BatchDone      BatchState = "COMPLETED" // every payment has ended
	BatchCancelled BatchState = "CANCELLED" // what was not started then is not paid
)

var batchStates = []BatchState{BatchRunning, BatchDone, BatchCancelled}

// Batch is a file of payments. Times are ms since the epoch, 0 means not yet.
type Batch struct {
	InstanceKey int64
	Tenant      string
	State       BatchState
	Order       contract.BatchOrder
	EndedAt     int64
	// Sums are of the payments that were started, by institution of the payee, state and currency.
	Sums []BatchSum
}

// BatchSum is what payments to one institution come to, in one state and currency.
type BatchSum struct {
	PayeeFSP string
	contract.BatchSum
}

// BatchChange is what is new about a batch.
type BatchChange struct {
	// Variables are those of the root that make a batch, JSON by name.
	Variables map[string]json.RawMessage
	// State is how the instance ended; empty when it did not.
	State     BatchState
	ChangedAt int64
	Moments   []BatchMoment
}

// IsBatchVariable tells whether a root variable of BatchProcess is part of its record.
func IsBatchVariable(name string) bool {
	return name == contract.VarBatch || name == contract.VarTenant
}

// batches brings the rows of batches to what is known now. The variables of one may come one after the other: until all are there its row has
// no id, and is not listed.
func (t *transaction) batches(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Batches)) {
		t.oneBatch(key, c.Batches[key])
	}
}

func (t *transaction) oneBatch(key int64, change *BatchChange) {
	if held := change.Variables[varHeldBatch]; held != nil {
		noteHeldBatch(t, key, held)
		noteBatchEvents(t, key, change, held)
		return
	}
	if rejected := change.Variables[varRejectedBatch]; rejected != nil {
		noteBatchEvents(t, key, change, rejected)
		return
	}
	known, text, state := map[string]json.RawMessage{}, "", string(BatchRunning)
	t.each("SELECT record, state FROM batches WHERE instance_key = ?", []any{key}, func(r row) error { return r.Scan(&text, &state) })
	if text != "" {
		if err := json.Unmarshal([]byte(text), &known); err != nil {
			t.fail(err)
			return
		}
	}
	maps.Copy(known, change.Variables)
	whole, err := json.Marshal(known)
	if err != nil {
		t.fail(err)
		return
	}
	var record contract.BatchStart
	if json.Unmarshal(whole, &record) != nil {
		record = contract.BatchStart{} // another shape than the contract's: not ours
	}
	noteBatchEvents(t, key, change, whole)
	endedAt := int64(0)
	if change.State != "" {
		state, endedAt = string(change.State), change.ChangedAt
	}
	t.exec(`INSERT INTO batches (instance_key, id, correlation_id, tenant, institution, state, started_at, ended_at, record, created_by)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT (instance_key) DO UPDATE SET id = excluded.id, correlation_id = excluded.correlation_id, tenant = excluded.tenant,
		created_by = excluded.created_by,
		institution = excluded.institution, state = excluded.state, started_at = excluded.started_at, ended_at = excluded.ended_at, record = excluded.record`,
		key, indexable(record.Batch.ID, 3), record.Batch.CorrelationID, record.Tenant, record.Batch.Institution, state,
		record.Batch.TakenAt, endedAt, string(whole), record.Batch.CreatedBy)
}

// batchGroup is what payments of a batch are added up by.
type batchGroup struct{ id, payeeFSP, currency, state string }

// batchTally is a number of payments and their amounts in minor units, in two parts so that no sum is ever too large for a column.
type batchTally struct{ payments, billions, rest int64 }

const billion = 1_000_000_000

// batchTallies are changes of sums.
type batchTallies map[batchGroup]batchTally

// note moves a payment from the sums that it was in to those where it belongs now. Only payments that a batch started count, not
// those that a caller has put a batch's id on.
func (b batchTallies) note(before *storedPayment, kind string, f *facts, state string) {
	if before.kind == kindTransfer {
		old := readFacts([]byte(before.facts))
		b.add(&old, before.state, -1)
	}
	if kind == kindTransfer {
		b.add(f, state, 1)
	}
}

func (b batchTallies) add(f *facts, state string, sign int64) {
	amount, err := money.Parse(f.Amount.Value, f.Amount.Currency)
	if f.Labels.BatchRow <= 0 || f.Labels.BatchID == "" || err != nil {
		return
	}
	group := batchGroup{f.Labels.BatchID, f.payeeFSP(), f.Amount.Currency, state}
	so := b[group]
	b[group] = batchTally{so.payments + sign, so.billions + sign*(amount.Minor/billion), so.rest + sign*(amount.Minor%billion)}
}

// batchSums writes changes of sums. Each partition has rows of its own: payments of one batch are in all of them.
func (t *transaction) batchSums(partition int32, changes batchTallies) {
	for _, group := range slices.SortedFunc(maps.Keys(changes), func(a, b batchGroup) int {
		return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.payeeFSP, b.payeeFSP), cmp.Compare(a.currency, b.currency), cmp.Compare(a.state, b.state))
	}) {
		if by := changes[group]; by != (batchTally{}) {
			t.exec(`INSERT INTO batch_sums (batch_id, partition, payee_fsp, currency, state, payments, billions, rest) VALUES (?, ?, ?, ?, ?, ?, ?, ?)
				ON CONFLICT (batch_id, partition, payee_fsp, currency, state) DO UPDATE SET
				payments = batch_sums.payments + excluded.payments, billions = batch_sums.billions + excluded.billions, rest = batch_sums.rest + excluded.rest`,
				indexable(group.id, 3), partition, indexable(group.payeeFSP, 3), indexable(group.currency, 4), group.state, by.payments, by.billions, by.rest)
			if by.payments < 0 { // a state that payments only went through leaves no row
				t.exec("DELETE FROM batch_sums WHERE batch_id = ? AND partition = ? AND payee_fsp = ? AND currency = ? AND state = ? AND payments = 0",
					group.id, partition, group.payeeFSP, group.currency, group.state)
			}
		}
	}
}

// BatchFilter says which batches are wanted; empty fields want all.
type BatchFilter struct {
	ID, CorrelationID string
	Tenant            string // who pays
	Institution       string // the registering one
	State             string
	Started           Period
}

var batchList = listing[Batch]{
	columns: "instance_key, state, ended_at, record", table: "batches", key: "instance_key",
	sorts: map[string]order{"startedAt": {column: "started_at"}}, first: "startedAt",
	scan: func(r row, b *Batch) error {
		var record string
		if err := r.Scan(&b.InstanceKey, &b.State, &b.EndedAt, &record); err != nil {
			return err
		}
		var start contract.BatchStart
		err := json.Unmarshal([]byte(record), &start)
		b.Tenant, b.Order = start.Tenant, start.Batch
		return err
	},
}

// Batches is the part of a store that knows batches of payments.
type Batches struct{ store *Store }

// NewBatches gives the batches of a store.
func NewBatches(s *Store) Batches { return Batches{s} }

// List lists batches, newest first. They are sorted by startedAt.
func (b Batches) List(ctx context.Context, f BatchFilter, p Page) (List[Batch], error) {
	if f.State != "" && !slices.Contains(batchStates, BatchState(f.State)) {
		return List[Batch]{}, fmt.Errorf("%w: a batch's state is one of %v, not %q", ErrFilter, batchStates, f.State)
	}
	var c condition
	c.where("id <> ''")
	c.equal("id", f.ID)
	c.equal("correlation_id", f.CorrelationID)
	c.equal("tenant", f.Tenant)
	c.equal("institution", f.Institution)
	c.equal("state", f.State)
	c.within("started_at", f.Started)
	found, err := list(ctx, b.store, batchList, c, p)
	if err != nil || len(found.Items) == 0 {
		return found, err
	}
	return found, b.sums(ctx, found.Items)
}

// sums reads what the payments of batches come to.
func (b Batches) sums(ctx context.Context, batches []Batch) error {
	place, ids := map[string]*Batch{}, make([]string, len(batches))
	for i := range batches {
		ids[i] = batches[i].Order.ID
		place[ids[i]] = &batches[i]
	}
	totals := map[batchGroup]batchTally{}
	var c condition
	c.among("batch_id", ids)
	err := b.store.each(ctx, "SELECT batch_id, payee_fsp, currency, state, payments, billions, rest FROM batch_sums"+c.sql(), c.args, func(r row) error {
		var g batchGroup
		var by batchTally
		err := r.Scan(&g.id, &g.payeeFSP, &g.currency, &g.state, &by.payments, &by.billions, &by.rest)
		so := totals[g]
		totals[g] = batchTally{so.payments + by.payments, so.billions + by.billions, so.rest + by.rest}
		return err
	})
	if err != nil {
		return err
	}
	for k, total := range totals {
		if total.payments == 0 {
			continue
		}
		minor, ok := total.minor()
		if !ok {
			return fmt.Errorf("%w: the total of batch %s overflows", ErrTooMuch, k.id)
		}
		batch := place[k.id]
		batch.Sums = append(batch.Sums, BatchSum{k.payeeFSP, contract.BatchSum{
			State: contract.State(k.state), Payments: int(total.payments), Amount: money.Amount{Minor: minor, Currency: money.Currency(k.currency)},
		}})
	}
	for i := range batches {
		slices.SortFunc(batches[i].Sums, func(a, b BatchSum) int {
			return cmp.Or(cmp.Compare(a.PayeeFSP, b.PayeeFSP), cmp.Compare(a.State, b.State), cmp.Compare(a.Amount.Currency, b.Amount.Currency))
		})
	}
	return nil
}

// minor puts the two parts of an amount together.
func (t batchTally) minor() (int64, bool) {
	if t.billions < 0 || t.rest < 0 {
		return 0, false
	}
	high, low := bits.Mul64(uint64(t.billions), billion)
	low, carry := bits.Add64(low, uint64(t.rest), 0)
	return int64(low), high == 0 && carry == 0 && low <= math.MaxInt64
}

// Payments finds payments by their transaction ids; those that are not there yet are missing.
func (b Batches) Payments(ctx context.Context, transactionIDs []string) (map[string]Transfer, error) {
	found := make(map[string]Transfer, len(transactionIDs))
	if len(transactionIDs) == 0 {
		return found, nil
	}
	query := "SELECT " + transferList.columns + " FROM payments WHERE instance_key" + b.store.amongResults(b.store.keysWithNames())
	return found, b.store.each(ctx, query, []any{nameList(transactionIDs)}, func(r row) error {
		var t Transfer
		err := transferList.scan(r, &t)
		found[t.TransactionID] = t
		return err
	})
}
