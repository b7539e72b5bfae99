//go:build integration || slow

package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestCommandsShowStaffWhatTheConsoleDoes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		transaction, instance := h.pay("first")
		batch := h.want(http.StatusCreated, h.client("payroll", "--tenant", "greenbank")("POST /v1/batches", batchToBlue(""))).field("id")
		time.Sleep(2 * time.Second)
		for _, user := range []string{"operator", "green-operator", "approver", "viewer", "green-viewer"} {
			for _, command := range []string{
				"batch show " + batch + " --tenant greenbank --watch", "batch result " + batch, "batch held",
				"transfer show " + transaction, "transfer list", "transfer suspense", "instance show " + instance, "instance list",
				"action list", "break list", "inbox list", "incident list", "job list", "timer list", "task list",
				"place list", "rail list", "webhook list", "topology",
			} {
				if out := h.run(user, strings.Fields(command)...); strings.HasSuffix(user, "viewer") && strings.Contains(out, greenPhone) {
					t.Errorf("%s shows a phone number to %s", command, user)
				}
			}
		}
		out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("operator")}, "payment", "show", "req_UNKNOWN")
		if strings.Contains(out, "permission") || strings.Contains(h.log.String(), `management="GET /channel/transfer/`) {
			t.Errorf("payment show has tried a route that is not for staff: %s\n%s", out, h.log.String())
		}
		h.want(http.StatusForbidden, h.as("red-operator", "GET /batch/Summary/"+batch, "", "Platform-TenantId", "greenbank"))
		h.want(http.StatusNotFound, h.as("red-operator", "GET /batch/Summary/"+batch, "", "Platform-TenantId", "redbank"))
		if out, code := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("red-operator")}, "instance", "show", instance); code == 0 {
			t.Errorf("another tenant's operator sees %s", out)
		}
	})
}
