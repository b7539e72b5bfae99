package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/batchkey"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/hub/internal/payroll"
)

// Batches prepares held batches with the validation and the routes of an API.
type Batches struct{ API *API }

// Draft validates an operator's file and holds it for approval. order has the request's CorrelationID, FileName, CreatedBy and ExecuteAt.
// An invalid file gives a [batch.InvalidError].
func (b Batches) Draft(
	ctx context.Context, tenantID string, order contract.BatchOrder, content []byte,
) (id string, warnings []string, err error) {
	id, warnings, err = b.DraftUpload(ctx, payroll.Upload{Tenant: tenantID, Order: order, Content: content})
	if columns, ok := errors.AsType[*payroll.ColumnsError](err); ok {
		err = columns.InvalidError
	}
	return id, warnings, err
}

// DraftUpload is [Batches.Draft] for the operations API, which also reads sheets with other columns.
func (b Batches) DraftUpload(ctx context.Context, upload payroll.Upload) (id string, warnings []string, err error) {
	a, order := b.API, upload.Order
	owner, known := a.tenants.Get(upload.Tenant)
	if !known {
		return "", nil, batch.InvalidError{"tenantId names no tenant of this hub"}
	}
	select {
	case a.files <- struct{}{}:
		defer func() { <-a.files }()
	case <-ctx.Done():
		return "", nil, ctx.Err()
	}
	order.Draft, order.TakenAt = true, a.now().UnixMilli()
	order.ID = batch.ID(owner.ID, batchkey.Of(order))
	order.Checksum = hex.EncodeToString(intake.Hash(upload.Content))
	file := batchFile{kind: "csv", content: upload.Content}
	if strings.EqualFold(path.Ext(order.FileName), ".json") {
		file.kind = "raw"
	}
	if upload.Layout != nil {
		if file.own, err = b.ownSheet(ctx, owner.ID, file, *upload.Layout); err != nil {
			return "", nil, err
		}
	}
	rows := newBatchRows(a.tenants, owner, "")
	rows.required, rows.skipZero = rowRequirements(ctx, a.intake(), owner, order), upload.SkipZeroRows
	if p := validateBatch(a, order, file, rows); p != nil {
		if file.kind == "csv" && rows.count > 0 && !rows.columnsKnown {
			return "", nil, b.describeSheet(ctx, owner.ID, file, invalidBatch(p))
		}
		return "", nil, invalidBatch(p)
	}
	order.File, order.Amounts = rows.rows.Hash(), rows.amounts()
	id, _, err = submitBatch(ctx, a, batch.Submission{
		Tenant: owner.ID, Order: order, Rows: &rows.rows, Hash: batch.RequestHash(order), Unclaimed: b.unclaimed(ctx, owner.ID, order.TakenAt),
		Notes: rows.notes(),
	})
	if err == nil && file.own != nil {
		if err := b.layouts(owner.ID).Remember(ctx, file.own.headings, file.own.layout); err != nil {
			a.log.Warn("the layout of a sheet could not be stored", "batchId", id, "error", err)
		}
	}
	return id, rows.warnings, err
}

func (b Batches) layouts(tenantID string) payroll.Layouts {
	journals, _ := b.API.engine.(register.Engine)
	return payroll.Layouts{Engine: journals, Tenant: tenantID}
}

// ownSheet finds the headings of a file, and gives a layout without columns those of the last upload. A payer, a currency and a rail are
// never taken from that, because two employers may have the same headings.
func (b Batches) ownSheet(ctx context.Context, tenantID string, file batchFile, layout payroll.Layout) (*ownSheet, error) {
	if file.kind != "csv" {
		return nil, batch.InvalidError{"a layout is for a CSV file or a workbook, and not for JSON"}
	}
	headings, problem := payroll.Headings(file.content)
	if problem != nil {
		return nil, batch.InvalidError{problem.Error()}
	}
	if len(layout.Columns) > 0 {
		return &ownSheet{headings, layout}, nil
	}
	last, err := b.layouts(tenantID).Find(ctx, headings)
	layout.Columns, layout.PayeeType = last.Columns, cmp.Or(layout.PayeeType, last.PayeeType)
	return &ownSheet{headings, layout}, err
}

// describeSheet adds the columns of a file to its errors, so that an operator can give their layout.
func (b Batches) describeSheet(ctx context.Context, tenantID string, file batchFile, invalid batch.InvalidError) error {
	headings, problem := payroll.Headings(file.content)
	if problem != nil {
		return invalid
	}
	last, err := b.layouts(tenantID).Find(ctx, headings)
	if err != nil {
		return err
	}
	described := payroll.Sheet{Layout: last, Remembered: len(last.Columns) > 0, Examples: payroll.Examples(file.content, headings)}
	described.Layout.Columns = nil
	for _, heading := range headings {
		if heading != "" {
			column := payroll.Column{Heading: heading, Field: cmp.Or(last.FieldOf(heading), standardField(heading))}
			described.Layout.Columns = append(described.Layout.Columns, column)
		}
	}
	return &payroll.ColumnsError{InvalidError: invalid, Sheet: described}
}

// unclaimed lists the batches that an earlier release has stored since the UTC day before a time. An outage of the operations store
// must not stop payments, so those batches are then compared only as whole files.
func (b Batches) unclaimed(ctx context.Context, tenantID string, at int64) []string {
	const day = 24 * time.Hour
	ids, err := b.API.archive.EarlierBatches(ctx, tenantID, time.UnixMilli(at).Truncate(day).Add(-day))
	if err != nil {
		b.API.log.Warn("the rows of batches from before an upgrade cannot be searched for duplicates", "error", err)
	}
	return ids
}

func invalidBatch(p *Problem) (all batch.InvalidError) {
	if len(p.Errors) == 0 {
		return batch.InvalidError{p.Description}
	}
	for _, e := range p.Errors {
		all = append(all, e.Description)
	}
	return all
}

// batchProblem is [engineProblem] for the errors of package batch.
func batchProblem(ctx context.Context, err error) *Problem {
	var busy *sdk.Busy
	var invalid batch.InvalidError
	switch {
	case errors.As(err, &invalid):
		return problem(http.StatusBadRequest, codeFormat, invalid.Error()).at("rows")
	case errors.Is(err, batch.ErrNotRetryable), errors.Is(err, batch.ErrDraft):
		return problem(http.StatusConflict, codeExists, err.Error())
	case errors.Is(err, batch.ErrNeedsFormat):
		return problem(http.StatusNotImplemented, codeNotThere, err.Error())
	case errors.As(err, &busy):
		p := problem(http.StatusServiceUnavailable, codeUnreachable, busy.Cause.Error()+"; repeat the request later")
		p.retryAfter = busy.After
		return p
	}
	return engineProblem(ctx, err, flows.Batch)
}
