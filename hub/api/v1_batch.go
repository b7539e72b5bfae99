package api

import (
	"cmp"
	"encoding/hex"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	v1 "github.com/payhub/payhub/hub/internal/v1"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/internal/payment/public"
)

// v1Names are the fields of a row in /v1.
var v1Names = batchFields{
	RequestID: "reference", PayerType: "from.type", Payer: "from.id", PayerName: "from.name",
	PayeeType: "to.type", Payee: "to.id", PayeeName: "to.name", PayeeFSP: "to.institution", BankCode: "to.bankCode",
	Amount: "amount", Currency: "currency", Note: "description",
}

// Batch implements [v1.Intake].
func (i v1Intake) Batch(r *rest.Request, request v1.BatchRequest) (v1.Started, error) {
	a := i.api
	in, err := intakeOf(r, request)
	if err != nil {
		return v1.Started{}, err
	}
	if p := acquire(r.Request, a.files); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	defer func() { <-a.files }()
	order := contract.BatchOrder{
		ID: batch.ID(in.caller.ID, in.callerID), CorrelationID: in.callerID, Purpose: request.Purpose, CreatedBy: in.createdBy,
		TakenAt: a.now().UnixMilli(), ExecuteAt: v1.Millis(request.ExecuteAt), Checksum: hex.EncodeToString(hashOf(in.order)),
	}
	file, rows := batchFile{orders: request.Payments}, newBatchRows(a.tenants, in.caller, "")
	rows.required = requirements{a.rails}.forRows(r.Context(), in.caller.ID, order)
	answer := acceptBatch(a, r.Request, in, order, file, rows)
	if dependsOnConfiguration(answer.problem) {
		answer = repeatedBatch{order, file, rows}.or(r.Context(), a.engine, answer)
	}
	answer.transactionID = order.ID
	started, err := startedBy(in, "", answer)
	if len(r.Viewer.Accounts) == 0 { // they may name the tenant's float
		started.Warnings = rows.warnings
	}
	return started, err
}

// readOrders reads the payments of a batch of /v1. One without a reference gets its number.
func readOrders(orders []public.Order, rows *batchRows) {
	for n, o := range orders {
		rows.row("payments."+strconv.Itoa(n), &v1Names, batchFields{
			RequestID: cmp.Or(o.Reference, batch.DefaultRequestID(n+1)), PayerType: o.From.Type, Payer: o.From.ID, PayerName: o.From.Name,
			PayeeType: o.To.Type, Payee: o.To.ID, PayeeName: o.To.Name, PayeeFSP: o.To.Institution, BankCode: o.To.BankCode,
			Amount: o.Amount, Currency: o.Currency, Note: o.Description,
		})
	}
}
