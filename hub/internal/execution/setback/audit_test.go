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

// restartedLongAgo returns a node that saw its ledger's server restart a minute ago, and whose operations store is down.
func restartedLongAgo(t *testing.T, isRequired bool) node {
	n := open(t, filepath.Join(t.TempDir(), "books.db"))
	var behind atomic.Int64
	behind.Store(int64(time.Minute))
	n.Witness = setback.New(setback.Options{
		Books: n.Ledger, Engine: &registers{}, Owner: "green", File: filepath.Join(t.TempDir(), "mark"), Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) },
	})
	n.AuditWith(storeIsDown, isRequired)
	must(t, n.hold(t, "before", 1))
	n.Observe(ledger.Observation{Restarted: true})
	expectStopped(t, n.hold(t, "at once", 1))
	behind.Store(0)
	var running sync.WaitGroup
	running.Go(func() { n.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return n
}

func TestByDefaultARestartedLedgerGoesOnWithoutTheStore(t *testing.T) {
	must(t, restartedLongAgo(t, false).hold(t, "after", 1))
}

func TestARequiredAuditStopsTheLedgerUntilOneOfItsExits(t *testing.T) {
	nothingIsLost := func(context.Context, time.Time) ([]ledger.Record, error) { return nil, nil }
	for name, exit := range map[string]func(*testing.T, node){
		"the store returns":         func(_ *testing.T, n node) { n.AuditWith(nothingIsLost, true) },
		"the setting is turned off": func(_ *testing.T, n node) { n.AuditWith(storeIsDown, false) },
		"a loss is found and accepted": func(t *testing.T, n node) {
			n.Observe(ledger.Observation{Missing: n.Expect(identityOf(t, n)).Marks})
			stop, err := n.Last(t.Context())
			must(t, err)
			must(t, n.Lift(t.Context(), stop.Number, "action"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := restartedLongAgo(t, true)
			expectStopped(t, n.hold(t, "after", 1))
			if reason := n.Reason(); !strings.Contains(reason, "checks.ledgerRestarts") {
				t.Errorf("the reason is %q", reason)
			}
			exit(t, n)
			testkit.Eventually(t, "the ledger continues", func() bool { return n.hold(t, "after", 1) == nil })
		})
	}
}

func identityOf(t *testing.T, n node) string {
	books, err := n.Identity(t.Context())
	must(t, err)
	return books
}
