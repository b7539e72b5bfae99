//go:build integration || slow

package ledger_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/platform/pglock"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestBooksOpenWhilePostgreSQLIsDown(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	earlier, address := sharedBooks(t, server)
	must(t, server.Kill())
	var down error
	books, err := ledger.Open(t.Context(), ledger.Options{Path: address, OnDown: func(cause error) { down = cause }})
	must(t, err)
	defer books.Close()
	request := ams.CreditRequest{Reference: "c", Account: "alice", Amount: usd(1)}
	for _, node := range []*ledger.Ledger{earlier, books} {
		if got := node.Credit(t.Context(), request); got.Kind() != ams.KindNotSent || down == nil {
			t.Errorf("the credit is %s, and Open reported %v", got, down)
		}
	}
	must(t, server.Start(t.Context()))
	others, _ := sharedBooks(t, server)
	var ids [3]string
	for i, node := range []*ledger.Ledger{earlier, books, others} {
		ids[i], err = node.Identity(t.Context())
		must(t, errors.Join(err, node.Credit(t.Context(), request).Err()))
	}
	if ids[0] != ids[1] || ids[0] == ids[2] {
		t.Errorf("the ids are %q; only the first two are of the same books", ids)
	}
}

func TestAWrongPostgreSQLAddressIsNoOutage(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	for wrong, address := range map[string]string{
		"schema":   server.URL("missing"),
		"database": strings.Replace(server.URL(""), "/postgres?", "/missing?", 1),
		"user":     strings.Replace(server.URL(""), "payhub@", "missing@", 1),
		"option":   strings.Replace(server.URL(""), "disable", "maybe", 1),
	} {
		books, err := ledger.Open(t.Context(), ledger.Options{Path: address, OnDown: func(error) {}})
		if err == nil {
			t.Errorf("the books opened with a wrong %s", wrong)
			must(t, books.Close())
		}
	}
}

func TestANodeThatFreezesInAMigrationLosesItsLockOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	must(t, err)
	proxy := newFreezer(t, address)
	db, err := sql.Open("pgx", proxy.address)
	must(t, err)
	defer db.Close()
	err = pglock.Lock{DB: db, Key: `hashtext('payhub ledger ' || current_schema())`}.Do(t.Context(), func(held context.Context) error {
		proxy.passes.Store(0)
		defer proxy.thaw()
		openNode(t, address)
		return held.Err()
	})
	if !errors.Is(err, pglock.ErrNotHeld) {
		t.Errorf("after another node has migrated, the frozen one got %v", err)
	}
}
