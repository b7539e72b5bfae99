// Package register keeps small append-only records that all nodes share, such as the pause of a rail. A register is the journal of an
// instance that ends at once. The engine's log orders its entries, and it expires like an idempotency key unless it is pinned.
package register

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows"
)

// Engine is what a register needs; *sdk.Client is one.
type Engine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Register is one record. It exists from its first entry on.
type Register struct {
	Engine Engine
	Key    sdk.OnceKey
}

// Read returns the entries, oldest first. Some are the engine's own, so select them by their names.
func (r Register) Read(ctx context.Context) ([]sdk.JournalEntry, error) {
	view, err := r.Engine.Lookup(ctx, r.Key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	return view.Journal, err
}

// Append appends entries in order, each with the register's instance.
func (r Register) Append(ctx context.Context, entries ...sdk.Append) error {
	about := map[string]string{"register": r.Key.API, "tenantId": r.Key.Tenant}
	instance, _, err := r.Engine.CreateOnce(ctx, sdk.Once{
		OnceKey: r.Key, BodyHash: []byte(r.Key.API), ProcessID: flows.PaymentRecord, Variables: about,
		Journal: &sdk.Journal{Name: r.Key.API, Variables: about},
	})
	for _, entry := range entries {
		if err != nil {
			break
		}
		entry.Instance = instance.Key
		_, _, err = r.Engine.AppendJournal(ctx, entry)
	}
	return err
}

// IsUndeployed reports whether an append has failed because the flow of registers is not deployed yet.
func IsUndeployed(err error) bool { return status.Code(err) == codes.NotFound }

// Pin is the entry that keeps a register for ever.
func Pin() sdk.Append {
	return sdk.Append{Name: record.JournalPin, Variables: struct{}{}, Unique: true}
}
