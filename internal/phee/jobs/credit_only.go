package jobs

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// OnlyWithLegs keeps the workers of flows without legs from crediting at a credit-only system, because they repeat their requests.
func OnlyWithLegs(system ams.System) ams.System {
	if !system.Capabilities().CreditOnly {
		return system
	}
	return onlyWithLegs{system}
}

type onlyWithLegs struct{ ams.System }

// Credit implements ams.System.
func (s onlyWithLegs) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	if _, hasLegs := admitted.From(ctx); !hasLegs {
		return ams.Rejected[ams.Receipt](ams.CodeUnsupported, "a credit-only account system needs a flow with legs")
	}
	return s.System.Credit(ctx, request)
}
