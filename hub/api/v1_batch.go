package api

import (
	"cmp"
	"encoding/hex"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	v1 "github.com/payhub/payhub/hub/internal/v1"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/internal/payment/public"
)

// V1 returns what /v1 shares with /channel: the validation of a batch's rows, and one-time passwords.
func V1(a *API) v1.Intake { return v1Intake{a} }

type v1Intake struct{ api *API }

// SubmitOTP implements [v1.Intake].
func (i v1Intake) SubmitOTP(r *rest.Request, id, otp string) error {
	return v1Problem(submitOTP(r.Context(), i.api, r.Tenant.ID, id, otp))
}

// v1Names are the fields of a row in /v1.
var v1Names = batchFields{
	RequestID: "reference", PayerType: "from.type", Payer: "from.id", PayerName: "from.name",
	PayeeType: "to.type", Payee: "to.id", PayeeName: "to.name", PayeeFSP: "to.institution", BankCode: "to.bankCode",
	Amount: "amount", Currency: "currency", Note: "description",
}

// Batch implements [v1.Intake].
func (i v1Intake) Batch(r *rest.Request, request v1.BatchRequest) (v1.Started, error) {
	a := i.api
	e, err := v1.EnvelopeOf(r, request)
	if err != nil {
		return v1.Started{}, err
	}
	in := posted{caller: e.Tenant, callerID: e.Key, createdBy: e.CreatedBy}
	if p := acquire(r.Request, a.files); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	defer func() { <-a.files }()
	order := contract.BatchOrder{
		ID: batch.ID(in.caller.ID, in.callerID), CorrelationID: in.callerID, Purpose: request.Purpose, CreatedBy: in.createdBy,
		TakenAt: a.now().UnixMilli(), ExecuteAt: v1.Millis(request.ExecuteAt), Checksum: hex.EncodeToString(intake.Hash(e.Content)),
		Labels: contract.BatchLabels{Metadata: request.Metadata},
	}
	file, rows := batchFile{orders: request.Payments}, newBatchRows(a.tenants, in.caller, "")
	rows.required = rowRequirements(r.Context(), a.intake(), in.caller, order)
	answer := acceptBatch(a, r.Request, in, order, file, rows)
	if dependsOnConfiguration(answer.problem) {
		answer = repeatedBatch{order, file, rows}.or(r.Context(), a, answer)
	}
	accepted, _ := answer.body.(batchAccepted) // A problem has none.
	started := v1.Started{Accepted: intake.Accepted{Key: sdk.OnceKey{Key: accepted.id}, Repeated: answer.header.Get(headerReplayed) != ""}}
	if len(r.Viewer.Accounts) == 0 { // they may name the tenant's float
		started.Warnings = rows.warnings
	}
	return started, v1Problem(answer.problem)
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
