package ops

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
)

// The variables of batch-part that describe a batch which has not started.
const (
	varHeldBatch     = "heldBatch"
	varRejectedBatch = "rejectedBatch"
)

const isUnstarted = "id = '' AND state = 'HELD' AND NOT EXISTS (SELECT 1 FROM batches AS started WHERE started.id = batches.correlation_id)"

// IsHeldBatch reports whether a root variable of a process is the record of a held batch.
func IsHeldBatch(process, name string) bool { return process == "batch-part" && name == varHeldBatch }

// noteHeldBatch adds a row without an id, which [Batches.List] skips. The batch gets another row if it starts.
func noteHeldBatch(t *transaction, key int64, record json.RawMessage) {
	var held contract.BatchStart
	if json.Unmarshal(record, &held) != nil {
		return
	}
	t.exec(`INSERT INTO batches (instance_key, id, correlation_id, tenant, institution, state, started_at, ended_at, record, created_by)
		VALUES (?, '', ?, ?, '', 'HELD', ?, 0, ?, ?) ON CONFLICT DO NOTHING`,
		key, held.Batch.ID, held.Tenant, held.Batch.TakenAt, string(record), held.Batch.CreatedBy)
}

// Unstarted lists the batches that were held and have not started, newest first. Only the engine knows which of them were rejected.
func (b Batches) Unstarted(ctx context.Context, tenant string, p Page) (List[Batch], error) {
	var c condition
	c.where(isUnstarted)
	c.equal("tenant", tenant)
	return list(ctx, b.store, batchList, c, p)
}

// SubmittedFilter selects the batches of a tenant.
type SubmittedFilter struct {
	Tenant, CreatedBy string
	Started           Period
}

// Submitted lists the batches that have started together with the [Batches.Unstarted] ones, newest first and without their sums.
func (b Batches) Submitted(ctx context.Context, f SubmittedFilter, p Page) (List[Batch], error) {
	var c condition
	c.where("(id <> '' OR " + isUnstarted + ")")
	c.equal("tenant", f.Tenant)
	c.within("started_at", f.Started)
	c.equal("created_by", f.CreatedBy)
	return list(ctx, b.store, batchList, c, p)
}

// Latest returns the newest batch that has started or was held under an id, without its sums. It is zero if there is none.
func (b Batches) Latest(ctx context.Context, id string) (latest Batch, err error) {
	query := "SELECT " + batchList.columns + " FROM batches WHERE id = ? OR id = '' AND state = 'HELD' AND correlation_id = ?"
	err = b.store.each(ctx, query, []any{id, id}, func(r row) error {
		var found Batch
		err := batchList.scan(r, &found)
		if max(found.Order.TakenAt, found.EndedAt) >= max(latest.Order.TakenAt, latest.EndedAt) {
			latest = found
		}
		return err
	})
	return latest, err
}

// WithoutChecksum returns the ids of a tenant's batches since a time that a release before data format 4 has accepted.
func (b Batches) WithoutChecksum(ctx context.Context, tenant string, since int64) (ids []string, err error) {
	const query = `SELECT id FROM batches WHERE started_at >= ? AND tenant = ? AND id <> '' AND record NOT LIKE '%"checksum":%'
		ORDER BY started_at`
	err = b.store.each(ctx, query, []any{since, tenant}, func(r row) error {
		var id string
		err := r.Scan(&id)
		ids = append(ids, id)
		return err
	})
	return ids, err
}
