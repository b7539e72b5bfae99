//go:build integration || slow

package ops

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestWalksOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	mustSucceed(t, err)
	checkWalks(t, openAt(t, address))
}
