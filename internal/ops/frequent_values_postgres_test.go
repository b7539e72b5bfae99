//go:build integration || slow

package ops

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestFrequentValuesOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	mustSucceed(t, err)
	checkFrequentValues(t, openAt(t, address))
}
