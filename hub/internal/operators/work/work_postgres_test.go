//go:build integration || slow

package work

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestWorkOnPostgreSQL(t *testing.T) {
	onStore(t, func(t testing.TB) filled {
		address, err := ledgertest.PostgresFor(t).Schema(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return openStore(t, "pgx", address)
	})
}
