package batch

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
)

// varStoredAs is the variable in which a record has its own idempotency key, so that [RecoverRecord] can store it again.
const varStoredAs = "storedAs"

type storedAs struct {
	Tenant string `json:"tenantId"`
	API    string `json:"api"`
	ID     string `json:"id"`
	Hash   []byte `json:"hash"`
}

// store keeps a record, once, as the variables of an instance that ends at once. A record is some rows, a held batch or a decision.
func store(ctx context.Context, engine Engine, key sdk.OnceKey, hash []byte, record any) (created bool, err error) {
	text, err := json.Marshal(record)
	if err != nil {
		return false, err
	}
	var variables map[string]json.RawMessage
	if err := json.Unmarshal(text, &variables); err != nil {
		return false, err
	}
	if variables[varStoredAs], err = json.Marshal(storedAs{key.Tenant, key.API, key.Key, hash}); err != nil {
		return false, err
	}
	return createOnce(ctx, engine, sdk.Once{OnceKey: key, BodyHash: hash, ProcessID: flows.BatchPart, Variables: variables})
}

// read decodes the variables of the instance with a key, and reports whether there is one.
func read(ctx context.Context, engine Engine, key sdk.OnceKey, into any) (found bool, err error) {
	view, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, json.Unmarshal(view.Variables, into)
}
