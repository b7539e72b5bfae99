//go:build integration || slow

package ops

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestPartsOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	mustSucceed(t, err)
	checkParts(t, openAt(t, address))
}
