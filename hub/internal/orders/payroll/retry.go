package payroll

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// Retried is the result of a client's retry.
type Retried struct {
	ID string
	// Created is false if the same request was accepted before.
	Created bool
	// HeldID names the draft with the rows that equal those of other batches. It is empty if there are none.
	HeldID string
}

// Retry starts a client's retry, which needs no approver. It is idempotent. accounts are as in [Request].
func (s *Service) Retry(ctx context.Context, r batch.Retry, accounts ...string) (Retried, error) {
	id, created, err := s.holdRetry(ctx, r, accounts)
	if err != nil {
		return Retried{}, err
	}
	if err := batch.Decide(ctx, s.deps.Engine, r.Tenant, id, batch.Decision{Approved: true, By: r.Order.CreatedBy}); err != nil {
		return Retried{}, err
	}
	heldID, err := batch.HoldDuplicates(ctx, s.deps.Engine, r.Tenant, id)
	return Retried{ID: id, Created: created, HeldID: heldID}, err
}

// HoldRetry is [batch.HoldRetry] with the tenant's current routes. It sets the order's time and checksum.
func (s *Service) HoldRetry(ctx context.Context, r batch.Retry) (id string, created bool, err error) {
	return s.holdRetry(ctx, r, nil)
}

func (s *Service) holdRetry(ctx context.Context, r batch.Retry, accounts []string) (id string, created bool, err error) {
	if r.Rows != nil && len(r.Rows) == 0 {
		return "", false, batch.InvalidError{"rows is empty: omit it to retry every failed row"}
	}
	owner, known := s.deps.Tenants.Get(r.Tenant)
	if !known {
		return "", false, sdk.ErrNotFound
	}
	original, _, err := batch.Submitted(ctx, s.deps.Engine, r.Tenant, r.Of)
	if err != nil {
		return "", false, err
	}
	corrections, err := json.Marshal(r.Rows)
	if err != nil {
		return "", false, err
	}
	r.Order.TakenAt, r.Order.Checksum = s.deps.Now().UnixMilli(), hex.EncodeToString(intake.Hash(corrections, r.Order.CallbackURL))
	r.Unclaimed = s.unclaimed(ctx, r.Tenant, original.TakenAt)
	if r.Disputed, err = s.deps.Archive.Disputed(ctx, r.Tenant); err != nil {
		return "", false, err
	}
	correct := func(failed []contract.BatchRow, corrections map[int]batch.Correction) ([]contract.BatchRow, []money.Amount, error) {
		if err := s.checkOwnBatch(ctx, r, original); err != nil {
			return nil, nil, err
		}
		rows := s.newRows(ctx, owner, original, "")
		rows.accounts = accounts
		for i, row := range failed {
			failed[i] = rows.corrected(row, corrections[row.Row])
		}
		if rows.forbidden != nil {
			return nil, nil, rows.forbidden
		}
		if err := rows.err(); err != nil {
			return nil, nil, forOperator(err)
		}
		return failed, rows.amounts(), nil
	}
	id, created, err = batch.HoldRetry(ctx, s.deps.Engine, r, correct)
	if err == nil && created && r.Order.Draft {
		s.searchPayees(ctx, r.Tenant, id)
	}
	return id, created, err
}

// corrected validates and routes a failed row with its correction.
func (l *rowList) corrected(row contract.BatchRow, c batch.Correction) contract.BatchRow {
	f := rowFields{
		RequestID: row.RequestID, PayerType: row.Payer.Type, Payer: row.Payer.ID, PayerName: row.PayerName,
		Amount: row.Amount.Value, Currency: row.Amount.Currency, Note: row.Note,
		PayeeType: cmp.Or(c.PayeeType, row.Payee.Type), Payee: cmp.Or(c.PayeeID, row.Payee.ID), PayeeFSP: cmp.Or(c.PayeeFSP, row.PayeeTenant),
		PayeeName: cmp.Or(intake.OneLine(c.PayeeName), row.PayeeName), BankCode: cmp.Or(c.BankCode, row.BankCode),
		Address: cmp.Or(c.Address, row.PayeeAddress),
	}
	byOracle := l.owner.Scheme == tenant.SchemeMojaloop && row.PayeeTenant == l.owner.DefaultPayee && !row.NamesDefault
	if byOracle {
		f.PayeeFSP = c.PayeeFSP
	}
	names := jsonNames
	names.PayeeType, names.Payee, names.Address = "payeeType", "payeeId", addressNames("address")
	where := fmt.Sprintf("row %d", row.Row)
	valid := l.row(where, &names, f)
	valid.Row, valid.ResolvedFrom = row.Row, row.ResolvedFrom
	return valid
}
