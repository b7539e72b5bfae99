//go:build slow

package production

import (
	"database/sql"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/internal/platform/pgpool"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/blackhole"
)

// floatingAddress forwards to PostgreSQL, as an address that moves to another machine in a failover.
type floatingAddress struct {
	net.Listener
	mu      sync.Mutex
	clients map[net.Conn]bool
}

func newFloatingAddress(t *testing.T, target string) *floatingAddress {
	listener, err := blackhole.Listen()
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	a := &floatingAddress{Listener: listener, clients: map[net.Conn]bool{}}
	go func() {
		for client, err := a.Accept(); err == nil; client, err = a.Accept() {
			go a.forward(client, target)
		}
	}()
	return a
}

func (a *floatingAddress) forward(client net.Conn, target string) {
	defer client.Close()
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	a.mu.Lock()
	a.clients[client] = true
	a.mu.Unlock()
	go func() { _, _ = io.Copy(forwarded{a, client}, server) }()
	_, _ = io.Copy(server, client)
}

// forwarded writes to a client until its machine vanishes.
type forwarded struct {
	*floatingAddress
	client net.Conn
}

func (f forwarded) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.clients[f.client] {
		return len(p), nil
	}
	return f.client.Write(p)
}

// vanish silences the open connections, and returns their number.
func (a *floatingAddress) vanish(t *testing.T) (silenced int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for client := range a.clients {
		if blackhole.Silence(client) == nil { // Others are closed already.
			silenced++
			t.Cleanup(func() { client.Close() })
		}
	}
	clear(a.clients)
	return silenced
}

// pooledConnection connects as the store and the ledgers do. The kernel alone would let its write wait for about 15 minutes.
func pooledConnection(t *testing.T, url string) *sql.Conn {
	config, err := pgx.ParseConfig(url)
	must(t, err)
	pool := pgpool.Open(config, pgpool.Options{Connections: 1})
	conn, err := pool.Conn(t.Context())
	must(t, err)
	t.Cleanup(func() { _, _ = conn.Close(), pool.Close() })
	return conn
}

// The hub exports to Kafka, so that the scripts of such an installation run too.
func TestPaymentsGoOnAfterTheDatabasesMachineVanishes(t *testing.T) {
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1))
	must(t, err)
	t.Cleanup(kafka.Close)
	db := startPostgres(t)
	direct := fmt.Sprint("127.0.0.1:", db.port)
	address := newFloatingAddress(t, direct)
	url := strings.Replace(db.url(), direct, address.Addr().String(), 1)
	s := initSite(t, 1, "--kafka "+kafka.ListenAddrs()[0]+" --postgres '"+url+"'")
	must(t, db.exec(s.sh("", "cat schemas.sql")))
	s.start()
	s.openAccounts()
	payments := map[string]string{"before": s.pay("before")}
	conn, written := pooledConnection(t, url), make(chan error, 1)

	stall := testkit.Within(t, 20*time.Second, "a payment after the failure", func() error {
		if address.vanish(t) == 0 {
			t.Fatal("no connection was open")
		}
		go func() {
			_, err := conn.ExecContext(t.Context(), "CREATE TABLE lost ()")
			written <- err
		}()
		db.stop()
		time.Sleep(6 * time.Second)
		db.start("primary")
		payments["after"] = s.pay("after")
		return nil
	})
	t.Log("payments have stalled for", stall)
	if testkit.Receive(t, "the end of a write without a deadline", written) == nil {
		t.Error("a write to the vanished machine has succeeded")
	}
	s.expectPaidOnce(payments)
	s.until("users/admin", "./verify-audit.sh", "complete")
}
