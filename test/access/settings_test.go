//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestOnlyAnAdministratorChangesTheSettings(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := start(t, newProvider(t), "--exporters", "[{kind: file, dir: "+dir+"}]")
		const body = `{"reason":"pinkbank joins","document":"hub.tenants: [greenbank, bluebank, redbank, pinkbank]"}`
		h.want(http.StatusForbidden, h.as("operator", "POST /api/v1/settings", body))
		h.want(http.StatusOK, h.as("administrator", "POST /api/v1/settings", body))
		h.wantExported(dir, `apply-settings.*pinkbank joins`)

		worker := h.dial(sdk.WithToken(h.idp.Token("worker", "worker")))
		history, err := worker.Lookup(t.Context(), sdk.OnceKey{Tenant: "operations", API: "settings", Key: "history"})
		h.must(err)
		entry := sdk.Append{Instance: history.Key, Name: auth.SettingsEntryPrefix + "version 2", Variables: struct{}{}}
		if _, _, err := worker.AppendJournal(t.Context(), entry); status.Code(err) != codes.PermissionDenied {
			t.Errorf("a worker's version gets %v", err)
		}
	})
}

func TestTheExpiryOfAClientsLastKeyIsAMetric(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		h.apikey("create", "shop", "--tenant", "greenbank", "--expires", "1h")
		h.apikey("rotate", "shop", "--expires", "240h")
		metrics := h.send(http.DefaultClient, h.Management, "GET /metrics", "", "Authorization", "Bearer "+h.idp.Token("monitor", "monitor"))
		_, sample, _ := strings.Cut(metrics.body, `payhub_api_key_expiry_timestamp_seconds{client="shop"} `)
		var at float64
		_, err := fmt.Sscan(sample, &at)
		if left := time.Until(time.Unix(int64(at), 0)).Round(time.Hour); err != nil || left != 240*time.Hour {
			t.Errorf("the key expires in %s (%v)", left, err)
		}
	})
}
