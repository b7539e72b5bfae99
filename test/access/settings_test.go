package access

import (
	"net/http"
	"testing"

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
