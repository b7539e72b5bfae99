package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

// dependsOnConfiguration reports whether a problem of a request is final. After any other, the caller repeats the request.
func dependsOnConfiguration(p *Problem) bool {
	return p != nil && slices.Contains([]int{http.StatusBadRequest, http.StatusConflict, http.StatusNotImplemented}, p.status)
}

// submitBatch accepts no new batch between a restore and its recovery. It may be a lost one, whose payers' accounts were fixed at its
// first acceptance, or have the rows of one.
func submitBatch(ctx context.Context, a *API, s batch.Submission) (id string, _ batch.Receipt, err error) {
	key := batchKey(a, s.Tenant, s.Order)
	if obstacle := a.intake().CheckRecovered(ctx); obstacle != nil {
		if _, _, err := key.Submitted(ctx); err != nil {
			return "", batch.Receipt{}, obstacle
		}
	}
	if err := key.Assign(ctx, &s); err != nil {
		return "", batch.Receipt{}, err
	}
	receipt, err := batch.Submit(ctx, a.engine, s)
	return s.Order.ID, receipt, err
}

// batchKey returns the key of an order, which has the key's first id until it is submitted.
func batchKey(a *API, tenantID string, order contract.BatchOrder) intake.BatchKey {
	return intake.BatchKey{Engine: a.engine, Archive: a.archive, Retention: a.keyRetention, Tenant: tenantID, FirstID: order.ID}
}

// repeatedBatch recognizes a file that was accepted before, whatever today's settings say of it.
type repeatedBatch struct {
	order contract.BatchOrder
	file  batchFile
	rows  *batchRows
}

func (r repeatedBatch) or(ctx context.Context, a *API, today reply) reply {
	first, receipt, err := batchKey(a, r.rows.caller.ID, r.order).Submitted(ctx)
	repeated := false
	if err == nil {
		repeated, err = r.repeats(ctx, a.engine, first)
	} else {
		err = cmp.Or(a.intake().CheckRecovered(ctx), err)
	}
	switch {
	case errors.Is(err, sdk.ErrNotFound), errors.Is(err, sdk.ErrNotSupported):
		return today
	case err != nil:
		return refuse(engineProblem(ctx, err, ""))
	case !repeated:
		return today
	}
	return reply{status: http.StatusAccepted, header: http.Header{headerReplayed: {"true"}}, body: batchAccepted{
		BatchCreated:        BatchCreated{"/batch/Summary/" + first.ID, "120"},
		PossibleDuplicateOf: receipt.DuplicateOf, DuplicateRows: receipt.DuplicateRows, Held: receipt.Held, id: first.ID,
	}}
}

func (r repeatedBatch) repeats(ctx context.Context, engine Engine, first contract.BatchOrder) (bool, error) {
	headers := func(o contract.BatchOrder) [4]string {
		return [4]string{o.CallbackURL, o.Institution, o.Program, o.Purpose}
	}
	if headers(first) != headers(r.order) || first.ExecuteAt != r.order.ExecuteAt {
		return false, nil
	}
	if first.Checksum != "" {
		return first.Checksum == r.order.Checksum, nil
	}
	// An earlier release kept no checksum, so the file is read again with the routes that its rows took then.
	rows := newBatchRows(r.rows.tenants, r.rows.caller, r.rows.payee)
	rows.stored = storedRows{}
	for part := 0; part*contract.BatchPart < first.Payments; part++ {
		stored, err := batch.Part(ctx, engine, r.rows.caller.ID, first, part)
		if err != nil {
			return false, err
		}
		for _, row := range stored {
			rows.stored[row.RequestID] = row
		}
	}
	r.file.read(rows)
	return rows.problem() == nil && rows.rows.Hash() == first.File, nil
}

// storedRows are the rows of a batch by their request ids.
type storedRows map[string]contract.BatchRow

// route is [batchRows.route] for a repeated row. It takes its stored route unless it names another one.
func (s storedRows) route(f batchFields, defaultPayee string) (institution, rail string) {
	first, named := s[f.RequestID], f.PayeeFSP
	scheme := strings.EqualFold(f.Mode, paymentModes[tenant.SchemeLocal]) || strings.EqualFold(f.Mode, paymentModes[tenant.SchemeMojaloop])
	if named == "" && !scheme {
		named = f.Mode
	}
	if named == "" {
		named = defaultPayee
	}
	if named != "" && !strings.EqualFold(named, first.PayeeTenant) {
		return named, ""
	}
	return first.PayeeTenant, first.Payee.FSP
}
