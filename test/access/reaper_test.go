//go:build integration || slow

package access

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestCancelledReaperRestarts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		active := func() []string {
			return h.as("operator", "GET /api/v1/instances?state=ACTIVE&processDefinitionId=hold-reaper", "").values("processInstanceKey")
		}
		time.Sleep(2 * time.Second)
		for range 2 {
			cancelled := h.instance("hold-reaper")
			h.want(http.StatusOK, h.as("operator", "POST /api/v1/instances/"+cancelled+"/cancel", `{"reason":"test"}`))
			time.Sleep(time.Minute + 2*time.Second)
			if now := active(); len(now) != 3 || slices.Contains(now, cancelled) {
				t.Fatalf("three tenants have the reapers %v after %s was cancelled", now, cancelled)
			}
		}
		h.want(http.StatusNoContent, h.as("worker", "PUT /v2/element-instances/"+h.instance("hold-reaper")+"/variables",
			`{"variables":{"every":null}}`))
		time.Sleep(12 * time.Minute)
		health := h.send(http.DefaultClient, h.Management, "GET /health/ready", "").body
		if !strings.Contains(health, "hold-reaper") {
			t.Errorf("a reaper has an incident, and health is %s", health)
		}
	})
}
