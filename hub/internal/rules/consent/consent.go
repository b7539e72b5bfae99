// Package consent records that a payer has accepted a request to pay. A flow can set its own variables on any path, such as a timeout,
// but it cannot write this record. The package also carries the one-time password by which a payer consents at a payee's device.
package consent

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

const api = "payer.consent"

type record struct {
	// The operations store takes an instance with the variable transactionId for a payment.
	Request string `json:"requestId"`
}

func keyOf(tenant, request string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: api, Key: request}
}

// Record stores the consent of a tenant's customer. Call it before the flow learns of the consent.
func Record(ctx context.Context, engine register.RecordEngine, tenant, request string) error {
	once, err := register.Record(keyOf(tenant, request), []byte(api), record{request})
	if err == nil {
		_, _, err = engine.CreateOnce(ctx, once)
	}
	return err
}

// IsRecorded reports whether a payer's consent to a request is on record.
func IsRecorded(ctx context.Context, engine register.RecordEngine, tenant, request string) (bool, error) {
	return register.ReadRecord(ctx, engine, keyOf(tenant, request), &record{})
}
