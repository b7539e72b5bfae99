//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// Only payhub dev can move its clock, so it leaves the data folder for the server.
func TestDoctorReportsAPartitionWhoseTimeIsAhead(t *testing.T) {
	const finding = "ahead of this node's clock"
	hubtest.Test(t, func(t *testing.T) {
		v := startV2(t, "migration_boundary.bpmn")
		v.must(http.StatusNoContent, "PUT /v2/clock", fmt.Sprintf(`{"timestamp":%d}`, time.Now().Add(3*time.Minute).UnixMilli()))
		v.create("old", `,"variables":{"key":"k"}`)
		v.hub.End(syscall.SIGTERM)

		server := dev.StartCommand(t, v.hub.Data, "server", "--engine.data", v.hub.Data, "--gateway.security.mode", "none")
		if _, out, _ := server.Command("doctor"); !strings.Contains(out, finding) || !strings.Contains(out, "ClockAhead") {
			t.Errorf("doctor prints:\n%s", out)
		}
	})
}
