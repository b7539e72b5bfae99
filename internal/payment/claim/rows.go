package claim

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// The namespaces for a rail whose statements and reports may have no reference in common.
const (
	// apiRows leads from an account and an amount to the statement rows that were credited with them.
	apiRows = "claim.row"
	// apiRowReports leads from a credited row to the one report that it has held.
	apiRowReports = "claim.row.report"
)

// rowWindow is how long after the credit of a row its lost report may still arrive.
const rowWindow = 3 * 24 * time.Hour

func (c Claimant) rowsKey() sdk.OnceKey {
	return keyOf(apiRows, c.Terms.Owner(), c.Issuer, c.Terms.Payee.ID, amountOf(c.Payment).String())
}

// announceRow lets later reports find a credited row by its account and amount.
func (c Claimant) announceRow(ctx context.Context, engine Engine) error {
	if !c.Terms.Evidence.Row {
		return nil
	}
	_, err := engine.BindShared(ctx, c.rowsKey(), c.Instance)
	return err
}

// compareWithRows holds a report that resembles a recently credited row. Each row holds one report, because it was one movement.
func (c Claimant) compareWithRows(ctx context.Context, engine Engine) (verdict, error) {
	if c.Terms.Evidence.Row || !c.Terms.Evidence.HoldIfLikeRow {
		return verdict{}, c.announceRow(ctx, engine)
	}
	instances, err := list(ctx, engine, c.rowsKey())
	if err != nil {
		return verdict{}, err
	}
	rows, err := read(ctx, engine, instances)
	if err != nil {
		return verdict{}, err
	}
	for _, row := range rows {
		if !hasMoney(row) || payment.Age(row.History.AcceptedAt, c.History.AcceptedAt) > rowWindow {
			continue
		}
		_, err := engine.Claim(ctx, keyOf(apiRowReports, c.Terms.Owner(), row.Terms.TransactionID), c.Instance)
		if !errors.Is(err, sdk.ErrKeyReused) {
			return objection(payment.ClaimDoubtful, row, "has credited a statement row with the same amount to the same account"), err
		}
	}
	return verdict{}, nil
}
