package lateresults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Reserve keeps a refund that succeeded late from being booked if others have given the payment back meanwhile. It does
// nothing for a payment that is no refund.
func (j judge) Reserve(ctx context.Context, variables map[string]json.RawMessage) error {
	text, err := json.Marshal(variables)
	terms := observer.FromVariables(text, true).Terms
	if err != nil || terms.RefundOf == "" {
		return err
	}
	request, err := j.engine.Lookup(ctx, sdk.OnceKey{Tenant: terms.Tenant, API: entry.APIRefund, Key: terms.CorrelationID})
	var asked struct {
		Original string `json:"originalTransactionId"`
	}
	if err == nil {
		err = json.Unmarshal(request.Variables, &asked)
	}
	if err == nil {
		original := sdk.OnceKey{Tenant: terms.PayeeTenant, API: entry.APITransfer, Key: asked.Original}
		if terms.PayeeTenant == "" {
			original.Tenant, original.API = terms.Tenant, contract.APISchemeTransfers
		}
		err = current.ReserveRefund(ctx, j.engine, original, observer.Refund{
			TransactionID: terms.CorrelationID, TransferID: terms.TransactionID, Tenant: terms.Tenant, Amount: terms.Amount,
		})
	}
	switch {
	case errors.Is(err, current.ErrOverRefund):
		return fmt.Errorf("%w: this is a refund, and %w; have its credit reversed, or recover it outside and dismiss the message",
			inbox.ErrNotDone, err)
	case errors.Is(err, sdk.ErrNotFound):
		return nil
	}
	return err
}
