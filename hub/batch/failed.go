package batch

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// FailedRow is a row whose payment is ABORTED.
type FailedRow struct {
	contract.BatchRow
	TransactionID string        `json:"transactionId"`
	Code          contract.Code `json:"code,omitempty"`
	Reason        string        `json:"reason,omitempty"`
	// RetriedBy is the batch that has taken the row over. If the row fails there too, it is retried from there.
	RetriedBy string `json:"retriedBy,omitempty"`
	// SkippedBy is the last retry that left the row out as a duplicate. The row can be retried again.
	SkippedBy string `json:"skippedBy,omitempty"`
}

// FailedRows returns the failed rows of a batch that has started, or sdk.ErrNotFound.
func FailedRows(ctx context.Context, engine Engine, tenant, id string) ([]FailedRow, error) {
	earlier, err := readRetries(ctx, engine, tenant, id)
	if err != nil {
		return nil, err
	}
	_, rows, err := readFailed(ctx, engine, tenant, id, earlier)
	return rows, err
}

func readFailed(ctx context.Context, engine Engine, tenant, id string, earlier retries) (contract.BatchOrder, []FailedRow, error) {
	var b contract.BatchStart
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if err == nil {
		err = json.Unmarshal(view.Variables, &b)
	}
	if err != nil {
		return b.Batch, nil, err
	}
	rows, err := possiblyFailed(ctx, engine, b, changedRows(view))
	if err != nil {
		return b.Batch, nil, err
	}
	failed := make([]FailedRow, len(rows))
	err = each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		key := PaymentKey(tenant, id, rows[i].Row)
		status, err := statusOf(ctx, engine, key)
		if status.State == contract.Aborted {
			failed[i] = FailedRow{rows[i], key.Key, status.Code, status.Reason, earlier.owners[rows[i].Row], earlier.skipped[rows[i].Row]}
		}
		return err
	})
	return b.Batch, slices.DeleteFunc(failed, func(row FailedRow) bool { return row.TransactionID == "" }), err
}

// possiblyFailed leaves out the rows that are known to be paid or not started, so that a large batch costs few lookups.
func possiblyFailed(ctx context.Context, engine Engine, b contract.BatchStart, changed []int) ([]contract.BatchRow, error) {
	last, err := lastStarted(ctx, engine, b)
	if err != nil {
		return nil, err
	}
	reached, err := lastReached(ctx, engine, b)
	if err != nil {
		return nil, err
	}
	listed := slices.Concat(b.Progress.Unpaid, b.Progress.Open, changed)
	return selectRows(ctx, engine, b.Tenant, b.Batch, func(row contract.BatchRow) bool {
		if row.Row > last {
			return row.Row <= reached
		}
		return !listsUnpaid(b.Progress) || slices.Contains(listed, row.Row)
	})
}

// EarlierAttempts returns the ids of the payments that a row of a retry repeats, and none for any other batch.
func EarlierAttempts(tenant string, order contract.BatchOrder, row int) (ids []string) {
	if order.Retry == nil {
		return nil
	}
	for _, attempt := range order.Retry.Of {
		ids = append(ids, PaymentKey(tenant, attempt, row).Key)
	}
	return ids
}

// stillFailed reports whether every earlier attempt at a row is ABORTED. A late success may have reopened one.
func stillFailed(ctx context.Context, engine Engine, tenant string, attempts []string) (bool, error) {
	for _, id := range attempts {
		status, err := statusOf(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiPayment, Key: id})
		if err != nil || status.State != contract.Aborted {
			return false, err
		}
	}
	return true, nil
}

// retries are those of one batch. They are numbered without gaps, and each is stored once under its number after its request has read
// all earlier ones. That makes a compare-and-append, so two retries never own the same row.
type retries struct {
	orders []contract.BatchOrder
	// owners has the retry of each row. One that was rejected owns none, and one that has started owns none that it has skipped.
	owners, skipped map[int]string
}

func (r retries) nextID(tenant, of string) string {
	return derived(tenant, "batch.retry", of, strconv.Itoa(len(r.orders)))
}

func readRetries(ctx context.Context, engine Engine, tenant, of string) (retries, error) {
	all := retries{owners: map[int]string{}, skipped: map[int]string{}}
	for {
		id := all.nextID(tenant, of)
		var held heldBatch
		if found, err := read(ctx, engine, heldKey(tenant, id), &held); err != nil || !found {
			return all, err
		}
		all.orders = append(all.orders, held.Start.Batch)
		var decision Decision
		decided, err := read(ctx, engine, decisionKey(tenant, id), &decision)
		if err != nil {
			return all, err
		}
		if decided && !decision.Approved {
			continue
		}
		if err := all.addRows(ctx, engine, tenant, held.Start.Batch); err != nil {
			return all, err
		}
	}
}

func (r retries) addRows(ctx context.Context, engine Engine, tenant string, requested contract.BatchOrder) error {
	rows, err := allRows(ctx, engine, tenant, requested)
	if err != nil {
		return err
	}
	var b start
	started, err := read(ctx, engine, batchKey(tenant, requested.ID), &b)
	if err == nil && started && b.Batch.Payments < requested.Payments {
		for _, row := range rows {
			r.skipped[row.Row] = requested.ID
		}
		rows, err = allRows(ctx, engine, tenant, b.Batch)
	}
	for _, row := range rows {
		r.owners[row.Row] = requested.ID
		delete(r.skipped, row.Row)
	}
	return err
}
