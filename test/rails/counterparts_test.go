//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// directoryAt is a counterpart that the hub calls only for a payment.
func directoryAt(address, more string) string {
	return fmt.Sprintf("directory: {url: %q, beneficiaryTypes: [PERSONAL_ID], %s}", address, more)
}

func TestAppliedSettingsNeitherDropTLSNorMoveASecret(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		secrets := t.TempDir()
		writeFile(t, filepath.Join(secrets, "KEY"), "swordfish")
		h := startDev(t, "--connectors.secrets", secrets)
		settingsAt := func(address string) string {
			const login = `oauth: {tokenUrl: "https://login.invalid", clientId: hub, clientSecret: "{{secrets.KEY}}"}`
			return settingsFile(t, tenantsWith(directoryAt(address, login)))
		}
		expectRejected := func(address, want string) {
			t.Helper()
			if code, _, errs := h.Command("config", "apply", settingsAt(address)); code == 0 || !strings.Contains(errs, want) {
				t.Errorf("%s: exit code %d and %s, want %q", address, code, errs, want)
			}
		}
		expectRejected("http://names.invalid", "greenbank.directory.url is not encrypted")
		h.run("config", "apply", settingsAt("https://names.invalid"))
		const moved = "the secret KEY would be used with other.invalid"
		expectRejected("https://other.invalid", moved)
		if diff := h.run("config", "apply", settingsAt("https://other.invalid"), "--allow-move", "--dry-run"); !strings.Contains(diff, moved) {
			t.Errorf("the approver sees %s", diff)
		}
	})
}

func TestAStoppedTenantAcceptsNoUnverifiedTransfer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		scheme := fmt.Sprintf("scheme: mojaloop, mojaloop: {hub: %q}", hubtest.NewServer(t, http.NotFoundHandler()).URL)
		address, safe := hubtest.FreeAddress(t), settingsFile(t, tenantsWith(scheme))
		args := []string{"--config", safe, "--scheme-listen", address}
		h := startDev(t, append(args, "--connectors.plaintextHosts", "[names.invalid]")...)
		h.run("config", "apply", settingsFile(t, tenantsWith(scheme+", "+directoryAt("http://names.invalid", "timeout: 1s"))))
		h.End(syscall.SIGTERM)
		h.Process = dev.Start(t, h.Data, args...)

		expectStopped := func(method, path string, want bool) {
			t.Helper()
			request, _ := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, nil) // The address is valid.
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			if (response.StatusCode == http.StatusServiceUnavailable) != want {
				t.Errorf("%s %s gets %d", method, path, response.StatusCode)
			}
		}
		expectStopped(http.MethodPost, "/transfers", true)
		expectStopped(http.MethodPut, "/transfers/1", false)
		h.run("config", "apply", safe)
		expectStopped(http.MethodPost, "/transfers", false)
	})
}
