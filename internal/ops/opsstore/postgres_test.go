//go:build integration || slow

package opsstore_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"pgregory.net/rapid"
)

// TestPostgreSQL is every test that needs a server: they share one.
func TestPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	schema := func(t rapid.TB) string {
		t.Helper()
		address, err := server.Schema(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return address
	}
	t.Run("holds what SQLite holds", func(t *testing.T) { sameInBoth(t, schema) })
	t.Run("every method agrees with SQLite", func(t *testing.T) { everyMethodAgrees(t, schema(t)) })
	t.Run("answers what SQLite answers", func(t *testing.T) {
		store := open(t, schema(t))
		defer store.Close()
		questions(t, store)
	})
	t.Run("hostile searches", func(t *testing.T) {
		store := open(t, schema(t))
		defer store.Close()
		hostileSearches(t, store)
	})
	t.Run("rules of access", func(t *testing.T) { rulesOfAccess(t, "pgx", func() string { return schema(t) }) })
	t.Run("packed rows", func(t *testing.T) { packedRows(t, schema(t), payment.CurrentRules) })
	t.Run("packed rows under the first rules", func(t *testing.T) { packedRows(t, schema(t), payment.FirstRules) })
	t.Run("a migration outlasts its caller", func(t *testing.T) { migratesAfterATimeout(t, schema(t)) })
	t.Run("a rewind", func(t *testing.T) { rewinds(t, 4, schema) })
	t.Run("long histories", func(t *testing.T) { longHistories(t, func() string { return schema(t) }) })
	t.Run("texts too long for an index", func(t *testing.T) { awkwardTexts(t, schema(t)) })
	t.Run("a record that the server rejects", func(t *testing.T) { unstorableRecord(t, schema(t)) })
	t.Run("through PgBouncer", func(t *testing.T) { throughPgBouncer(t, schema(t)) })
	t.Run("a search that would read everything", func(t *testing.T) { tooMuch(t, server, schema(t)) })
	t.Run("two nodes write each record once", func(t *testing.T) { twoWriters(t, schema(t)) })
	t.Run("three nodes write about one payment", func(t *testing.T) { lateFromThreeNodes(t, schema(t)) })
	t.Run("a disk that is full", func(t *testing.T) { fullDisk(t, server, schema(t)) })
	t.Run("a server that is away", func(t *testing.T) { serverAway(t, server, schema(t)) })
}

// sameInBoth fills a file and a server with the same records, cut differently, and asks both the same questions.
func sameInBoth(t *testing.T, schema func(rapid.TB) string) {
	dir, n := t.TempDir(), 0
	few(t, 12, func(t *rapid.T) {
		n++
		records := draw(t)
		file := open(t, filepath.Join(dir, fmt.Sprint(n, ".db")))
		defer file.Close()
		send(t, file, records, func(int) bool { return true })
		server := open(t, schema(t))
		defer server.Close()
		flushes := rapid.SliceOfN(rapid.Bool(), len(records), len(records)).Draw(t, "flushes")
		send(t, server, records, func(i int) bool { return flushes[i] || i == len(records)-1 })
		if diff := cmp.Diff(content(t, file), content(t, server)); diff != "" {
			t.Fatal(diff)
		}
	})
}

// twoWriters has two nodes that both believe to lead a partition.
func twoWriters(t *testing.T, address string) {
	records := many(60)
	var writing sync.WaitGroup
	for node := range 2 {
		store := open(t, address)
		defer store.Close()
		writing.Go(func() { send(t, store, records, func(i int) bool { return i%(5+2*node) == 0 || i == len(records)-1 }) })
	}
	writing.Wait()
	store := open(t, address)
	defer store.Close()
	if diff := cmp.Diff(wanted(t, records), content(t, store)); diff != "" {
		t.Error(diff)
	}
}

