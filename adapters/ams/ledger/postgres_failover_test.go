//go:build integration || slow

package ledger_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/testkit"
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

func TestAFailoverOfPostgreSQLLosesNoPostingThatWasReported(t *testing.T) {
	t.Parallel()
	ctx, primary := t.Context(), ledgertest.PostgresFor(t)
	standby := primary.StandbyFor(t)
	books, address := sharedBooks(t, primary)
	pay := func(reference ams.Reference) ams.Kind {
		return books.Credit(ctx, ams.CreditRequest{Reference: reference, Account: "bob", Amount: usd(1)}).Kind()
	}
	wantUnknown := func(reference ams.Reference) {
		t.Helper()
		if replay, status := pay(reference), books.Status(ctx, reference); replay != ams.KindUnknown || status.Kind() != ams.KindUnknown {
			t.Errorf("without the standby, the replay of %s is %v, and its status %s", reference, replay, status)
		}
	}

	must(t, standby.Kill())
	if got := pay("timed-out"); got != ams.KindUnknown {
		t.Errorf("a credit that timed out is %v", got)
	}
	stop := cancelWaits(t, primary)
	wantUnknown("timed-out")
	stop()
	must(t, standby.Start(ctx))
	testkit.Eventually(t, "the replay is confirmed", func() bool { return pay("timed-out") == ams.KindDone })

	must(t, standby.Kill())
	stop = cancelWaits(t, primary)
	books = openNode(t, address+"&client_min_messages=error")
	if got := pay("cancelled"); got != ams.KindUnknown {
		t.Errorf("a credit whose wait was cancelled is %v", got)
	}
	wantUnknown("cancelled")
	if books.Health(ctx) == nil {
		t.Error("the books are healthy without their standby")
	}
	stop()

	must(t, primary.Kill())
	must(t, standby.Start(ctx))
	must(t, standby.Exec(ctx, `SELECT pg_promote()`))
	books = openNode(t, standby.URL("books_1"))
	for reference, want := range map[ams.Reference]ams.State{"timed-out": ams.StateBooked, "cancelled": ams.StateNone} {
		if status, _ := books.Status(ctx, reference).Value(); status.State != want {
			t.Errorf("after the failover, %s is %+v", reference, status)
		}
	}
	must(t, books.Check(ctx))
}
