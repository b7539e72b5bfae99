package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
)

// mixRound is the number of payments in a round. Each installation makes two rounds for each of -runs.
const mixRound = 10_000

// measureDatabase compares what a bank's usual mix of payments costs PostgreSQL and the nodes, in this tree and in the last release.
func measureDatabase(ctx context.Context, b *bench) error {
	adapter := httptest.NewServer(&instantRail{})
	defer adapter.Close()
	now, released, err := installBoth(ctx, b, withPayoutRail(adapter.URL))
	if err != nil {
		return err
	}
	defer now.end()
	defer released.end()
	var rounds []variant
	var before [2]databaseUse
	sides := []*installation{now, released}
	for i, s := range sides {
		m, err := newMixer(ctx, s)
		if err != nil {
			return err
		}
		if before[i], err = s.databaseUse(ctx); err != nil {
			return err
		}
		rounds = append(rounds, func() (result, error) { return m.round(ctx, b.size(mixRound)) })
	}
	r, err := b.inTurns(rounds...)
	if err != nil {
		return err
	}
	var each [2]databaseUse
	for i, s := range sides {
		after, err := s.databaseUse(ctx)
		if err != nil {
			return err
		}
		each[i] = after.forEachPaymentSince(before[i])
	}
	add := func(name, unit string, value, baseline float64, t target) {
		b.table.add(figure{name: name, unit: unit, value: value, baseline: baseline, against: "release", target: t})
	}
	add("operations store", "B", each[0].store, each[1].store, ratioAtMost(0.5))
	add("whole database", "B", each[0].whole, each[1].whole, ratioAtMost(0.7))
	add("PostgreSQL's WAL", "B", each[0].wal, each[1].wal, ratioAtMost(0.7))
	add("PostgreSQL's CPU", "ms", r[0].databaseCPU, r[1].databaseCPU, ratioAtMost(0.75))
	add("the nodes' CPU", "ms", r[0].cpu, r[1].cpu, ratioAtMost(0.95))
	add("payments", "/s", r[0].perSecond, r[1].perSecond, ratioAtLeast(1))
	return nil
}

// instantRail is an adapter that pays every payout at once, and gives it a receipt.
type instantRail struct{ receipts atomic.Int64 }

func (i *instantRail) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/capabilities" {
		fmt.Fprint(w, payoutCapabilities)
		return
	}
	fmt.Fprintf(w, `{"state":"done","providerReference":"SK%08X"}`, i.receipts.Add(1))
}

// databaseUse has the bytes that a number of payments take.
type databaseUse struct{ payments, store, whole, wal float64 }

// databaseUse measures the idle installation after a vacuum, whose WAL counts too.
func (s *installation) databaseUse(ctx context.Context) (databaseUse, error) {
	u := databaseUse{payments: s.made}
	if err := pause(ctx, 1500*time.Millisecond); err != nil { // for the store's last flush
		return u, err
	}
	conn, err := pgx.Connect(ctx, s.database.URL(""))
	if err != nil {
		return u, err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, "VACUUM ANALYZE"); err != nil {
		return u, err
	}
	const sizes = `SELECT sum(size) FILTER (WHERE schemaname = $1), sum(size), pg_current_wal_lsn() - '0/0'
		FROM (SELECT schemaname, pg_total_relation_size(relid) AS size FROM pg_stat_user_tables) AS tables`
	err = conn.QueryRow(ctx, sizes, storeSchema).Scan(&u.store, &u.whole, &u.wal)
	return u, err
}

func (u databaseUse) forEachPaymentSince(before databaseUse) databaseUse {
	n := u.payments - before.payments
	return databaseUse{1, (u.store - before.store) / n, (u.whole - before.whole) / n, (u.wal - before.wal) / n}
}
