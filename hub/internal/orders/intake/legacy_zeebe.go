package intake

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
)

// startOnZeebe starts a flow on a plain Zeebe, which has no idempotency keys. The money still moves once, because every reference at
// an account system derives from the payment's id.
func (s *Service) startOnZeebe(ctx context.Context, once sdk.Once) (Accepted, error) {
	if len(once.Companions) > 0 {
		const why = "the engine behind this hub is a plain Zeebe, which cannot look up payments, " +
			"so callbacks are not available; nothing was started"
		return Accepted{}, &UnsupportedError{Field: FieldCallback, Reason: why}
	}
	if _, err := s.Engine.Create(ctx, once.ProcessID, once.Variables); err != nil {
		return Accepted{}, explainUndeployed(once, err)
	}
	s.Log.Warn("the engine is a plain Zeebe: a repeated request starts its flow again, and payments cannot be looked up")
	return Accepted{Key: once.OnceKey, OnZeebe: true}, nil
}
