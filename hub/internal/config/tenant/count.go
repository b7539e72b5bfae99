package tenant

import (
	"fmt"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/failure"
)

// maxTenants is the number that a node is tested to serve in 1 GiB. Settings in the log are never checked against it: a site that has
// more from an earlier release must start, so that it can change them.
const maxTenants = 1000

// checkTenantCount rejects a number of tenants that exceeds both the limit and the number in force.
func checkTenantCount(count, inForce int) error {
	if count <= max(maxTenants, inForce) {
		return nil
	}
	return fmt.Errorf("hub.tenants has %d tenants, and a hub serves at most %d: serve the others from another hub", count, maxTenants)
}

func checkTenantsOfFile(c *config.Loaded) error {
	if err := checkTenantCount(len(c.Hub.Tenants), 0); err != nil {
		return failure.Usage("configuration", err.Error(),
			"if an earlier release has applied them with payhub config apply, shorten only the file")
	}
	return nil
}
