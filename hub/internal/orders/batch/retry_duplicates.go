package batch

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// HoldDuplicates holds the rows that a started retry has left out because they equal rows of other batches. An equal row may be
// another debt, so only operators can decide it. The rows become a draft, with their corrections. It returns the draft's id, or "" if
// there is no such row. It is idempotent.
func HoldDuplicates(ctx context.Context, engine Engine, tenant, id string) (draftID string, err error) {
	var b start
	if started, err := read(ctx, engine, batchKey(tenant, id), &b); err != nil || !started {
		return "", err
	}
	retry, requested := b.Batch.Retry, b.Batch.AsSubmitted()
	if retry == nil || requested.Payments == b.Batch.Payments {
		return "", nil
	}
	draft := Retry{Tenant: tenant, Of: retry.Of[len(retry.Of)-1], Order: contract.BatchOrder{
		CorrelationID: "duplicates of " + id, Draft: true, Checksum: requested.File,
		TakenAt: requested.TakenAt, CreatedBy: requested.CreatedBy, CallbackURL: requested.CallbackURL,
	}}
	earlier, err := readRetries(ctx, engine, tenant, draft.Of)
	if err != nil {
		return "", err
	}
	isDraft := func(o contract.BatchOrder) bool { return o.Draft && o.CorrelationID == draft.Order.CorrelationID }
	if i := slices.IndexFunc(earlier.orders, isDraft); i >= 0 {
		return earlier.orders[i].ID, nil
	}
	rows, err := duplicateRows(ctx, engine, tenant, requested, earlier)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	for _, row := range rows {
		draft.Rows = append(draft.Rows, Correction{Row: row.Row})
	}
	held, err := readHeld(ctx, engine, tenant, id)
	if err != nil {
		return "", err
	}
	draft.Unclaimed = held.Unclaimed
	asCorrected := func([]contract.BatchRow, map[int]Correction) ([]contract.BatchRow, []money.Amount, error) {
		return rows, totalsOf(rows, requested.Amounts), nil
	}
	draftID, _, err = HoldRetry(ctx, engine, draft, asCorrected)
	return draftID, err
}

// duplicateRows returns the rows that a retry has left out, except those that another retry has taken since, and those whose own
// earlier attempt stands.
func duplicateRows(
	ctx context.Context, engine Engine, tenant string, retry contract.BatchOrder, all retries,
) ([]contract.BatchRow, error) {
	rows, err := selectRows(ctx, engine, tenant, retry, func(row contract.BatchRow) bool { return all.skipped[row.Row] == retry.ID })
	if err != nil {
		return nil, err
	}
	err = each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		found, err := obstacle(ctx, engine, tenant, retry.Retry, EarlierAttempts(tenant, retry, rows[i].Row))
		if found != outcomeVoid {
			rows[i].Row = 0
		}
		return err
	})
	return slices.DeleteFunc(rows, func(row contract.BatchRow) bool { return row.Row == 0 }), err
}

// totalsOf adds up some rows of a file, in the order of the file's totals. Those did not overflow.
func totalsOf(rows []contract.BatchRow, ofFile []money.Amount) (totals []money.Amount) {
	minor := map[money.Currency]int64{}
	for _, row := range rows {
		amount := AmountOf(row)
		minor[amount.Currency] += amount.Minor
	}
	for _, total := range ofFile {
		if minor[total.Currency] > 0 {
			totals = append(totals, money.Amount{Minor: minor[total.Currency], Currency: total.Currency})
		}
	}
	return totals
}
