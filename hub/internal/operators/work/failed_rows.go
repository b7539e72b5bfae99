package work

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// failedRowsWindow is how long after its start a batch is listed. It keeps the history of a hub out of the list.
	failedRowsWindow = 7 * 24 * time.Hour
	// newestBatches are read by each request. A refresh reads the whole window.
	newestBatches = 50
	// The engine's result for a batch is kept for these times, because it costs a lookup for each failed row.
	closedBatchTTL = 10 * time.Minute
	failedRowTTL   = time.Second

	entryDismissed = "dismissed"
)

// failedRows are the batches that have ended with rows which are neither retried nor dismissed.
func failedRows(d Dependencies) source {
	f := &failedBatches{Dependencies: d, known: map[int64]failedBatch{}}
	return source{kind: "failedRows", list: fromAll(f.list), refresh: f.refresh}
}

// failedBatches remembers the batches of the window that have an ABORTED payment.
type failedBatches struct {
	Dependencies
	mu    sync.Mutex
	known map[int64]failedBatch // by instance
}

type failedBatch struct {
	ops.Batch
	open       []batch.FailedRow
	validUntil time.Time
}

func (f *failedBatches) refresh(ctx context.Context, now time.Time) error {
	f.mu.Lock()
	maps.DeleteFunc(f.known, func(_ int64, b failedBatch) bool { return now.Sub(time.UnixMilli(b.EndedAt)) > failedRowsWindow })
	f.mu.Unlock()
	for page := (ops.Page{Limit: scanSize}); ; {
		next, err := f.discover(ctx, page)
		if page.After = next; err != nil || next == "" {
			return err
		}
	}
}

// discover adds a page of the window's batches to those that are known, and returns the cursor of the next page.
func (f *failedBatches) discover(ctx context.Context, page ops.Page) (next string, err error) {
	if f.Batches == nil {
		return "", nil
	}
	window := ops.Period{From: f.Now().Add(-failedRowsWindow).UnixMilli()}
	found, err := ops.NewBatches(f.Store).List(ctx, ops.BatchFilter{Started: window}, page)
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range found.Items {
		_, isKnown := f.known[b.InstanceKey]
		hasFailures := slices.ContainsFunc(b.Sums, func(s ops.BatchSum) bool { return s.State == contract.Aborted })
		if b.State == ops.BatchDone && hasFailures && !isKnown {
			f.known[b.InstanceKey] = failedBatch{Batch: b}
		}
	}
	return found.Next, err
}

func (f *failedBatches) list(ctx context.Context, q query) (items []Item, failure error) {
	_, failure = f.discover(q.scope(ctx), ops.Page{Limit: newestBatches})
	f.mu.Lock()
	known := slices.Collect(maps.Values(f.known))
	f.mu.Unlock()
	for _, b := range known {
		if !q.covers(ctx, b.Tenant) {
			continue
		}
		open, err := f.openRows(ctx, b)
		if err == nil && len(open) > 0 {
			var item Item
			item, err = failedRowsItem(b.Batch, open)
			items = append(items, item)
		}
		failure = cmp.Or(failure, err)
	}
	return items, failure
}

func (f *failedBatches) openRows(ctx context.Context, b failedBatch) (_ []batch.FailedRow, err error) {
	if f.Now().Before(b.validUntil) {
		return b.open, nil
	}
	if b.open, err = readOpenRows(ctx, f.Batches, b.Tenant, b.Order.ID); err != nil {
		return nil, err
	}
	b.validUntil = f.Now().Add(closedBatchTTL)
	if len(b.open) > 0 {
		b.validUntil = f.Now().Add(min(time.Minute, time.Duration(len(b.open))*failedRowTTL))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known[b.InstanceKey] = b
	return b.open, nil
}

func readOpenRows(ctx context.Context, engine batch.Engine, tenant, id string) ([]batch.FailedRow, error) {
	entries, err := dismissals(engine, tenant, id).Read(ctx)
	if err != nil || slices.ContainsFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == entryDismissed }) {
		return nil, err
	}
	rows, err := batch.FailedRows(ctx, engine, tenant, id)
	if errors.Is(err, sdk.ErrNotFound) { // Its retention has ended, so nothing can retry it.
		return nil, nil
	}
	return slices.DeleteFunc(rows, func(row batch.FailedRow) bool { return row.RetriedBy != "" || row.SkippedBy != "" }), err
}

func dismissals(engine register.Engine, tenant, id string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: "batch.dismissal", Key: id}}
}

// DismissFailedRows takes the failed rows of a batch off the list. They can still be retried. It is idempotent.
func DismissFailedRows(ctx context.Context, engine register.Engine, tenant, id, by string) error {
	return dismissals(engine, tenant, id).Append(ctx, sdk.Append{Name: entryDismissed, Variables: map[string]string{"by": by}, Unique: true})
}

func failedRowsItem(b ops.Batch, rows []batch.FailedRow) (item Item, err error) {
	id := b.Order.ID
	item = Item{
		key: id, Tenant: b.Tenant, Since: b.EndedAt, About: Subject{Batch: id},
		Facts: Facts{Rows: len(rows), TotalRows: b.Order.Payments, Personal: Personal{File: b.Order.FileName}},
	}
	if row := rows[0]; len(rows) == 1 {
		item.Facts.Code = string(row.Code)
		item.Facts.Payer, item.Facts.Payee = cmp.Or(row.PayerName, row.Payer.ID), cmp.Or(row.PayeeName, row.Payee.ID)
	}
	sums := map[money.Currency]int64{}
	for _, row := range rows {
		amount, parseErr := money.ParseSigned(row.Amount.Value, row.Amount.Currency)
		sums[amount.Currency] += amount.Minor // It is at most the total of the batch, which has not overflowed.
		err = cmp.Or(err, parseErr)
	}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		item.Amounts = append(item.Amounts, payment.Wire(money.Amount{Minor: sums[currency], Currency: currency}))
	}
	retry := post("retry-rows", "Retry its failed rows", nil, "/api/v1/batches/{id}/retry", id)
	retry.Effect = "the failed rows become a new draft, which is paid once it is approved"
	dismiss := post("dismiss-rows", "Leave its failed rows unpaid", nil, "/api/v1/batches/{id}/dismiss-failed-rows", id)
	dismiss.Effect = "the rows stay unpaid and leave the list of work; they can still be retried"
	item.propose(retry, dismiss)
	item.favour(retry.ID)
	return item, err
}
