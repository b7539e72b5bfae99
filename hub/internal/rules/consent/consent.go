// Package consent records that a payer has accepted a request to pay. A flow can set its own variables on any path, such as a timeout,
// but it cannot write this record.
package consent

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/register"
)

const api = "payer.consent"

type record struct {
	Request string `json:"transactionId"`
}

func keyOf(payer tenant.Tenant, request string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: payer.ID, API: api, Key: request}
}

// Record stores the consent of a tenant's customer, if the tenant requires that. Call it before the flow learns of the consent.
func Record(ctx context.Context, engine register.RecordEngine, payer tenant.Tenant, request string) error {
	if !payer.Checks.RecordedConsent {
		return nil
	}
	once, err := register.Record(keyOf(payer, request), []byte(api), record{request})
	if err == nil {
		_, _, err = engine.CreateOnce(ctx, once)
	}
	return err
}

// Counts reports whether a flow's word that a payer has consented is enough, or is on record.
func Counts(ctx context.Context, engine register.RecordEngine, payer tenant.Tenant, request string) (bool, error) {
	if !payer.Checks.RecordedConsent {
		return true, nil
	}
	return register.ReadRecord(ctx, engine, keyOf(payer, request), &record{})
}
