package tenant

import "fmt"

// maxTenants is the number that a node is tested to serve in 1 GiB. Settings in the log are never checked against it: a site that has
// more from an earlier release must start, so that it can change them.
const maxTenants = 1000

// CheckCount rejects a number of tenants that exceeds both the limit and the number in force.
func CheckCount(count, inForce int) error {
	if count <= max(maxTenants, inForce) {
		return nil
	}
	return fmt.Errorf("hub.tenants has %d tenants, and a hub serves at most %d: serve the others from another hub", count, maxTenants)
}
