package inbox

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Recover receives a message again under the key of its recorded status, if a restore has lost it. It is idempotent.
func Recover(ctx context.Context, engine Engine, m contract.Inbound, recorded contract.InboundStatus) error {
	_, err := engine.Lookup(ctx, start{m, recorded}.onceKey())
	if errors.Is(err, sdk.ErrNotFound) {
		_, err = New(engine).receive(ctx, m, contract.InboundStatus{Key: recorded.Key, From: recorded.From})
	}
	return err
}
