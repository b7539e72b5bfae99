package batch

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// HeldRow is a row of a held batch.
type HeldRow struct {
	contract.BatchRow
	// Duplicate is true if another batch has paid the row or may still pay it, or if it is a copy of an earlier row of its file.
	Duplicate bool `json:"duplicate,omitempty"`
	// UnpaidIn is the batch whose equal row is not paid yet. If that is cancelled or fails, and this row was skipped, neither pays it.
	UnpaidIn string `json:"unpaidIn,omitempty"`
	// SucceededLate is true for a duplicate whose own earlier attempt is no longer ABORTED. No decision pays it.
	SucceededLate bool `json:"succeededLate,omitempty"`
	// Risk says how the payee could get more than is owed. The approver accepts that.
	Risk string `json:"risk,omitempty"`
}

// Preview returns the rows of a held batch, and marks those that an approval of the new rows would skip now. It writes nothing.
func Preview(ctx context.Context, engine Engine, tenant, id string, now time.Time) ([]HeldRow, error) {
	held, err := readHeld(ctx, engine, tenant, id)
	if err != nil {
		return nil, err
	}
	others, err := readRecent(ctx, engine, tenant, held.Start.Batch, now)
	if err != nil {
		return nil, err
	}
	return markDuplicates(ctx, engine, held, others)
}

// readRecent returns the batches that may have the rows of an order, and appends no claim.
func readRecent(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, now time.Time) (recentBatches, error) {
	claims, err := readClaims(ctx, engine, tenant, daysOf(order, dayOf(now.UnixMilli())))
	if err != nil {
		return nil, err
	}
	others := compareClaims(claim{Batch: order.ID}, claims)
	for _, other := range others {
		other.mayBeUploading = false // only an approval must wait for an upload
	}
	return others, nil
}

func markDuplicates(ctx context.Context, engine Engine, held heldBatch, others recentBatches) ([]HeldRow, error) {
	s := held.Start
	all, err := ReadRows(ctx, engine, s.Tenant, s.Batch)
	if err != nil {
		return nil, err
	}
	same, err := uploadsOf(ctx, engine, s.Tenant, s.Batch)
	if err != nil {
		return nil, err
	}
	search := duplicateSearch{engine: engine, tenant: s.Tenant, approving: true, retry: s.Batch.Retry, due: dueOf(s.Batch)}
	for _, row := range all {
		search.rows.add(row)
	}
	found, err := search.run(ctx, others.with(s.DuplicateOf).with(same...).with(held.Unclaimed...))
	if err != nil {
		return nil, err
	}
	marked := make([]HeldRow, len(all))
	for i, row := range all {
		id := identify(row)
		isCopy := s.Batch.Retry == nil && search.rows.copies.byNumber[row.Row] > 0 // The copies in a retry were approved with its file.
		marked[i] = HeldRow{BatchRow: row, Duplicate: found.rows[id] > 0 || isCopy || held.RepeatsExpired != ""}
		if marked[i].Duplicate {
			marked[i].UnpaidIn = found.unpaid[id]
		}
		found.rows[id]--
	}
	if s.Batch.Retry == nil {
		return marked, nil
	}
	return marked, each(ctx, paymentsAtOnce, len(marked), func(ctx context.Context, i int) error {
		row := &marked[i]
		attempts := EarlierAttempts(s.Tenant, s.Batch, row.Row)
		found, err := obstacle(ctx, engine, s.Tenant, s.Batch.Retry, attempts)
		row.SucceededLate = found == outcomeStanding
		row.Duplicate = row.Duplicate || row.SucceededLate
		for _, id := range attempts {
			row.Risk = cmp.Or(risks[approvedRisk(s.Batch.Retry, id)], row.Risk)
		}
		return err
	})
}
