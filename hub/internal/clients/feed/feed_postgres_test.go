//go:build integration || slow

package feed_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestALimitedViewerSkipsTheEventsOfOthersOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	must(t, err)
	checkTopics(t, address)
}

func TestACursorContinuesOrFailsOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	checkCursors(t, func(t *testing.T) string {
		address, err := server.Schema(t.Context())
		must(t, err)
		return address
	})
}
