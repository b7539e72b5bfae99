package claim

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// The namespaces for a rail whose statements and reports may have no reference in common. A collection that only an operator has
// confirmed counts as a credited row here, because its report may have a receipt that the hub has never seen.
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
	if !isLikeRow(c.Payment) {
		return nil
	}
	accounts := []string{c.Terms.Payee.ID, anyAccount}
	if isCollection(c.Payment) { // Its caller may have named the payee by a phone number.
		accounts = append(accounts, c.Leg(payment.PayeeLeg).Account)
	}
	for _, account := range slices.Compact(accounts) {
		if _, err := engine.BindShared(ctx, c.rowsKey(account), c.Instance); err != nil {
			return err
		}
	}
	return nil
}

// isLikeRow reports whether only an operator's word links the money of a payment to its rail.
func isLikeRow(p *payment.Payment) bool {
	return p.Terms.Evidence.Row || isCollection(p) && !isProved(p)
}

// compareWithRows holds a report that resembles a recently credited row. If the report names no account that exists, the amount alone
// counts, because the operator has credited the row to the account that was meant.
func (c Claimant) compareWithRows(ctx context.Context, engine Engine) (verdict, error) {
	if c.Terms.Evidence.Row || !c.Terms.Evidence.HoldIfLikeRow {
		return verdict{}, c.announceRow(ctx, engine)
	}
	found, err := c.takeRow(ctx, engine, c.Terms.Payee.ID, "with the same amount to the same account")
	if err != nil || found != (verdict{}) || !c.PayeeUnknown {
		return found, err
	}
	return c.takeRow(ctx, engine, anyAccount, "with the same amount, and this report names no known account")
}

// takeRow finds a row whose own report may still be missing. A row was one movement, so it holds no more reports once an operator has
// rejected one of them. One that was decided to be new money says nothing about the row.
func (c Claimant) takeRow(ctx context.Context, engine Engine, account, likeness string) (verdict, error) {
	rows, err := readAll(ctx, engine, c.rowsKey(account))
	if err != nil {
		return verdict{}, err
	}
	movedAt := min(c.Terms.PaidAt, c.History.AcceptedAt) // An undated report may be of any age.
	for _, row := range rows {
		if !hasMoney(row) || !isLikeRow(row) { // The rail may have confirmed a collection since.
			continue
		}
		if payment.Age(row.History.AcceptedAt, movedAt) > rowWindow {
			continue
		}
		key := keyOf(apiRowReports, c.Terms.Owner(), row.Terms.TransactionID)
		held, err := readAll(ctx, engine, key)
		if err != nil {
			return verdict{}, err
		}
		if !slices.ContainsFunc(held, func(report *payment.Payment) bool { return !hasMoney(report) }) {
			_, err := engine.BindShared(ctx, key, c.Instance)
			return objection(payment.ClaimDoubtful, row, "has credited %s %s", describeRow(row), likeness), err
		}
	}
	return verdict{}, nil
}

func describeRow(row *payment.Payment) string {
	if isCollection(row) {
		return "an unconfirmed collection"
	}
	return "a statement row"
}

func readAll(ctx context.Context, engine Engine, key sdk.OnceKey) ([]*payment.Payment, error) {
	instances, err := list(ctx, engine, key)
	if err != nil {
		return nil, err
	}
	return read(ctx, engine, instances)
}
