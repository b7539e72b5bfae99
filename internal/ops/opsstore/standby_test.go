//go:build integration || slow

package opsstore_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// cancelWaits ends each wait for the standby, as an administrator or a pooler may, until stop is called.
func cancelWaits(t *testing.T, server *ledgertest.Postgres) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for server.Exec(ctx, `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`) == nil {
			time.Sleep(20 * time.Millisecond)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

func TestAFailoverOfPostgreSQLLosesNoWriteThatWasReported(t *testing.T) {
	ctx, primary := t.Context(), ledgertest.PostgresFor(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	standby := primary.StandbyFor(t)
	must(primary.Exec(ctx, "CREATE SCHEMA lists"))
	store := open(t, primary.URL("lists")+"&client_min_messages=error")
	defer store.Close()
	must(store.ConfirmReads(ctx)) // It makes the tables.

	run := ops.Reconciliation{ID: "upload", Tenant: "green", Date: "2026-01-01", State: ops.ReconciliationRunning}
	changes := ops.NewChanges(1, 0)
	changes.Progress = ops.Progress{Position: 9, Timestamp: 1}
	exporter := opsstore.New(store)
	must(exporter.Configure(export.Context{ID: opsstore.ID, Partition: 1}))
	writes := []func() error{
		func() error { return ops.NewReconciliations(store).Add(ctx, run, []byte("a statement")) },
		func() error { return ops.WebhookQueue{Store: store, Tenant: "green", Webhook: "hook"}.Open(ctx) },
		func() error { return store.Apply(ctx, changes) },
		func() error { return exporter.Open(ctx) }, // It would acknowledge the changes that it finds.
	}

	must(standby.Kill())
	stop := cancelWaits(t, primary)
	for i, write := range writes {
		for _, attempt := range []string{"first", "repeated"} {
			if err := write(); !errors.Is(err, ops.ErrUnavailable) {
				t.Errorf("without the standby, the %s write %d gives %v", attempt, i, err)
			}
		}
	}
	stop()
	must(standby.Start(ctx))
	for _, write := range writes {
		must(write())
	}

	must(primary.Kill())
	must(standby.Exec(ctx, `SELECT pg_promote()`))
	promoted := open(t, standby.URL("lists"))
	defer promoted.Close()
	_, err := ops.NewReconciliations(promoted).Get(ctx, run.ID)
	must(err)
	if progress, err := promoted.Progress(ctx, 1); progress != changes.Progress {
		t.Errorf("after the failover, the store is at %+v: %v", progress, err)
	}
}
