package operations

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
)

// approveBatch starts a batch that is held as a possible duplicate.
func (a *API) approveBatch(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	decision := batch.Decision{Approved: true, By: action.By, NewRowsOnly: action.Kind == contract.ActionApproveNewRows}
	switch err := batch.Decide(ctx, a.engine, t.Tenant, t.Batch, decision); {
	case errors.Is(err, sdk.ErrNotFound):
		return absent(failed("the tenant has no such batch pending approval")), nil
	case errors.Is(err, sdk.ErrKeyReused):
		return failed("another decision on the batch was made in the meantime"), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return succeeded("the batch is being paid"), nil
}
