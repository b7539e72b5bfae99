package register

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
)

// VarStoredAs is the variable in which a [Record] has its [StoredAs].
const VarStoredAs = "storedAs"

// StoredAs is a record's own idempotency key, under which a recovery stores it again.
type StoredAs struct {
	Tenant string `json:"tenantId"`
	API    string `json:"api"`
	ID     string `json:"id"`
	Hash   []byte `json:"hash"`
}

// Record returns the start that stores a value once, as the variables of an instance that ends at once. Unlike a register, a record
// never changes, and the recovery after a restore brings it back.
func Record(key sdk.OnceKey, hash []byte, value any) (sdk.Once, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return sdk.Once{}, err
	}
	var variables map[string]json.RawMessage
	if err := json.Unmarshal(text, &variables); err != nil {
		return sdk.Once{}, err
	}
	variables[VarStoredAs], err = json.Marshal(StoredAs{key.Tenant, key.API, key.Key, hash})
	return sdk.Once{OnceKey: key, BodyHash: hash, ProcessID: flows.BatchPart, Variables: variables}, err
}

// RecordEngine is what records need; *sdk.Client is one.
type RecordEngine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// ReadRecord decodes the variables of the instance with a key, and reports whether there is one.
func ReadRecord(ctx context.Context, engine RecordEngine, key sdk.OnceKey, into any) (found bool, err error) {
	view, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, json.Unmarshal(view.Variables, into)
}
