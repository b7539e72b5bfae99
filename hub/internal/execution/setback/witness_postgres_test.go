//go:build integration || slow

package setback_test

import (
	"sync"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestANodeThatNeverSawTheNewestMarkWritesNothing(t *testing.T) {
	ctx, engine, server := t.Context(), &registers{}, ledgertest.PostgresFor(t)
	open(t, server.URL("")).shutDown(t)
	restore := server.BackUp(t)
	writer, other := openWatched(t, server.URL(""), engine), openWatched(t, server.URL(""), engine)
	must(t, other.Status(ctx, "lost").Err())
	must(t, writer.hold(t, "lost", 900))
	restore()

	expectStopped(t, other.hold(t, "again", 1000)) // The writer has not told anyone yet.
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { writer.Run(ctx) })
	testkit.Eventually(t, "the other node knows why", func() bool {
		expectStopped(t, other.hold(t, "again", 1000))
		return other.Reason() != ""
	})
	expectStopped(t, other.Status(ctx, "lost").Err())

	debit := []ams.TransferEntry{{Account: "alice", Amount: usd(1200)}}
	hold := ledger.Record{Operation: ams.OperationHold, Reference: "lost", Account: "alice", Amount: usd(1200), Debits: debit}
	must(t, other.Repost(ctx, hold))
	if owed, err := other.CollectOverdrafts(ctx); err != nil || len(owed) != 1 || owed[0].Amount != usd(200) {
		t.Errorf("the overdrafts are %v (%v)", owed, err)
	}
	must(t, other.Lift(ctx, 1, "action"))
	testkit.Eventually(t, "the writer resumes", func() bool { return writer.Status(ctx, "lost").Err() == nil })
	must(t, other.Ledger.Check(ctx))
}
