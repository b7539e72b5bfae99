//go:build integration || slow

package ops

import (
	"errors"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestIndexesAreBuiltBesideWrites(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	mustSucceed(t, err)
	s, other := openAt(t, address), openAt(t, address)
	pending := func() []string {
		conn, err := s.read.Conn(t.Context())
		mustSucceed(t, err)
		defer conn.Close()
		statements, err := pendingIndexes(t.Context(), conn)
		mustSucceed(t, err)
		return statements
	}
	if statements := pending(); len(statements) > 0 {
		t.Errorf("a new store lacks %q", statements)
	}
	addPayments(t, s, 1, 1, 1000, "271", "273")
	execute(t, s, "DROP INDEX payments_owed")

	// An open write holds the build up. The index is invalid meanwhile, and stays so when the build is cancelled.
	const builder = "pg_stat_activity WHERE query LIKE '%INDEX CONCURRENTLY payments_owed %' AND wait_event_type = 'Lock'"
	write, err := other.write.BeginTx(t.Context(), nil)
	mustSucceed(t, err)
	_, err = write.ExecContext(t.Context(), "UPDATE payments SET failures = 1")
	mustSucceed(t, err)
	built := make(chan error)
	go func() { built <- s.buildIndexes(t.Context(), true) }()
	testkit.Eventually(t, "the build waits", func() bool { return countOf(t, s, builder) == 1 })
	addPayments(t, s, 2, 1, 1000, "271", "273")
	if err := other.buildIndexes(t.Context(), true); !errors.Is(err, errBuilding) {
		t.Errorf("a second node's build gives %v", err)
	}
	execute(t, s, "SELECT pg_cancel_backend(pid) FROM "+builder)
	if err := <-built; err == nil || len(pending()) != 2 {
		t.Errorf("the cancelled build gives %v, and leaves %q", err, pending())
	}
	mustSucceed(t, write.Rollback())

	execute(t, s, "CREATE INDEX payments_tenant ON payments (tenant)")
	execute(t, s, "ALTER TABLE event_topics ADD PRIMARY KEY (partition, position, topic)")
	other.completeIndexes()
	const replaced = "pg_indexes WHERE indexname IN ('payments_tenant', 'event_topics_pkey')"
	if statements := pending(); len(statements) > 0 || countOf(t, s, replaced) > 0 {
		t.Errorf("the second build leaves %q, or a replaced index", statements)
	}
}
