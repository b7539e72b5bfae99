package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/auth"
)

// retryAccepted names the draft with the rows that equal those of other batches, if there are any.
type retryAccepted struct {
	BatchCreated
	HeldBatchID string `json:"heldBatchId,omitempty"`
}

// retry serves POST /batchtransactions/{batchId}/retry.
func (b Batches) retry(r *http.Request) reply {
	request, p := b.readRetry(r)
	if p != nil {
		return refuse(p)
	}
	id, created, err := b.HoldRetry(r.Context(), request)
	if err == nil {
		err = batch.Decide(r.Context(), b.API.engine, request.Tenant, id, batch.Decision{Approved: true, By: request.Order.CreatedBy})
	}
	accepted := retryAccepted{BatchCreated: BatchCreated{"/batch/Summary/" + id, "120"}}
	if err == nil {
		accepted.HeldBatchID, err = batch.HoldDuplicates(r.Context(), b.API.engine, request.Tenant, id)
	}
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return refuse(noBatch())
	case errors.Is(err, sdk.ErrKeyReused):
		return refuse(problem(http.StatusConflict, codeExists, headerCorrelation+" was used for another retry, or for one that was rejected"))
	case err != nil:
		return refuse(batchProblem(r.Context(), err))
	}
	auth.NoteEffect(r.Context(), "batch %s retries rows of the batch %s", id, request.Of)
	answer := reply{status: http.StatusAccepted, body: accepted}
	if !created {
		answer.header = http.Header{headerReplayed: {"true"}}
	}
	return answer
}

func (b Batches) readRetry(r *http.Request) (request batch.Retry, p *Problem) {
	var in posted
	if in.caller, p = b.API.caller(r); p != nil {
		return request, p
	}
	raw, p := readBody(r)
	if p != nil {
		return request, p
	}
	if p := b.API.verify(r, in.caller, raw); p != nil {
		return request, p
	}
	if raw, p = canonical(raw); p != nil {
		return request, p
	}
	in.headers(r)
	var body struct {
		Rows []batch.Correction `json:"rows"`
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields() // a misspelt correction would pay the old payee
	if decoder.Decode(&body) != nil {
		in.mistakes.add(codeFormat, "rows", "must be the only field: an array of objects with the number row, "+
			"and the optional strings payeeType, payeeId, payeeDfspId, payeeName and bankCode")
	}
	id := r.PathValue("batchId")
	if len(id) != 36 || !printable(id, 36) {
		return request, noBatch()
	}
	order := contract.BatchOrder{CorrelationID: in.callerID, CallbackURL: in.callback, CreatedBy: in.createdBy}
	return batch.Retry{Tenant: in.caller.ID, Of: id, Rows: body.Rows, Order: order}, in.mistakes.problem()
}

// HoldRetry is [batch.HoldRetry] with the tenant's current routes. It sets the order's time and checksum.
func (b Batches) HoldRetry(ctx context.Context, r batch.Retry) (id string, created bool, err error) {
	a := b.API
	if r.Rows != nil && len(r.Rows) == 0 {
		return "", false, batch.InvalidError{"rows is empty: omit it to retry every failed row"}
	}
	owner, known := a.tenants.Get(r.Tenant)
	if !known {
		return "", false, sdk.ErrNotFound
	}
	original, _, err := batch.Submitted(ctx, a.engine, r.Tenant, r.Of)
	if err != nil {
		return "", false, err
	}
	corrections, err := json.Marshal(r.Rows)
	if err != nil {
		return "", false, err
	}
	r.Order.TakenAt, r.Order.Checksum = a.now().UnixMilli(), hex.EncodeToString(intake.Hash(corrections, r.Order.CallbackURL))
	r.Unclaimed = b.unclaimed(ctx, r.Tenant, original.TakenAt)
	correct := func(failed []contract.BatchRow, corrections map[int]batch.Correction) ([]contract.BatchRow, []money.Amount, error) {
		if err := b.checkOwnBatch(ctx, r, original); err != nil {
			return nil, nil, err
		}
		rows := newBatchRows(a.tenants, owner, "")
		rows.required = rowRequirements(ctx, a.intake(), owner, original)
		for i, row := range failed {
			failed[i] = rows.corrected(row, corrections[row.Row])
		}
		if p := rows.problem(); p != nil {
			return nil, nil, invalidBatch(p)
		}
		return failed, rows.amounts(), nil
	}
	return batch.HoldRetry(ctx, a.engine, r, correct)
}

// corrected validates and routes a failed row with its correction.
func (b *batchRows) corrected(row contract.BatchRow, c batch.Correction) contract.BatchRow {
	f := batchFields{
		RequestID: row.RequestID, PayerType: row.Payer.Type, Payer: row.Payer.ID, PayerName: row.PayerName,
		Amount: row.Amount.Value, Currency: row.Amount.Currency, Note: row.Note,
		PayeeType: cmp.Or(c.PayeeType, row.Payee.Type), Payee: cmp.Or(c.PayeeID, row.Payee.ID), PayeeFSP: cmp.Or(c.PayeeFSP, row.PayeeTenant),
		PayeeName: cmp.Or(oneLine(c.PayeeName), row.PayeeName), BankCode: cmp.Or(c.BankCode, row.BankCode),
	}
	byOracle := b.caller.Scheme == tenant.SchemeMojaloop && row.PayeeTenant == b.caller.DefaultPayee && !row.NamesDefault
	if byOracle {
		f.PayeeFSP = c.PayeeFSP
	}
	names := rawNames
	names.PayeeType, names.Payee = "payeeType", "payeeId"
	where := fmt.Sprintf("row %d", row.Row)
	if f.Payee != row.Payee.ID {
		var v violations
		f.Payee = b.nationalPhone(&v, names.Payee, f.PayeeType, f.Payee)
		b.addAll(where, v)
	}
	valid := b.row(where, &names, f)
	valid.Row = row.Row
	return valid
}
