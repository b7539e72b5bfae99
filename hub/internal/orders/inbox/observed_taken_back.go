package inbox

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// markTakenBack puts an incoming transfer in doubt that the scheme aborted after its payee was credited.
func (w *work) markTakenBack(ctx context.Context, owner *owner) error {
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if p := observer.Of(view); p.Terms.Incoming {
		return w.markIncoming(ctx, p)
	}
	var v struct { // of flows that begin with the quote, such as Payment Hub EE's
		contract.EndedPayment
		TransferID string `json:"incomingTransferId"`
	}
	_ = json.Unmarshal(view.Variables, &v) // a flow with other variables is not one of these
	if v.TransferID != w.m.Aliases[0].Key || observer.Of(view).Steps().Credit.Outcome != contract.Done {
		return nil
	}
	if _, err := w.lead(ctx, v.EndedPayment); err != nil {
		return err
	}
	// A request to pay knows the transfer by its own id, which may differ from the transaction's.
	err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILate, Key: v.TransferID}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	return err
}

// markIncoming is markTakenBack for a payment that began with the transfer.
func (w *work) markIncoming(ctx context.Context, p *observer.Payment) error {
	if p.Status().State != contract.Committed {
		return nil
	}
	err := w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILate, Key: p.Terms.TransactionID}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	if err == nil {
		w.s.After = w.s.Instance
	}
	return err
}
