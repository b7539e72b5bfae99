package reaper

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/current"
)

// Released is told that the hold of a payment was released; it may be told again.
type Released func(ctx context.Context, tenant, transactionID string) error

// Changed is told that a payment's status may be another one from now on; it may be told again.
type Changed func(context.Context, contract.EndedPayment) error

func (changed Changed) tell(ctx context.Context, view sdk.InstanceView) error {
	var payment contract.EndedPayment
	if err := json.Unmarshal(view.Variables, &payment); err != nil {
		return err
	}
	return changed(ctx, payment)
}

// holdReleased serves contract.JobHoldReleased.
func holdReleased(released Released) sdk.Handler {
	return sdk.Handle(contract.JobHoldReleased, func(ctx context.Context, job sdk.Job[contract.Request[contract.HoldPaymentRequest]]) sdk.Outcome[struct{}] {
		if err := released(ctx, job.Variables.Request.Tenant, job.Variables.Request.TransactionID); err != nil {
			return sdk.NotSent[struct{}](err)
		}
		return sdk.Done(struct{}{})
	})
}

// Tells passes releases on, for payments under these namespaces. Of a payment that the engine does not have nobody is told.
func Tells(engine Recorder, changed Changed, apis ...string) Released {
	return func(ctx context.Context, tenant, transactionID string) error {
		view, err := current.Find(ctx, engine, tenant, transactionID, apis)
		if errors.Is(err, sdk.ErrNotFound) {
			return nil
		}
		if err == nil {
			err = recordStatus(ctx, engine, view)
		}
		if err != nil {
			return err
		}
		return changed.tell(ctx, view)
	}
}
