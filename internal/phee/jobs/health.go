package jobs

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
)

// Reads are health checks of the tenants' account systems, for handlers that work with them; see [sdk.Reads].
func Reads(systems Systems, tenants ...string) (checks []sdk.HandlerOption) {
	for _, tenant := range tenants {
		checks = append(checks, sdk.Reads("account system of "+tenant, func(ctx context.Context) error {
			system, known := systems(tenant)
			if !known {
				return errNoSystem
			}
			return system.Health(ctx)
		}))
	}
	return checks
}
