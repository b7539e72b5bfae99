package backoffice

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// Drafter validates rows and stores them as a held batch.
type Drafter interface {
	DraftUpload(ctx context.Context, upload payroll.Upload) (id string, warnings []string, err error)
	HoldRetry(ctx context.Context, retry batch.Retry) (id string, created bool, err error)
}

// payrollAPI prepares, previews and rejects held batches.
type payrollAPI struct {
	store   *ops.Store
	engine  action.Engine
	drafter Drafter
	kinds   *payments.Kinds
	rails   places.Set
	now     func() time.Time
}

// maxUpload is the payment API's 32 MiB, in base64.
const maxUpload = 43 << 20

// retryLimits fit a correction of every field in each row of the largest batch.
var retryLimits = jsonlimit.Limits{Depth: 16, Items: 200_000, Members: 100, Values: 1_500_000}

// slowly gives an endpoint the time to read or write every row of a large batch.
func slowly(endpoint func(*request) (any, error)) func(*request) (any, error) {
	return func(r *request) (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), time.Minute)
		defer cancel()
		r.Request = r.WithContext(ctx)
		return endpoint(r)
	}
}

// batchTemplate serves GET /api/v1/batches/template.csv.
func batchTemplate(r *request) (any, error) {
	return document{csvType, func(w io.Writer) error {
		_, err := io.WriteString(w, batch.Template)
		return err
	}}, r.plain()
}

// find reads the batch of a request's path.
func (a *payrollAPI) find(r *request) (batch.Summary, error) {
	id, err := r.text("batchId")
	if err != nil {
		return batch.Summary{}, err
	}
	return a.kinds.FindBatch(r.Context(), id)
}

// reject serves POST /api/v1/batches/{batchId}/reject. One operator may stop a payment, so it is no action.
func (a *payrollAPI) reject(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	var body struct {
		Reason string `json:"reason"`
	}
	if r.ContentLength != 0 {
		if err := r.read(&body); err != nil {
			return nil, err
		}
	}
	if body.Reason != "" && !action.Printable(body.Reason, 512) {
		return nil, wrong("reason must be printable text of at most 512 bytes")
	}
	s, err := a.find(r)
	if err != nil {
		return nil, err
	}
	err = batch.Decide(r.Context(), a.engine, s.PayerFSP, s.BatchID, batch.Decision{By: r.actor, Reason: body.Reason})
	if errors.Is(err, sdk.ErrKeyReused) || errors.Is(err, sdk.ErrNotFound) {
		return nil, refuse(http.StatusConflict, "cancel it to stop the remaining rows", "the batch has started or was approved")
	}
	if err != nil {
		return nil, err
	}
	auth.NoteEffect(r.Context(), "batch %s is rejected", s.BatchID)
	return a.find(r)
}

// newDraft reads a request's body, and returns the order with what every draft has.
func (a *payrollAPI) newDraft(r *request, shape jsonlimit.Limits, body any) (order contract.BatchOrder, err error) {
	if err := r.plain(); err != nil {
		return order, err
	}
	if a.drafter == nil {
		return order, refuse(http.StatusNotImplemented, "configure hub.tenants", "this hub has no tenants, so it has no batches")
	}
	if err := r.readWithin(maxUpload, shape, body); err != nil {
		return order, err
	}
	order.Draft, order.CreatedBy = true, auth.Origin(auth.WithOperator(r.Context(), r.actor))
	order.CorrelationID, err = r.actionID()
	return order, err
}

// upload serves POST /api/v1/batches.
func (a *payrollAPI) upload(r *request) (any, error) {
	var body struct {
		Tenant    string    `json:"tenantId"`
		FileName  string    `json:"fileName"`
		Content   []byte    `json:"content"`
		ExecuteAt time.Time `json:"executeAt"`

		Layout       *payroll.Layout `json:"layout"`
		SkipZeroRows bool            `json:"skipZeroRows"`
	}
	order, err := a.newDraft(r, bodyLimits, &body)
	if err != nil {
		return nil, err
	}
	if err := action.CheckTenant(r.Context(), body.Tenant); err != nil {
		return nil, err
	}
	if !action.Printable(body.FileName, 128) {
		return nil, wrong("fileName must be printable text of at most 128 bytes")
	}
	order.FileName, order.ExecuteAt = body.FileName, max(0, body.ExecuteAt.UnixMilli())
	return r.drafted(a.drafter.DraftUpload(r.Context(), payroll.Upload{
		Tenant: body.Tenant, Order: order, Content: body.Content, Layout: body.Layout, SkipZeroRows: body.SkipZeroRows,
	}))
}

