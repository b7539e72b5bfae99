//go:build integration || slow

package ops

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// standbyReader is a store with a standby, on a clock that ends each pause before the next read.
type standbyReader struct {
	*Store
	t   *testing.T
	log bytes.Buffer
	now time.Time
}

func openWithStandby(t *testing.T, primary, standby string) *standbyReader {
	r := &standbyReader{t: t, now: time.Unix(1, 0)}
	var err error
	r.Store, err = Open(t.Context(), primary, Standby(standby), Log(slog.New(slog.NewTextHandler(&r.log, nil))))
	mustSucceed(t, err)
	t.Cleanup(func() { _ = r.Close() })
	r.standby.now = func() time.Time { return r.now }
	return r
}

// read counts the payments, and reports which server has responded.
func (r *standbyReader) read(ctx context.Context) (payments int, onStandby bool) {
	r.t.Helper()
	const query = "SELECT count(*), current_setting('port') FROM payments"
	var port, primaryPort string
	mustSucceed(r.t, r.one(ctx, query, nil, func(row row) error { return row.Scan(&payments, &port) }))
	mustSucceed(r.t, r.write.QueryRowContext(ctx, "SHOW port").Scan(&primaryPort))
	return payments, port != primaryPort
}

func (r *standbyReader) list() (payments int, onStandby bool) {
	r.t.Helper()
	r.now = r.now.Add(standbyPause)
	return r.read(PreferStandby(r.t.Context()))
}

func (r *standbyReader) wantStandby(payments int) {
	r.t.Helper()
	testkit.Eventually(r.t, "the standby serves lists", func() bool {
		got, onStandby := r.list()
		if got != payments {
			r.t.Fatalf("a list has %d payments, want %d", got, payments)
		}
		return onStandby && r.CheckStandby(r.t.Context()) == nil
	})
}

func (r *standbyReader) wantPrimary(payments int, cause string) {
	r.t.Helper()
	testkit.Eventually(r.t, "the log has the cause "+cause, func() bool { // A busy machine may time out first.
		r.log.Reset()
		if got, onStandby := r.list(); got != payments || onStandby {
			r.t.Fatalf("%s: a list has %d payments, want %d; on the standby: %v", cause, got, payments, onStandby)
		}
		return strings.Contains(r.log.String(), cause)
	})
	if r.CheckStandby(r.t.Context()) == nil {
		r.t.Errorf("%s: the check passes", cause)
	}
}

// wantQueue takes all turns. A further list must then wait until its caller gives up, and must not pause the standby.
func (r *standbyReader) wantQueue() {
	mustSucceed(r.t, r.standby.turns.Acquire(r.t.Context(), readers))
	defer r.standby.turns.Release(readers)
	ctx, cancel := context.WithTimeout(PreferStandby(r.t.Context()), 20*time.Millisecond)
	defer cancel()
	if err := r.one(ctx, "SELECT 1", nil, func(row) error { return nil }); err == nil || !r.standby.serves(ctx) {
		r.t.Errorf("a list beside busy connections returns %v; the log has %s", err, &r.log)
	}
}

func TestListsReadAStandbyOnlyWhileItIsCurrent(t *testing.T) {
	ctx, primary := t.Context(), ledgertest.PostgresFor(t)
	standby := primary.StandbyFor(t)
	mustSucceed(t, primary.Exec(ctx, "CREATE SCHEMA lists; CREATE SCHEMA other; CREATE TABLE other.payments ()"))
	r := openWithStandby(t, primary.URL("lists"), standby.URL("lists"))
	addPayments(t, r.Store, 1, 1, 1000, "271", "273")
	r.wantStandby(1)
	if _, onStandby := r.read(ctx); onStandby {
		t.Error("the standby has served a read that is not marked")
	}
	if n, _ := r.read(WithTenants(PreferStandby(ctx), []string{"red"})); n != 0 {
		t.Errorf("another tenant lists %d payments", n)
	}
	for _, schema := range []string{"other", "public"} {
		openWithStandby(t, primary.URL("lists"), standby.URL(schema)).wantPrimary(1, "another database or search_path")
	}
	r.wantQueue()

	mustSucceed(t, standby.Exec(ctx, `DO $$ BEGIN PERFORM pg_wal_replay_pause();
		WHILE pg_get_wal_replay_pause_state() <> 'paused' LOOP PERFORM pg_sleep(0.01); END LOOP; END $$`))
	addPayments(t, r.Store, 2, 1, 1000, "271", "273")
	r.wantPrimary(2, "cannot be used")
	mustSucceed(t, standby.Exec(ctx, "SELECT pg_wal_replay_resume()"))
	if _, onStandby := r.read(PreferStandby(ctx)); onStandby {
		t.Error("the standby was tried again without a pause")
	}
	r.wantStandby(2)

	mustSucceed(t, standby.Kill())
	r.wantPrimary(2, "cannot be used")
	mustSucceed(t, standby.Start(ctx))
	r.wantStandby(2)

	mustSucceed(t, standby.Exec(ctx, "SELECT pg_promote()"))
	r.wantPrimary(2, "no standby")
}
