// Package backpressure applies the gateway's admission control to new payments.
package backpressure

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gateway"
)

// Gateway is the engine's gateway in this process.
type Gateway struct{ *gateway.Server }

// Admit rejects a new payment while its partitions are overloaded. Otherwise the caller calls release once the payment is created.
func (g Gateway) Admit(o sdk.Once) (release func(), err error) {
	c := gateway.Creation{
		Tenant: o.Tenant, Partition: g.IdempotencyPartition(o.Tenant, o.API, o.Key), MaxJobWait: o.MaxJobWait, Calls: o.Calls,
	}
	if target := g.MoveTarget(o.Tenant, o.API, o.Key); target != 0 {
		// The home counts too: it records the key, and runs a payment that cannot move.
		if err := g.Admission.Check(c); err != nil {
			return nil, err
		}
		c.Partition = target
	}
	if o.ProcessID == "" { // the early check, before the body is parsed, creates nothing
		return func() {}, g.Admission.Check(c)
	}
	return g.Admission.Enter(c)
}