// interrupted writes half of the records, breaks something, and expects that writing and asking fail with a reason; then mends it and
// expects that the same exporter goes on as if nothing had been.
func interrupted(t *testing.T, address, reason string, destroy, mend func() error) {
	t.Helper()
	store := open(t, address)
	defer store.Close()
	records := many(60)
	e := opsstore.New(store)
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(e.Configure(export.Context{Partition: 1}))
	must(e.Open(ctx))
	exportSome := func(records []record.Record) {
		for i := range records {
			if opsstore.Accept(&records[i]) {
				must(e.Export(ctx, &records[i]))
			}
		}
	}
	half := len(records) / 2
	exportSome(records[:half])
	_, err := e.Flush(ctx)
	must(err)
	exportSome(records[half:])
	must(destroy())
	// A connection that was open can only say that it broke, and each such one fails once.
	for attempt, named := 1, 0; named < 3; attempt++ {
		_, err := e.Flush(ctx)
		if !errors.Is(err, ops.ErrUnavailable) || attempt > 10 {
			t.Fatalf("%v: it should say that the database is unavailable, and %q", err, reason)
		}
		if strings.Contains(err.Error(), reason) {
			named++
		}
	}
	must(mend())
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if _, err = e.Flush(ctx); err == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(wanted(t, records), content(t, store)); diff != "" {
		t.Error(diff)
	}
}

// fullDisk has the server refuse a row with the error that it gives when there is no room.
func fullDisk(t *testing.T, server *ledgertest.Postgres, address string) {
	name := address[strings.LastIndex(address, "=")+1:]
	interrupted(t, address, "No space left", func() error {
		return server.Exec(t.Context(), `CREATE FUNCTION `+name+`.full() RETURNS trigger LANGUAGE plpgsql AS
			$$ BEGIN RAISE EXCEPTION 'could not extend file: No space left on device' USING ERRCODE = 'disk_full'; END $$;
			CREATE TRIGGER full_disk BEFORE INSERT ON `+name+`.histories EXECUTE FUNCTION `+name+`.full()`)
	}, func() error { return server.Exec(t.Context(), `DROP TRIGGER full_disk ON `+name+`.histories`) })
}

// serverAway ends the server. Questions say so, and a store that is opened meanwhile waits for it.
func serverAway(t *testing.T, server *ledgertest.Postgres, address string) {
	var late *ops.Store
	interrupted(t, address, "connect", func() error {
		if err := server.Kill(); err != nil {
			return err
		}
		late = open(t, address+"_late")
		if _, err := late.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{}); !errors.Is(err, ops.ErrUnavailable) {
			t.Errorf("a question without a server: %v", err)
		}
		return nil
	}, func() error { return server.Start(t.Context()) })
	defer late.Close()
	name := address[strings.LastIndex(address, "=")+1:]
	if err := server.Exec(t.Context(), "CREATE SCHEMA "+name+"_late"); err != nil {
		t.Fatal(err)
	}
	if _, err := late.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{}); err != nil {
		t.Errorf("the server is back: %v", err)
	}
}

// tooMuch has a question wait for longer than it may: it is given up, and the error says what to ask instead.
func tooMuch(t *testing.T, server *ledgertest.Postgres, address string) {
	store := open(t, address)
	defer store.Close()
	if _, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{}); err != nil { // makes the tables
		t.Fatal(err)
	}
	name := address[strings.LastIndex(address, "=")+1:]
	ctx, release := context.WithCancel(t.Context())
	defer release()
	locked := make(chan error, 1)
	go func() {
		locked <- server.Exec(ctx, `BEGIN; LOCK TABLE `+name+`.payments IN ACCESS EXCLUSIVE MODE; SELECT pg_sleep(60); COMMIT`)
	}()
	ask := func() error {
		_, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{})
		return err
	}
	err := ask()
	for err == nil { // until the table is locked
		select {
		case err := <-locked:
			t.Fatalf("no question had to wait: %v", err)
		default:
			err = ask()
		}
	}
	if !errors.Is(err, ops.ErrTooMuch) || !strings.Contains(err.Error(), "filter by time, id or state") {
		t.Errorf("a question that takes too long: %v", err)
	}
	release()
	<-locked
	for deadline := time.Now().Add(time.Minute); ask() != nil; {
		if time.Now().After(deadline) {
			t.Fatal("it does not answer afterwards")
		}
	}
}
