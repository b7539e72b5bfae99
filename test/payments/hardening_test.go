//go:build integration || slow

package payments_test

import (
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAForeignPageCannotUseADevHub(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		before := p.Money()
		payment := []string{"Platform-TenantId: " + dev.PayerBank, "X-CorrelationID: page", "Content-Type: application/json"}
		for _, foreign := range []string{"Origin: https://other.example", "Host: other.example"} {
			if a := p.Ask(http.MethodPost, "/channel/transfer", dev.TransferBody("1.00", "USD"), append(payment, foreign)...); a.Status != http.StatusForbidden {
				t.Errorf("a payment with %s: %d %s", foreign, a.Status, a.Body)
			}
		}
		p.Addresses.HTTP, p.Addresses.Management = p.Addresses.Management, p.Addresses.HTTP
		if a := p.Ask(http.MethodPost, "/actuator/partitions/pauseProcessing", "", "Origin: https://other.example"); a.Status != http.StatusForbidden {
			t.Errorf("a pause: %d %s", a.Status, a.Body)
		}
		p.Addresses.HTTP, p.Addresses.Management = p.Addresses.Management, p.Addresses.HTTP
		if after := p.Money(); after != before {
			t.Errorf("the ledgers went from %s to %s", before, after)
		}
	})
}

// Only the binary sets its umask.
func TestTheDataFolderIsPrivate(t *testing.T) {
	data := t.TempDir()
	if err := os.Chmod(data, 0o755); err != nil {
		t.Fatal(err)
	}
	p := dev.Start(t, data)
	p.AwaitEnd(p.Begin("private", dev.TransferBody("1.00", "USD")))
	files := 0
	_ = filepath.Walk(data, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return nil // the running node has deleted it
		}
		if files++; info.Mode()&0o007 != 0 || path != data && info.Mode()&0o070 != 0 {
			t.Errorf("%s has the mode %s", path, info.Mode())
		}
		return nil
	})
	if files < 10 {
		t.Errorf("%s has only %d files", data, files)
	}
}

func TestACallerAboveItsRateGets429(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--gateway.security.rateLimit", "1", "--gateway.security.maxConnections", "100")
		for range 100 {
			if a := p.Ask(http.MethodGet, "/v2/topology", ""); a.Status == http.StatusTooManyRequests && strings.Contains(a.Body, "rateLimit") {
				return
			}
		}
		t.Error("100 requests in a row were served")
	})
}
