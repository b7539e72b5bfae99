package batch

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment/journal"
)

// entryChanged, followed by a row number, names the entry of a batch's journal that marks a payment as changed after its end.
const entryChanged = "changed "

// rowName has the variables by which a payment names its row.
type rowName struct {
	Batch  string `json:"batchId"`
	Number int    `json:"batchRow"`
}

// RecordChange marks a payment in the journal of its batch, so that [Find] reads its status again. It does nothing for a payment that
// is in no batch. It is idempotent.
func RecordChange(ctx context.Context, engine register.Engine, p contract.EndedPayment) error {
	return markRow(ctx, engine, p, entryChanged)
}

func markRow(ctx context.Context, engine register.Engine, p contract.EndedPayment, mark string) error {
	if p.Tenant == "" {
		return nil // an incoming transfer
	}
	var row rowName
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: apiPayment, Key: p.TransactionID})
	if err == nil && json.Unmarshal(view.Variables, &row) == nil && row.Number > 0 {
		name := mark + strconv.Itoa(row.Number) + repetition(view)
		view, err = engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: apiBatch, Key: row.Batch})
		if err == nil && len(view.Journal) > 0 {
			_, _, err = engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: name, Unique: true})
		}
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	return err
}

// repetition tells the marks of a payment apart that is reopened more than once, or whose returns are taken from it, because the time
// of the last one counts.
func repetition(row sdk.InstanceView) string {
	p, taken := journal.Read(row), 0
	for _, r := range p.Returns {
		if taken += len(r.Undone); r.MovedTo != "" {
			taken++
		}
	}
	switch {
	case taken > 0:
		return "." + strconv.Itoa(p.History.Reopened) + "." + strconv.Itoa(taken)
	case p.History.Reopened > 1:
		return "." + strconv.Itoa(p.History.Reopened)
	}
	return ""
}

// changedRows returns the rows that a batch's journal marks.
func changedRows(batch sdk.InstanceView) []int { return rowsChangedSince(batch, time.Time{}) }

func rowsChangedSince(batch sdk.InstanceView, since time.Time) []int {
	return markedRows(batch, entryChanged, since)
}

func markedRows(batch sdk.InstanceView, mark string, since time.Time) (rows []int) {
	for _, e := range batch.Journal {
		if e.At.Before(since) {
			continue
		}
		number, marked := strings.CutPrefix(e.Name, mark)
		number, _, _ = strings.Cut(number, ".")
		if row, err := strconv.Atoi(number); marked && err == nil {
			rows = append(rows, row)
		}
	}
	slices.Sort(rows)
	return slices.Compact(rows)
}

// withChanges moves the payments that a batch's journal marks from the state in which they ended to the one that they have now.
func withChanges(ctx context.Context, engine Engine, b contract.BatchStart, batch sdk.InstanceView, sums []contract.BatchSum) ([]contract.BatchSum, error) {
	last, err := lastStarted(ctx, engine, b)
	if err != nil {
		return nil, err
	}
	var rows []int
	open := unfinished(b.Progress)
	for _, row := range changedRows(batch) {
		if counted := batch.Ended || row <= last && !open.has(row); counted {
			rows = append(rows, row)
		}
	}
	found := findings{sums: slices.Clone(sums)}
	err = each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		key := PaymentKey(b.Tenant, b.Batch.ID, rows[i])
		before, err := look(ctx, engine, key)
		if errors.Is(err, sdk.ErrNotFound) {
			return nil // past its retention, which ends before that of the batch
		}
		if err != nil {
			return err
		}
		now, err := journal.Load(ctx, engine, b.Tenant, key.Key, before.view)
		if err != nil {
			return err
		}
		return found.move(before, now.Status().State)
	})
	return found.sums, err
}

// move counts a payment under another state.
func (f *findings) move(p rowPayment, state contract.State) (err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	removed := p.amount
	removed.Minor = -removed.Minor
	if f.sums, err = plus(f.sums, contract.BatchSum{State: p.state, Payments: -1, Amount: removed}); err == nil {
		f.sums, err = plus(f.sums, contract.BatchSum{State: state, Payments: 1, Amount: p.amount})
	}
	return err
}
