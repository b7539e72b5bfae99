package notes

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// instanceNotes are notes in the engine's log.
type instanceNotes struct {
	engine *sdk.Client
	tenant string
}

// InInstances keeps the notes of one tenant's account system in the engine's log, as ended instances of flows.AccountNote under an
// idempotency key each. The log decides who wrote first, across gateways, workers and restarts. They are kept for as long as
// idempotency keys are (engine.idempotency.retention), which must be longer than anybody repeats an operation. A plain Zeebe
// has no such keys: every note then fails with sdk.ErrNotSupported, and nothing is sent.
func InInstances(engine *sdk.Client, tenant string) guard.Notes {
	return instanceNotes{engine: engine, tenant: tenant}
}

func (n instanceNotes) key(name string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: n.tenant, API: apiNote, Key: name}
}

// Once writes a register unless it has been written.
func (n instanceNotes) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	hash := sha256.Sum256(value)
	_, created, err := n.engine.CreateOnce(ctx, sdk.Once{
		OnceKey: n.key(name), BodyHash: hash[:], ProcessID: flows.AccountNote, Variables: note{Note: string(value)},
	})
	switch {
	case err == nil:
		return value, created, nil
	case !errors.Is(err, sdk.ErrKeyReused):
		return nil, false, err
	}
	there, err = n.Read(ctx, name)
	if err == nil && there == nil {
		err = fmt.Errorf("intent record %s was written but cannot be found", name)
	}
	return there, false, err
}

// Read reads a register.
func (n instanceNotes) Read(ctx context.Context, name string) ([]byte, error) {
	view, err := n.engine.Lookup(ctx, n.key(name))
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if len(view.Journal) > 0 { // the name is bound to a payment, and the note is the key of its hold
		return []byte(contract.Key(observer.Of(view).Terms.TransactionID, contract.OpHold)), nil
	}
	var kept note
	if err := json.Unmarshal(view.Variables, &kept); err != nil {
		return nil, fmt.Errorf("intent record %s cannot be read: %w", name, err)
	}
	if kept.Note == "" {
		return nil, fmt.Errorf("intent record %s has no content", name)
	}
	return []byte(kept.Note), nil
}
