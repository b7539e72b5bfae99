//go:build integration || slow

package ops

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestSearchesOnPostgreSQL(t *testing.T) {
	checkSearches(t, func() string {
		address, err := ledgertest.PostgresFor(t).Schema(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return address
	})
}
