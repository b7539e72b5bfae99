package batch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/batchkey"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// PaidTwice returns an entry for the exception queue if a payment is a row that has succeeded after it failed, and a retry or a later
// file has paid that row again or may do so. Otherwise it returns nil. It also keeps the other row from being sent, if that
// is still possible. A repeated call gives the same entry.
func PaidTwice(ctx context.Context, engine Engine, p contract.EndedPayment, now time.Time) (*contract.Inbound, error) {
	if p.Tenant == "" {
		return nil, nil // an incoming transfer
	}
	key := sdk.OnceKey{Tenant: p.Tenant, API: apiPayment, Key: p.TransactionID}
	row, found, err := findRepeat(ctx, engine, key, now)
	if errors.Is(err, sdk.ErrNotFound) { // it is no transfer, or its batch is past the retention
		return nil, nil
	}
	other := found.batch
	if err != nil || other == "" {
		return nil, err
	}
	if err := found.supersede(ctx, engine, key); err != nil {
		return nil, err
	}
	reason := fmt.Sprintf("row %d of the batch %s counts as paid again, and the batch %s has that row too: if both are paid, recover one",
		row.Number, row.Batch, other)
	return batchkey.PaidTwice(key, other, reason)
}

// findRepeat returns the row of a payment that has succeeded late, and the rows of another batch that pay it.
func findRepeat(ctx context.Context, engine Engine, key sdk.OnceKey, now time.Time) (row rowName, other repeats, err error) {
	view, err := engine.Lookup(ctx, key)
	if err != nil || json.Unmarshal(view.Variables, &row) != nil || row.Number == 0 {
		return row, other, err
	}
	first, err := rowOf(key, view)
	if err != nil {
		return row, other, err
	}
	p, err := load(ctx, engine, key)
	if err != nil || p == nil || isAborted(p) {
		return row, other, err
	}
	if p.Contradiction() != nil || outcomeOf(p) == outcomeReturned { // Its rail says that it has not paid, or has given it all back.
		return row, other, nil
	}
	hasNeverFailed := first.state == contract.Committed && p.History.Reopened == 0
	if hasNeverFailed && !hasLessBack(p, view) {
		return row, other, nil
	}
	if other, err = findEarlierAttempt(ctx, engine, p); other.batch != "" || err != nil {
		return row, other, err
	}
	other, err = row.findLater(ctx, engine, key.Tenant, now)
	return row, other, err
}

// hasLessBack reports whether less has come back of a payment than it has read as. p is the result of [load] for a view.
func hasLessBack(p *payment.Payment, view sdk.InstanceView) bool {
	isTakenBack := payment.Returned(p).Minor < payment.Returned(journal.Read(view)).Minor
	return isTakenBack || payment.HasLostReturn(p)
}

// RepeatOf returns the id of a later batch that pays the row of a payment too, or "".
func RepeatOf(ctx context.Context, engine Engine, tenant, paymentID string, now time.Time) (string, error) {
	if tenant == "" {
		return "", nil
	}
	var row rowName
	var later repeats
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: apiPayment, Key: paymentID})
	if err == nil && json.Unmarshal(view.Variables, &row) == nil && row.Number > 0 {
		later, err = row.findLater(ctx, engine, tenant, now)
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	return later.batch, err
}

// findLater returns the rows of a retry or of a later file that pay the row.
func (r rowName) findLater(ctx context.Context, engine Engine, tenant string, now time.Time) (repeats, error) {
	if retry, err := r.findRetry(ctx, engine, tenant); retry.batch != "" || err != nil {
		return retry, err
	}
	return r.findLaterFile(ctx, engine, tenant, now)
}

func isAborted(p *payment.Payment) bool { return p != nil && p.Status().State == contract.Aborted }

// findEarlierAttempt returns the batch of an attempt that a retry repeats, and that has succeeded late before the retry did.
func findEarlierAttempt(ctx context.Context, engine Engine, retry *payment.Payment) (repeats, error) {
	for _, id := range retry.Terms.RetryOf {
		earlier, err := load(ctx, engine, sdk.OnceKey{Tenant: retry.Terms.Tenant, API: apiPayment, Key: id})
		if err != nil {
			return repeats{}, err
		}
		if outcomeOf(earlier).paysPayee() {
			return repeats{batch: earlier.Terms.BatchID}, nil
		}
	}
	return repeats{}, nil
}

// findRetry returns the retry that has started with the row and has not failed it. The row need not have a payment yet.
func (r rowName) findRetry(ctx context.Context, engine Engine, tenant string) (repeats, error) {
	for id := r.Batch; ; {
		later, err := readRetries(ctx, engine, tenant, id)
		if id = later.owners[r.Number]; err != nil || id == "" {
			return repeats{}, err
		}
		if started, err := read(ctx, engine, batchKey(tenant, id), &start{}); err != nil || !started {
			return repeats{}, err
		}
		p, err := load(ctx, engine, PaymentKey(tenant, id, r.Number))
		if err != nil {
			return repeats{}, err
		}
		if !isAborted(p) {
			return repeats{id, []int{r.Number}}, nil
		}
	}
}

// findLaterFile returns the batch because of which a retry would skip the row.
func (r rowName) findLaterFile(ctx context.Context, engine Engine, tenant string, now time.Time) (repeats, error) {
	var b start
	if found, err := read(ctx, engine, batchKey(tenant, r.Batch), &b); err != nil || !found {
		return repeats{}, err
	}
	rows, err := selectRows(ctx, engine, tenant, b.Batch, func(row contract.BatchRow) bool { return row.Row == r.Number })
	if err != nil || len(rows) == 0 {
		return repeats{}, err
	}
	asRetry := Retry{Order: b.Batch}.orderAfter(b.Batch, r.Batch)
	others, err := readRecent(ctx, engine, tenant, asRetry, now)
	if err != nil {
		return repeats{}, err
	}
	search := duplicateSearch{engine: engine, tenant: tenant, approving: true, retry: asRetry.Retry}
	search.rows.add(rows[0])
	found, err := search.run(ctx, others)
	return found.first, err
}
