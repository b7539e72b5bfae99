package batch

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// store keeps a record, once. A record is some rows, a held batch or a decision.
func store(ctx context.Context, engine Engine, key sdk.OnceKey, hash []byte, record any) (created bool, err error) {
	once, err := register.Record(key, hash, record)
	if err != nil {
		return false, err
	}
	return createOnce(ctx, engine, once)
}

// read decodes the variables of the instance with a key, and reports whether there is one.
func read(ctx context.Context, engine Engine, key sdk.OnceKey, into any) (found bool, err error) {
	return register.ReadRecord(ctx, engine, key, into)
}
