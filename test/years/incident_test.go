//go:build slow

package years

import (
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnIncidentWithoutRetriesCostsNoApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.start()
		s.runApproved(admin, "deploy "+filepath.Join(dev.Root(), "examples/standing-order")) // It has no grant.
		s.pass(time.Until(time.Date(2000, time.January, 1, 9, 0, 0, 0, time.UTC)))
		key := regexp.MustCompile(`\d{16}`).FindString(s.until("JOB_NO_RETRIES", operator, "incident list"))
		s.expectRefusal("no approval was requested", operator, "incident resolve", key)
		s.run(operator, "incident resolve", key, "--reason test")
	})
}
