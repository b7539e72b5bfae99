//go:build integration || slow

package payments_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAMemberOfAClusterRefusesALedgerFile(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		r := dev.Run(t, nil, append([]string{
			"server", "--engine.data", t.TempDir(), "--hub.tenants", "[greenbank]", "--operations.store", "none",
			"--gateway.security.mode", "none", "--audit.waived", "true",
			"--engine.clusterSize", "3", "--engine.initialContactPoints", "[" + hubtest.FreeAddress(t) + "]",
			"--node-listen", "127.0.0.1:0", "--gossip-listen", "127.0.0.1:0",
		}, dev.FreePorts()...)...)
		if r.Code == 0 || !strings.Contains(r.Err, "ledger of greenbank") || !strings.Contains(r.Err, "postgres://") {
			t.Errorf("%+v, want an error that names the fix", r)
		}
	})
}
