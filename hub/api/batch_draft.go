package api

import (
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
)

// Batches prepares held batches with the validation and the routes of an API.
type Batches struct{ API *API }

// Draft validates an operator's file and holds it for approval. order has the request's CorrelationID, FileName, CreatedBy and ExecuteAt.
// An invalid file gives a [batch.InvalidError].
func (b Batches) Draft(
	ctx context.Context, tenantID string, order contract.BatchOrder, content []byte,
) (id string, warnings []string, err error) {
	a := b.API
	owner, known := a.tenants.Get(tenantID)
	if !known {
		return "", nil, batch.InvalidError{"tenantId names no tenant of this hub"}
	}
	select {
	case a.files <- struct{}{}:
		defer func() { <-a.files }()
	case <-ctx.Done():
		return "", nil, ctx.Err()
	}
	// A client's key has no control character, so it never names a draft.
	order.ID, order.Draft, order.TakenAt = batch.ID(tenantID, "draft\x1f"+order.CorrelationID), true, a.now().UnixMilli()
	order.Checksum = hex.EncodeToString(intake.Hash(content))
	file := batchFile{kind: "csv", content: content}
	if strings.EqualFold(path.Ext(order.FileName), ".json") {
		file.kind = "raw"
	}
	rows := newBatchRows(a.tenants, owner, "")
	rows.required = rowRequirements(ctx, a.intake(), owner, order)
	if p := validateBatch(a, order, file, rows); p != nil {
		return "", nil, invalidBatch(p)
	}
	order.File, order.Amounts = rows.rows.Hash(), rows.amounts()
	_, err = batch.Submit(ctx, a.engine, batch.Submission{
		Tenant: tenantID, Order: order, Rows: &rows.rows, Hash: batch.RequestHash(order), Unclaimed: b.unclaimed(ctx, tenantID, order.TakenAt),
	})
	return order.ID, rows.warnings, err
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
