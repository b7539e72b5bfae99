package api

import (
	"cmp"
	"encoding/hex"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

const (
	pathBatches   = "/batchtransactions"
	pathNewRows   = pathBatches + "/{batchId}/approve-new-rows"
	pathRetry     = pathBatches + "/{batchId}/retry"
	batchPatience = time.Minute // for a file to arrive, and to be in the log
	filesAtOnce   = 2           // files that one tenant uploads at the same time, and that the hub checks at the same time; others wait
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

	id string
}

// acquire waits for one of a semaphore's slots; the caller frees it by receiving.
func acquire(r *http.Request, slots chan struct{}) *Problem {
	select {
	case slots <- struct{}{}:
		return nil
	case <-r.Context().Done():
		p := problem(http.StatusTooManyRequests, codeDenied, "other files are being processed; repeat the same request with the same "+headerCorrelation)
		p.retryAfter = 10 * time.Second
		return p
	}
}

// createBatch serves POST /batchtransactions: a CSV file or a workbook (multipart), or a JSON array of payments. The whole file is checked first; with
// one mistake in it nothing is paid. The same caller's id with the same file names the same batch.
func (a *API) createBatch(r *http.Request) reply {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	// The client controls how long an upload takes, so it waits in its own tenant's slots and not in the shared ones.
	if p := acquire(r, a.uploads[caller.ID]); p != nil {
		return refuse(p)
	}
	defer func() { <-a.uploads[caller.ID] }()
	file, p := readFile(r)
	if p != nil {
		return refuse(p)
	}
	if p := acquire(r, a.files); p != nil {
		return refuse(p)
	}
	defer func() { <-a.files }()
	if p := a.verify(r, caller, file.signed(a.verifiers[caller.ID])); p != nil {
		return refuse(p)
	}
	in := posted{caller: caller}
	in.headers(r)
	v := &in.mistakes
	order := contract.BatchOrder{
		CorrelationID: in.callerID, CallbackURL: in.callback, Institution: in.institution, Program: in.program, TakenAt: a.now().UnixMilli(),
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
	rows := newBatchRows(a.tenants, caller, one(r, v, headerPayee))
	order.ID = batch.ID(caller.ID, in.callerID)
	order.Checksum = hex.EncodeToString(intake.Hash(file.content, rows.payee))
	rows.required = rowRequirements(r.Context(), a.intake(), caller, order)
	today := refuse(in.mistakes.problem())
	if today.problem == nil {
		today = acceptBatch(a, r, in, order, file, rows)
	}
	if !dependsOnConfiguration(today.problem) {
		return today
	}
	return repeatedBatch{order, file, rows}.or(r.Context(), a, today)
}

// acceptBatch validates and routes the rows of a file, and stores the batch.
func acceptBatch(a *API, r *http.Request, in posted, order contract.BatchOrder, file batchFile, rows *batchRows) reply {
	if p := validateBatch(a, order, file, rows); p != nil {
		return refuse(p)
	}
	order.Amounts = rows.amounts()
	return a.beginBatch(r, in, order, rows)
}

// KeyRetention says how long the engine keeps idempotency keys, and so the rows of a batch. A batch must start in the first half of that.
func KeyRetention(d time.Duration) Option {
	return func(a *API) { a.keyRetention = d }
}

// validateBatch reads a file into rows.
func validateBatch(a *API, order contract.BatchOrder, file batchFile, rows *batchRows) *Problem {
	if limit := cmp.Or(min(a.keyRetention/2, batch.MaxDelay), batch.MaxDelay); order.ExecuteAt > order.TakenAt+limit.Milliseconds() {
		return problem(http.StatusBadRequest, codeFormat, "executeAt must be at most "+limit.String()+" ahead").at("executeAt")
	}
	if file.read(rows); rows.problem() != nil {
		return rows.problem()
	}
	if _, err := intake.FlowFor(rows.caller, tenant.PurposeTransfer); err != nil {
		return problem(http.StatusNotImplemented, codeNotThere, err.Error())
	}
	return nil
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

// beginBatch puts the rows into the log, and then the batch.
func (a *API) beginBatch(r *http.Request, in posted, order contract.BatchOrder, rows *batchRows) reply {
	order.File = rows.rows.Hash()
	id, receipt, err := submitBatch(r.Context(), a, batch.Submission{
		Tenant: in.caller.ID, Order: order, Rows: &rows.rows, Hash: batch.RequestHash(order), HoldDuplicate: in.caller.HoldDuplicateBatches,
		Unclaimed: Batches{a}.unclaimed(r.Context(), in.caller.ID, order.TakenAt),
	})
	if err == nil && receipt.Created { // the float of a repeat has paid some of the rows already
		rows.warnOfFloats(r.Context(), a.rails, a.log.With("batchId", id))
	}
	answer := reply{status: http.StatusAccepted, body: batchAccepted{
		BatchCreated{"/batch/Summary/" + id, "120"}, receipt.DuplicateOf, receipt.DuplicateRows, receipt.Held, rows.warnings, id,
	}}
	switch {
	case errors.Is(err, sdk.ErrNotSupported):
		return refuse(problem(http.StatusNotImplemented, codeNotThere, "the engine behind this hub is a plain Zeebe, which cannot keep a file so that each row is paid once; nothing was started"))
	case errors.Is(err, sdk.ErrKeyReused):
		p := problem(in.caller.ConflictStatus, codeExists, "Transaction already Exists: "+headerCorrelation+" was used before for another file, or with other headers")
		p.cause = err
		return refuse(p.at(headerCorrelation))
	case err != nil:
		return refuse(batchProblem(r.Context(), err))
	case !receipt.Created:
		answer.header = http.Header{headerReplayed: {"true"}}
	}
	a.log.Info("a batch was accepted", "batchId", id, "payments", rows.rows.Count(), "new", receipt.Created)
	if receipt.Created && receipt.DuplicateOf != "" {
		a.log.Warn("a batch repeats rows of a recent one", "batchId", id, "duplicateOf", receipt.DuplicateOf, "held", receipt.Held)
	}
	return answer
}
