package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
)

// GuardPayrolls rejects a caller's retry that changes a payee in a batch which an operator has prepared; default false.
func GuardPayrolls(on bool) Option { return func(a *API) { a.guardsPayrolls = on } }

// checkCorrections keeps a payment client from redirecting a row that two users have approved. Every earlier attempt counts, because an
// unchanged retry would otherwise make the row the client's own.
func (b Batches) checkCorrections(ctx context.Context, r batch.Retry, last contract.BatchOrder) error {
	changed := slices.IndexFunc(r.Rows, func(c batch.Correction) bool { return c != batch.Correction{Row: c.Row} })
	if !b.API.guardsPayrolls || r.Order.Draft || changed < 0 {
		return nil
	}
	denial := fmt.Errorf("row %d is from a batch that two users have approved, so only an operator's retry with an approver "+
		"can change its payee: %w", r.Rows[changed].Row, batch.ErrNotRetryable)
	if last.Draft {
		return denial
	}
	if last.Retry == nil {
		return nil
	}
	for _, id := range last.Retry.Of {
		earlier, _, err := batch.Submitted(ctx, b.API.engine, r.Tenant, id)
		if earlier.Draft || errors.Is(err, sdk.ErrNotFound) { // one that has expired may have been a draft
			return denial
		}
		if err != nil {
			return err
		}
	}
	return nil
}
