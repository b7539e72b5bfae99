package places

import (
	"context"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/gate"
)

// probeReference names an operation that is never sent. A provider that responds to a query by callback calls probePath.
const (
	probeReference = "payhub-probe"
	probePath      = CallbackPath + "probe"
)

// OfRail returns a rail's entry for the directory. hub is the hub's public address.
func OfRail(c *Configured, hub string) *Place {
	var address, account string
	if identified, ok := c.Rail.(rail.Identifier); ok {
		address, account = identified.Identity()
	}
	identity := Identity(c.Kind, address, account)
	return &Place{
		Place: c.Place, Kind: c.Kind, Host: HostOf(address), Gate: c.Gate, rail: c,
		Identify: func(context.Context) (string, error) { return identity, nil },
		Probe:    func(ctx context.Context) gate.Response { return probeRail(ctx, c, hub) },
	}
}

// probeRail queries an operation that was never sent. A scheme's queries need a payment, so its waiting payments are its only probes.
func probeRail(ctx context.Context, c *Configured, hub string) gate.Response {
	can, err := c.capabilities.Get(ctx, c.Rail.Capabilities)
	if err != nil {
		return gate.Unavailable
	}
	if can.Quotes || len(can.Operations) == 0 {
		return gate.NoEvidence
	}
	op := rail.Operation{Reference: probeReference, Kind: can.Operations[0], SentAt: c.Now(), Deadline: c.Now()}
	if hub != "" {
		op.CallbackURL = strings.TrimSuffix(hub, "/") + probePath
	}
	result := c.Rail.Query(ctx, op)
	if ctx.Err() != nil {
		return gate.Unavailable
	}
	return executor.ResponseOf(result, gate.NoEvidence)
}
