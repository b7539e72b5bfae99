//go:build integration || slow

package webhook

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

const partitions, sellers = 3, 32

// cluster is several nodes on one PostgreSQL schema, with one receiver. Its clock moves only when a test moves it.
type cluster struct {
	t        *testing.T
	proxy    *pgcount.Proxy
	db       *sql.DB
	exporter *ops.Store
	nodes    []*Service
	url      string
	millis   atomic.Int64
	position int64

	mu       sync.Mutex
	received map[string]int // by the event's id
}

func newCluster(t *testing.T, server *ledgertest.Postgres, nodes int) *cluster {
	address, err := server.Schema(t.Context())
	must(t, err)
	c := &cluster{t: t, proxy: pgcount.Start(t, address), received: map[string]int{}}
	c.millis.Store(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli())
	c.db, err = sql.Open("pgx", address)
	must(t, err)
	t.Cleanup(func() { _ = c.db.Close() })
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.received[r.Header.Get("Webhook-Id")]++
	}))
	t.Cleanup(receiver.Close)
	c.url, c.exporter = receiver.URL, c.open(address)
	tenants, err := tenant.New(tenant.Tenant{ID: "green", Callbacks: tenant.Callbacks{Private: true}})
	must(t, err)
	for range nodes {
		store := c.open(c.proxy.URL)
		c.nodes = append(c.nodes, New(Config{
			Store: store, Tenants: tenants, Key: Key("key"), Log: slog.New(slog.DiscardHandler),
			Feed: feed.Feed{Log: ops.NewEventLog(store), RestoredAt: func(context.Context) (time.Time, error) { return time.Time{}, nil }},
			Now:  func() time.Time { return time.UnixMilli(c.millis.Load()) },
			Reach: func(owner, _ string) (auth.Reach, error) {
				return auth.Reach{Accounts: []string{"MSISDN/" + owner}}, nil
			},
		}))
	}
	return c
}

func (c *cluster) open(address string) *ops.Store {
	store, err := ops.Open(c.t.Context(), address)
	must(c.t, err)
	c.t.Cleanup(func() { _ = store.Close() })
	must(c.t, store.ConfirmReads(c.t.Context())) // It makes the tables.
	return store
}

// pay writes one block of events to each partition. The sellers take turns.
func (c *cluster) pay(eventsEach int64) {
	const terms = `{"transactionId":"%d-%d","tenantId":"green","payeeTenantId":"blue","amount":{"amount":"1.00","currency":"USD"},
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"%d"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"99"}}`
	at := c.millis.Add(1)
	for partition := int32(1); partition <= partitions; partition++ {
		changes := ops.NewChanges(partition, c.position)
		for position := c.position + 1; position <= c.position+eventsEach; position++ {
			entry := sdk.JournalEntry{
				Sequence: 1, At: time.UnixMilli(at), Kind: record.JournalClient, Name: "terms",
				Variables: fmt.Appendf(nil, terms, partition, position, position%sellers),
			}
			changes.Progress = ops.Progress{Position: position, Timestamp: at}
			changes.Payments[record.Key(partition, position)] = &ops.PaymentChange{
				ChangedAt: at, Positions: []int64{position}, Journal: []sdk.JournalEntry{entry},
			}
		}
		must(c.t, c.exporter.Apply(c.t.Context(), changes))
	}
	c.position += eventsEach
}

// senders returns each node's sender of a new webhook.
func (c *cluster) senders(owner string) (all []*sender) {
	w := webhook{ID: "hook" + owner, Tenant: "green", Owner: owner, URL: c.url}
	w.Seal = Key("key").seal(w)
	must(c.t, c.nodes[0].queueOf(w).Open(c.t.Context()))
	for _, node := range c.nodes {
		all = append(all, newSender(node, w, nil))
	}
	return all
}

// step has some senders do one round at the same time, and waits for their requests.
func (c *cluster) step(senders []*sender) {
	var running sync.WaitGroup
	for _, s := range senders {
		running.Go(func() {
			if _, err := s.round(c.t.Context(), *s.webhook.Load()); err != nil {
				c.t.Error(err)
			}
			s.requests.Wait()
		})
	}
	running.Wait()
}

// drain steps until every event has arrived, and its result is stored.
func (c *cluster) drain(senders []*sender) {
	for range 200 {
		isLast := c.hasAll()
		if c.step(senders); isLast {
			return
		}
	}
	c.t.Fatal("events are missing")
}

func (c *cluster) count() (events, requests int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.received {
		requests += n
	}
	return len(c.received), requests
}

func (c *cluster) hasAll() bool {
	events, _ := c.count()
	return events == int(partitions*c.position)
}

func (c *cluster) wantRepeats(want int) {
	c.t.Helper()
	if events, requests := c.count(); requests-events != want {
		c.t.Errorf("%d events took %d requests, want %d repeats", events, requests, want)
	}
}

func TestSeveralNodesOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	t.Run("a backlog costs six nodes what it costs three", func(t *testing.T) {
		three, six := backlogRoundTrips(newCluster(t, server, 3)), backlogRoundTrips(newCluster(t, server, 6))
		t.Logf("%d round trips on three nodes, and %d on six", three, six)
		if three == 0 || six > three {
			t.Fail()
		}
	})
	t.Run("sellers share round trips, and do not wait for the exporter", func(t *testing.T) { checkSellers(newCluster(t, server, 3)) })
	t.Run("a node takes over from one that has died", func(t *testing.T) { checkTakeover(newCluster(t, server, 2)) })
	t.Run("nodes that ignore reservations skip nothing", func(t *testing.T) { checkRace(newCluster(t, server, 3)) })
}

// backlogRoundTrips leaves out the first round, in which each node learns who has the webhook.
func backlogRoundTrips(c *cluster) int {
	senders := c.senders("")
	for range 5 {
		c.pay(40)
	}
	c.step(senders)
	c.proxy.Take()
	c.drain(senders)
	c.wantRepeats(0)
	return c.proxy.Take().RoundTrips
}

func checkSellers(c *cluster) {
	ctx, stop := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	for seller := range sellers {
		for _, s := range c.senders(fmt.Sprint(seller)) {
			running.Go(func() { s.run(ctx) })
		}
	}
	// Each seller gets three events, as of one payout.
	deliver := func() {
		for _, node := range c.nodes {
			must(c.t, node.dispatcher.dispatch(ctx))
		}
		testkit.Eventually(c.t, "the results of all events are stored", func() bool {
			var n int64
			must(c.t, c.db.QueryRowContext(ctx, "SELECT count(*) FROM webhook_deliveries WHERE state = 'succeeded'").Scan(&n))
			return n == partitions*c.position
		})
	}
	c.pay(sellers)
	deliver()
	c.proxy.Take()
	const rounds = 5
	for range rounds {
		c.pay(sellers)
		deliver()
	}
	counts, events := c.proxy.Take(), rounds*partitions*sellers
	c.t.Logf("%d events took %d round trips and %d statements", events, counts.RoundTrips, counts.Statements)
	if counts.RoundTrips > 2*events {
		c.t.Error("that is more than two round trips each")
	}

	c.pay(sellers)
	defer c.blockExporters(ctx, &running)()
	deliver()
	c.wantRepeats(0)
}

// blockExporters has each node's exporter wait for a lock in the middle of its transaction.
func (c *cluster) blockExporters(ctx context.Context, running *sync.WaitGroup) (release func()) {
	tx, err := c.db.BeginTx(ctx, nil)
	must(c.t, err)
	_, err = tx.ExecContext(ctx, "LOCK TABLE positions IN EXCLUSIVE MODE")
	must(c.t, err)
	for _, node := range c.nodes {
		running.Go(func() { _ = node.Store.Apply(ctx, ops.NewChanges(partitions+1, 0)) }) // The test ends it.
	}
	testkit.Eventually(c.t, "the exporters wait", func() bool {
		var waiting int
		must(c.t, c.db.QueryRowContext(ctx, "SELECT count(*) FROM pg_locks WHERE NOT granted").Scan(&waiting))
		return waiting >= len(c.nodes)
	})
	return func() { _ = tx.Rollback() }
}

func checkTakeover(c *cluster) {
	senders := c.senders("")
	dying, other := senders[:1], senders[1:]
	c.pay(100)
	c.step(dying) // It has queued a page and sent a window, and stores no result.
	c.step(other)
	if events, _ := c.count(); events != initialWindow {
		c.t.Errorf("%d events were sent during the reservation", events)
	}
	c.millis.Add(reservation.Milliseconds())
	c.drain(other)
	c.wantRepeats(0)
	c.millis.Add(lease.Milliseconds())
	c.step(other)
	c.wantRepeats(initialWindow)
}

// checkRace has all nodes claim, as those of an earlier release do. In the end the cursor is reset, as by a restore.
func checkRace(c *cluster) {
	exec := func(statement string) {
		_, err := c.db.ExecContext(c.t.Context(), statement)
		must(c.t, err)
	}
	exec(`CREATE FUNCTION unreserve() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.reserved_until = 0; RETURN NEW; END $$;
		CREATE TRIGGER unreserve BEFORE UPDATE ON webhook_cursors FOR EACH ROW EXECUTE FUNCTION unreserve()`)
	senders := c.senders("")
	c.pay(200)
	c.drain(senders)
	c.pay(10)
	exec("UPDATE webhook_cursors SET next = ''")
	c.drain(senders)
	c.wantRepeats(0)
}
