package main

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub"
)

// sandboxRail stands in for the client of a provider. It accepts every payout, and pays nobody.
type sandboxRail struct {
	// ReceiptPrefix comes from the rail's entry in the configuration.
	ReceiptPrefix string `koanf:"receiptPrefix" setting:"public"`
}

func openSandboxRail(_ hub.RailEntry, settings sandboxRail) (rail.Rail, error) {
	if settings.ReceiptPrefix == "" {
		return nil, errors.New("receiptPrefix is missing")
	}
	return settings, nil
}

// Capabilities implements rail.Rail. Declare Idempotent only if your provider executes a reference at most once.
func (sandboxRail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Idempotent: true}, nil
}

// Send implements rail.Rail.
func (r sandboxRail) Send(_ context.Context, op rail.Operation) rail.Result {
	return rail.Result{State: rail.Done, ProviderReference: r.ReceiptPrefix + op.Reference}
}

// Query implements rail.Rail. The sandbox remembers nothing, so the hub sends the operation again.
func (sandboxRail) Query(context.Context, rail.Operation) rail.Result {
	return rail.Result{State: rail.None}
}
