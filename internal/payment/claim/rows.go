package claim

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// The namespaces for a rail whose statements and reports may have no reference in common.
const (
	// apiRows leads from an account and an amount to the statement rows that were credited with them.
	apiRows = "claim.row"
	// apiRowReports leads from a credited row to the reports that it has held.
	apiRowReports = "claim.row.report"
)

// rowWindow is how long after the credit of a row its provider may date the same money.
const rowWindow = 3 * 24 * time.Hour

// anyAccount stands for all accounts in the key of rows. No party has an empty id.
const anyAccount = ""

func (c Claimant) rowsKey(account string) sdk.OnceKey {
	return keyOf(apiRows, c.Terms.Owner(), c.Issuer, account, amountOf(c.Payment).String())
}

// announceRow lets later reports find a credited row by its account and amount.
func (c Claimant) announceRow(ctx context.Context, engine Engine) error {
	if !c.Terms.Evidence.Row {
		return nil
	}
	for _, account := range []string{c.Terms.Payee.ID, anyAccount} {
		if _, err := engine.BindShared(ctx, c.rowsKey(account), c.Instance); err != nil {
			return err
		}
	}
	return nil
}

// compareWithRows holds a report that resembles a recently credited row. If the report names no account that exists, the amount alone
// counts, because the operator has credited the row to the account that was meant.
func (c Claimant) compareWithRows(ctx context.Context, engine Engine) (verdict, error) {
	if c.Terms.Evidence.Row || !c.Terms.Evidence.HoldIfLikeRow {
		return verdict{}, c.announceRow(ctx, engine)
	}
	found, err := c.takeRow(ctx, engine, c.Terms.Payee.ID, "has credited a statement row with the same amount to the same account")
	if err != nil || found != (verdict{}) || !c.PayeeUnknown {
		return found, err
	}
	return c.takeRow(ctx, engine, anyAccount, "has credited a statement row with the same amount, and this report names no known account")
}

// takeRow finds a row whose own report may still be missing. A row was one movement, so it holds no more reports once an operator has
// rejected one of them. One that was decided to be new money says nothing about the row.
func (c Claimant) takeRow(ctx context.Context, engine Engine, account, reason string) (verdict, error) {
	rows, err := readAll(ctx, engine, c.rowsKey(account))
	if err != nil {
		return verdict{}, err
	}
	movedAt := min(c.Terms.PaidAt, c.History.AcceptedAt) // An undated report may be of any age.
	for _, row := range rows {
		if !hasMoney(row) || payment.Age(row.History.AcceptedAt, movedAt) > rowWindow {
			continue
		}
		key := keyOf(apiRowReports, c.Terms.Owner(), row.Terms.TransactionID)
		held, err := readAll(ctx, engine, key)
		if err != nil {
			return verdict{}, err
		}
		if !slices.ContainsFunc(held, func(report *payment.Payment) bool { return !hasMoney(report) }) {
			_, err := engine.BindShared(ctx, key, c.Instance)
			return objection(payment.ClaimDoubtful, row, "%s", reason), err
		}
	}
	return verdict{}, nil
}

func readAll(ctx context.Context, engine Engine, key sdk.OnceKey) ([]*payment.Payment, error) {
	instances, err := list(ctx, engine, key)
	if err != nil {
		return nil, err
	}
	return read(ctx, engine, instances)
}
