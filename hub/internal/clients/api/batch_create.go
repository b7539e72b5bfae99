package api

import (
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

const (
	pathBatches   = "/batchtransactions"
	pathRetry     = pathBatches + "/{batchId}/retry"
	batchPatience = time.Minute // for a file to arrive, and to be in the log
)

// BatchCreated is the answer to a file of payments that was taken, with the field names of Payment Hub EE.
type BatchCreated struct {
	PollingPath      string `json:"PollingPath"`
	SuggestedSeconds string `json:"SuggestedCallbackSeconds"`
}

// batchAccepted is BatchCreated with what the caller should know about the file.
type batchAccepted struct {
	BatchCreated
	PossibleDuplicateOf string   `json:"possibleDuplicateOf,omitempty"`
	DuplicateRows       int      `json:"duplicateRows,omitempty"`
	Held                bool     `json:"held,omitempty"`
	Warnings            []string `json:"warnings,omitempty"`
}

// createBatch serves POST /batchtransactions: a CSV file or a workbook (multipart), or a JSON array of payments. The whole file is checked first; with
// one mistake in it nothing is paid. The same caller's id with the same file names the same batch.
func (a *API) createBatch(r *http.Request) reply {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	// The client controls how long an upload takes, so it waits in its own tenant's slots and not in the shared ones.
	if !a.uploads[caller.ID].Acquire(r.Context()) {
		return refuse(tooManyFiles())
	}
	defer a.uploads[caller.ID].Release()
	file, p := readFile(r)
	if p != nil {
		return refuse(p)
	}
	if len(file.content) == 0 && caller.PaymentHubEE.Enabled {
		return refuse(noFile())
	}
	if p := a.verify(r, caller, file.signed(a.verifiers[caller.ID])); p != nil {
		return refuse(p)
	}
	accepted, err := a.batches.Accept(r.Context(), batchRequest(r, caller, file))
	if err != nil {
		return refuse(uploadProblem(r.Context(), err, caller.ConflictStatus))
	}
	answer := reply{status: http.StatusAccepted, body: batchAccepted{
		batchCreated(accepted.ID), accepted.DuplicateOf, accepted.DuplicateRows, accepted.Held, accepted.Warnings,
	}}
	if !accepted.Created {
		answer.header = http.Header{headerReplayed: {"true"}}
	}
	return answer
}

func batchCreated(id string) BatchCreated { return BatchCreated{"/batch/Summary/" + id, "120"} }

// batchRequest reads the headers and the query of an upload.
func batchRequest(r *http.Request, caller tenant.Tenant, file batchFile) payroll.Request {
	in := posted{caller: caller}
	in.headers(r)
	v := &in.mistakes
	order := contract.BatchOrder{
		CorrelationID: in.callerID, CallbackURL: in.callback, Institution: in.institution, Program: in.program,
		FileName: one(r, v, headerFile), Purpose: one(r, v, headerPurpose), CreatedBy: in.createdBy,
		ExecuteAt: batchStartTime(v, r.URL.Query().Get("executeAt")),
	}
	if order.FileName == "" {
		order.FileName = file.name
	}
	// OpenG2P sends the word "type", so only a value that contradicts the body is an error.
	kinds := map[string]string{"csv": "csv", "xlsx": "csv", "raw": "raw"}
	if kind := kinds[strings.ToLower(one(r, v, headerType))]; kind != "" && kind != file.kind {
		v.add(codeFormat, headerType, "must be csv for a multipart request and raw for a JSON array, as the body is")
	}
	request := payroll.Request{Tenant: caller, Order: order, File: file.rows(one(r, v, headerPayee))}
	if p := v.problem(); p != nil {
		request.Rejection = p
	}
	return request
}

// batchStartTime returns ms since the epoch, or 0 for an empty string.
func batchStartTime(v *violations, written string) int64 {
	if written == "" {
		return 0
	}
	at, err := time.Parse(time.RFC3339, written)
	if err != nil || at.UnixMilli() <= 0 {
		v.add(codeFormat, "executeAt", "must be a date and time such as 2030-01-31T12:00:00Z")
	}
	return at.UnixMilli()
}
