//go:build integration || slow

package webhook

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestRetentionCoversPausedDeliveriesAndOldAddressesOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	must(t, err)
	checkRetention(t, address)
}
