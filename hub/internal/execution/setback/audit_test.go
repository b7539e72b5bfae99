package setback_test

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/testkit"
)

func storeIsDown(context.Context, time.Time) ([]ledger.Record, error) {
	return nil, errors.New("connection refused")
}

// restartedLongAgo returns a node that saw its ledger's server restart a minute ago, and which audits it with find.
func restartedLongAgo(t *testing.T, engine *registers, find setback.FindLost) node {
	n := open(t, filepath.Join(t.TempDir(), "books.db"))
	var behind atomic.Int64
	behind.Store(int64(time.Minute))
	n.Witness = setback.New(setback.Options{
		Books: n.Ledger, Engine: engine, Owner: "green", File: filepath.Join(t.TempDir(), "mark"), Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) },
	})
	n.AuditWith(find)
	must(t, n.hold(t, "before", 1))
	n.Observe(ledger.Observation{Restarted: true, Server: "second"})
	expectStopped(t, n.hold(t, "at once", 1))
	behind.Store(0)
	var running sync.WaitGroup
	running.Go(func() { n.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return n
}

func TestANodeWithoutAStoreContinuesAfterARestart(t *testing.T) {
	must(t, restartedLongAgo(t, &registers{}, nil).hold(t, "after", 1))
}

func TestALateAuditStopsTheLedgerUntilOneOfItsExits(t *testing.T) {
	nothingIsLost := func(context.Context, time.Time) ([]ledger.Record, error) { return nil, nil }
	for name, exit := range map[string]func(*testing.T, node){
		"the store returns":   func(_ *testing.T, n node) { n.AuditWith(nothingIsLost) },
		"the audit is waived": func(t *testing.T, n node) { must(t, n.WaiveAudit(t.Context(), n.LateAudit(), "action")) },
		"a loss is found and accepted": func(t *testing.T, n node) {
			n.Observe(ledger.Observation{Missing: n.Expect(identityOf(t, n)).Marks})
			stop, err := n.Last(t.Context())
			must(t, err)
			must(t, n.Lift(t.Context(), stop.Number, "action"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := restartedLongAgo(t, &registers{}, storeIsDown)
			expectStopped(t, n.hold(t, "after", 1))
			if reason := n.Reason(); !strings.Contains(reason, "resume-ledger --accept-loss") {
				t.Errorf("the reason is %q", reason)
			}
			exit(t, n)
			testkit.Eventually(t, "the ledger continues", func() bool { return n.hold(t, "after", 1) == nil })
		})
	}
}

func TestAWaiverCoversOneRestartOnAllNodesAndHidesNoLoss(t *testing.T) {
	engine := &registers{}
	first := restartedLongAgo(t, engine, storeIsDown)
	must(t, first.WaiveAudit(t.Context(), "first", "stale"))
	expectStopped(t, first.hold(t, "after", 1))
	must(t, first.WaiveAudit(t.Context(), first.LateAudit(), "action"))

	other := restartedLongAgo(t, engine, storeIsDown)
	must(t, other.hold(t, "after", 1))
	other.AuditWith(func(context.Context, time.Time) ([]ledger.Record, error) {
		return []ledger.Record{{At: time.Now()}}, nil
	})
	testkit.Eventually(t, "the loss is found", func() bool { return strings.Contains(other.Reason(), "was set back") })
	expectStopped(t, other.hold(t, "later", 1))
	if server := other.LateAudit(); server != "" {
		t.Errorf("a known loss can be waived as the restart of %q", server)
	}
}

func identityOf(t *testing.T, n node) string {
	books, err := n.Identity(t.Context())
	must(t, err)
	return books
}