// retry serves POST /api/v1/batches/{batchId}/retry.
func (a *payrollAPI) retry(r *request) (any, error) {
	var body struct {
		Rows []batch.Correction `json:"rows"`
	}
	order, err := a.newDraft(r, retryLimits, &body)
	if err != nil {
		return nil, err
	}
	s, err := a.find(r)
	if err != nil {
		return nil, err
	}
	id, _, err := a.drafter.HoldRetry(r.Context(), batch.Retry{Tenant: s.PayerFSP, Of: s.BatchID, Order: order, Rows: body.Rows})
	return r.drafted(id, nil, err)
}

// invalidFile is a problem with each validation error on its own.
type invalidFile struct {
	*Problem
	Violations []string `json:"violations"`
	// Sheet is there if a layout may correct the errors.
	Sheet *payroll.Sheet `json:"sheet,omitempty"`
	Cells []payroll.Cell `json:"cells,omitempty"`
}

// drafted is the response to an upload or a retry.
func (r *request) drafted(id string, warnings []string, err error) (any, error) {
	var invalid batch.InvalidError
	var columns *payroll.ColumnsError
	var cells []payroll.Cell
	if located, ok := errors.AsType[*payroll.CellsError](err); ok {
		cells = located.Cells
	}
	switch {
	case errors.As(err, &columns):
		const cure = "use the template's columns, or give a layout, as payhub batch upload --column does; nothing was stored"
		return invalidFile{refuse(http.StatusBadRequest, cure, "%v", err), columns.InvalidError, &columns.Sheet, cells}, nil
	case errors.As(err, &invalid):
		return invalidFile{refuse(http.StatusBadRequest, "correct the rows; nothing was stored", "%v", invalid), invalid, nil, cells}, nil
	case errors.Is(err, sdk.ErrKeyReused):
		return nil, refuse(http.StatusConflict, "use a new one", "%s was already used for other rows", headerCorrelation)
	case errors.Is(err, batch.ErrNotRetryable):
		return nil, refuse(http.StatusConflict, "read the failed rows again", "%v", err)
	case action.MustWait(err):
		return nil, refuse(http.StatusConflict, "repeat the request afterwards", "%v", err)
	case err == nil:
		auth.NoteEffect(r.Context(), "batch %s is held for an approval", id)
	}
	return struct {
		BatchID  string   `json:"batchId"`
		Warnings []string `json:"warnings,omitempty"`
	}{id, warnings}, err
}

// listHeld serves GET /api/v1/batches/held.
func (a *payrollAPI) listHeld(r *request) (any, error) {
	q, err := r.parameters("tenant")
	if err != nil {
		return nil, err
	}
	return a.held(r.Context(), q.Get("tenant"), q.page)
}

// held returns a page of the batches that wait for a decision.
func (a *payrollAPI) held(ctx context.Context, tenant string, page ops.Page) (ops.List[batch.Summary], error) {
	held := ops.List[batch.Summary]{Items: []batch.Summary{}}
	for {
		found, err := ops.NewBatches(a.store).Unstarted(ctx, tenant, page)
		if err != nil {
			return held, err
		}
		for _, b := range found.Items {
			s, err := batch.Find(ctx, a.engine, nil, b.Tenant, b.Order.ID)
			if err != nil && !errors.Is(err, sdk.ErrNotFound) {
				return held, err
			}
			if s.Status == batch.Held {
				held.Items = append(held.Items, s)
			}
		}
		held.Next, page.After = found.Next, found.Next
		if len(held.Items) > 0 || found.Next == "" { // a page of rejected batches must not look like the end
			return held, nil
		}
	}
}
