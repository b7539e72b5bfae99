package batch

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// FailedRow is a row whose payment is ABORTED, or has come back in whole or part.
type FailedRow struct {
	contract.BatchRow
	TransactionID string        `json:"transactionId"`
	Code          contract.Code `json:"code,omitempty"`
	Reason        string        `json:"reason,omitempty"`
	// RetriedBy is the batch that has taken the row over. If the row fails there too, it is retried from there.
	RetriedBy string `json:"retriedBy,omitempty"`
	// SkippedBy is the last retry that left the row out as a duplicate. The row can be retried again.
	SkippedBy string `json:"skippedBy,omitempty"`
	// Outcome says which retry can take the row: void for any, returned for one that names the row, and unconfirmed or returnedInPart
	// for a draft that names it.
	Outcome string `json:"outcome"`

	// routed is true if the hub, and not the file, chose the row's rail.
	routed bool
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

// MarkDisputed makes rows unconfirmed although their providers have rejected them. disputed has the ids of the payments that a
// statement shows as paid.
func MarkDisputed(rows []FailedRow, disputed map[string]bool) {
	for i, row := range rows {
		if disputed[row.TransactionID] && outcome(row.Outcome).freesRow() {
			rows[i].Outcome = string(outcomeUnconfirmed)
		}
	}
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
		p, err := load(ctx, engine, PaymentKey(tenant, id, rows[i].Row))
		if now := outcomeOf(p); now != outcomeNone && now != outcomeStanding {
			failed[i] = failedRow(rows[i], PaymentKey(tenant, id, rows[i].Row).Key, p, earlier)
		}
		return err
	})
	return b.Batch, slices.DeleteFunc(failed, func(row FailedRow) bool { return row.TransactionID == "" }), err
}

// codeReturned is the code of a row whose payment is COMMITTED, and has come back.
const codeReturned contract.Code = "RETURNED"

func failedRow(row contract.BatchRow, id string, p *payment.Payment, earlier retries) FailedRow {
	status := p.Status()
	if status.State == contract.Committed {
		status.Code = codeReturned
	}
	return FailedRow{
		BatchRow: row, TransactionID: id, Code: status.Code, Reason: status.Reason, Outcome: string(outcomeOf(p)),
		RetriedBy: earlier.owners[row.Row], SkippedBy: earlier.skipped[row.Row],
		routed: row.Payee.FSP == "" && p.Terms.PayeeRail != "",
	}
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
	listed := newRowSet(b.Progress.Unpaid, unfinished(b.Progress), changed)
	return selectRows(ctx, engine, b.Tenant, b.Batch, func(row contract.BatchRow) bool {
		if row.Row > last {
			return row.Row <= reached
		}
		return !listsUnpaid(b.Progress) || listed.has(row.Row)
	})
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
	rows, err := ReadRows(ctx, engine, tenant, requested)
	if err != nil {
		return err
	}
	var b start
	started, err := read(ctx, engine, batchKey(tenant, requested.ID), &b)
	if err == nil && started && b.Batch.Payments < requested.Payments {
		for _, row := range rows {
			r.skipped[row.Row] = requested.ID
		}
		rows, err = ReadRows(ctx, engine, tenant, b.Batch)
	}
	for _, row := range rows {
		r.owners[row.Row] = requested.ID
		delete(r.skipped, row.Row)
	}
	return err
}
