package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
)

// retryAccepted names the draft with the rows that equal those of other batches, if there are any.
type retryAccepted struct {
	BatchCreated
	HeldBatchID string `json:"heldBatchId,omitempty"`
}

// retryBatch serves POST /batchtransactions/{batchId}/retry.
func (a *API) retryBatch(r *http.Request) reply {
	request, p := readRetry(a, r)
	if p != nil {
		return refuse(p)
	}
	retried, err := a.batches.Retry(r.Context(), request)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return refuse(noBatch())
	case errors.Is(err, sdk.ErrKeyReused):
		return refuse(problem(http.StatusConflict, codeExists, headerCorrelation+" was used for another retry, or for one that was rejected"))
	case err != nil:
		return refuse(batchProblem(r.Context(), err))
	}
	auth.NoteEffect(r.Context(), "batch %s retries rows of the batch %s", retried.ID, request.Of)
	answer := reply{status: http.StatusAccepted, body: retryAccepted{batchCreated(retried.ID), retried.HeldID}}
	if !retried.Created {
		answer.header = http.Header{headerReplayed: {"true"}}
	}
	return answer
}

func readRetry(a *API, r *http.Request) (request batch.Retry, p *Problem) {
	var in posted
	if in.caller, p = a.caller(r); p != nil {
		return request, p
	}
	raw, p := readBody(r)
	if p != nil {
		return request, p
	}
	if p := a.verify(r, in.caller, raw); p != nil {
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
			"the optional strings payeeType, payeeId, payeeDfspId, payeeName and bankCode, and the optional object address")
	}
	id := r.PathValue("batchId")
	if len(id) != 36 || !printable(id, 36) {
		return request, noBatch()
	}
	order := contract.BatchOrder{CorrelationID: in.callerID, CallbackURL: in.callback, CreatedBy: in.createdBy}
	return batch.Retry{Tenant: in.caller.ID, Of: id, Rows: body.Rows, Order: order}, in.mistakes.problem()
}
