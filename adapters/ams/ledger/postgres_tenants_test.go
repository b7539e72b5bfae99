//go:build integration || slow

package ledger_test

import (
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/platform/pgpool"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

const dropsSchema = "ignore_startup_parameters = search_path"

func openAs(t *testing.T, owner, address string) (*ledger.Ledger, error) {
	books, err := ledger.Open(t.Context(), ledger.Options{Path: address, Owner: owner, OnDown: func(error) {}})
	if err == nil {
		t.Cleanup(func() { _ = books.Close() })
	}
	return books, err
}

func newSchema(t *testing.T, server *ledgertest.Postgres) string {
	address, err := server.Schema(t.Context())
	must(t, err)
	return address
}

// releasedBooks makes books with the account alice, as a release without owners has left them.
func releasedBooks(t *testing.T, address string) {
	books := openNode(t, address)
	must(t, errors.Join(books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(100)}), books.Close()))
	db, err := sql.Open("pgx", address)
	must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(),
		`ALTER TABLE ledger_identity DROP COLUMN owner, DROP COLUMN exclusive; DROP FUNCTION post_after_marks;
		DROP TABLE account_attributes, operation_spans; DELETE FROM goose_db_version WHERE version_id > 4`)
	must(t, err)
}

func TestEachTenantHasItsOwnBooksBehindPgBouncer(t *testing.T) {
	t.Parallel()
	server := ledgertest.PostgresFor(t)
	for _, parameter := range []string{"", dropsSchema} {
		pooled, address := server.PgBouncerFor(t, "pool_mode = session", parameter), newSchema(t, server)
		green, err := openAs(t, "green", pooled(address))
		must(t, err)
		blue, err := openAs(t, "blue", pooled(newSchema(t, server)))
		must(t, err)
		must(t, green.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(100)}))
		if !hasAlice(t, green) || hasAlice(t, blue) || !hasAlice(t, openNode(t, address)) {
			t.Errorf("with %q, alice is not in the schema of her tenant alone", parameter)
		}
		for _, mode := range []string{"transaction", "statement", "transaction\nserver_round_robin = 1"} {
			pooled := server.PgBouncerFor(t, "pool_mode = "+mode, parameter)
			if _, err := openAs(t, "green", pooled(address)); !errors.Is(err, pgpool.ErrSharedSessions) {
				t.Errorf("with %q and the mode %s: %v", parameter, mode, err)
			}
		}
	}
}

func TestBooksThatPgBouncerPutIntoTheDefaultSchemaServeOneTenant(t *testing.T) {
	t.Parallel()
	server := ledgertest.PostgresFor(t)
	pooled, moved := server.PgBouncerFor(t, dropsSchema), newSchema(t, server)
	releasedBooks(t, server.URL(""))
	green, err := openAs(t, "green", pooled(newSchema(t, server)))
	must(t, err)
	if !hasAlice(t, green) {
		t.Error("the upgrade has lost the accounts")
	}
	for _, address := range []string{pooled(moved), pooled(server.URL(""))} {
		if _, err := openAs(t, "blue", address); !errors.Is(err, ledger.ErrOtherOwner) {
			t.Errorf("a second tenant got %v", err)
		}
	}
	for _, address := range []string{moved, pooled(moved)} { // once its schema has books, the pooler leads there too
		blue, err := openAs(t, "blue", address)
		must(t, err)
		if hasAlice(t, blue) {
			t.Error("a tenant with a schema of its own has the accounts of the default schema")
		}
	}
}

func TestBooksOnPostgreSQLBelongToOneTenant(t *testing.T) {
	t.Parallel()
	server := ledgertest.PostgresFor(t)
	address, released := newSchema(t, server), newSchema(t, server)
	green, err := openAs(t, "green", address)
	must(t, err)
	must(t, green.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(100)}))
	if _, err := openAs(t, "blue", address); !errors.Is(err, ledger.ErrOtherOwner) {
		t.Errorf("a second tenant got %v", err)
	}

	releasedBooks(t, released)
	for _, owner := range []string{"green", "blue"} {
		books, err := openAs(t, owner, released)
		must(t, err)
		if !hasAlice(t, books) || ledger.OwnerOf(books) != "green" {
			t.Errorf("books that were shared before the upgrade do not serve %s, or belong to %q", owner, ledger.OwnerOf(books))
		}
	}

	must(t, server.Kill())
	blue, err := openAs(t, "blue", address)
	must(t, err)
	must(t, server.Start(t.Context()))
	for _, err := range []error{holdAll("h")(t.Context(), blue), blue.Balance(t.Context(), "alice").Err()} {
		if !errors.Is(err, ledger.ErrOtherOwner) {
			t.Errorf("a second tenant that started during an outage got %v", err)
		}
	}
}

func TestIdleLedgersHoldNoConnectionToPostgreSQL(t *testing.T) {
	t.Parallel()
	server := ledgertest.PostgresFor(t)
	db, err := sql.Open("pgx", server.URL(""))
	must(t, err)
	defer db.Close()
	connections := func() (n int) {
		must(t, db.QueryRowContext(t.Context(), `SELECT count(*) FROM pg_stat_activity WHERE application_name = 'tenant'`).Scan(&n))
		return n
	}
	var all []*ledger.Ledger
	for range 20 {
		books, err := ledger.Open(t.Context(), ledger.Options{Path: newSchema(t, server) + "&application_name=tenant", Connections: 2})
		must(t, err)
		defer books.Close()
		must(t, books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(0)}))
		var reading sync.WaitGroup
		for range 8 {
			reading.Go(func() { hasAlice(t, books) })
		}
		reading.Wait()
		all = append(all, books)
	}
	if n := connections(); n > 2*len(all) {
		t.Errorf("%d ledgers have %d connections", len(all), n)
	}
	testkit.Eventually(t, "all connections are closed", func() bool { return connections() == 0 })
	for i, books := range all {
		must(t, credit(ams.Reference(fmt.Sprint(i)), "alice")(t.Context(), books))
	}
}
