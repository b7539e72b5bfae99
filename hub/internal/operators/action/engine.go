package action

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Engine is what actions need of the engine. Errors are gRPC statuses, with NOT_FOUND for an unknown key.
type Engine interface {
	batch.Engine
	Deploy(ctx context.Context, resources ...sdk.Resource) ([]sdk.Definition, error)
	PublishRemembered(ctx context.Context, m sdk.Message, memory time.Duration) (sdk.PublishOutcome, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
	SetVariables(ctx context.Context, elementInstanceKey int64, variables any) error
	MoveToken(ctx context.Context, processInstanceKey, elementInstanceKey int64, to string, variables any) error
	UpdateJobRetries(ctx context.Context, jobKey int64, retries int32) error
	ResolveIncident(ctx context.Context, incidentKey int64) error
	// Claim tells exactly one caller that it has bound a key.
	Claim(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) (first bool, err error)
	// Migrate moves an instance to a process definition. elements has the target element id for each source element id.
	Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error
}

// Poll calls done with a backoff of up to 100 ms, until it returns true or an error. Reaching the limit is no error.
func Poll(ctx context.Context, limit time.Duration, done func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for range (retry.Backoff{Min: 10 * time.Millisecond, Max: 100 * time.Millisecond}).Attempts(ctx) {
		if ok, err := done(ctx); ok || err != nil {
			return err
		}
	}
	return nil
}
