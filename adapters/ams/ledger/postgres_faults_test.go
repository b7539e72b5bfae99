//go:build integration || slow

package ledger_test

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"math"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func openNode(t *testing.T, address string) *ledger.Ledger {
	t.Helper()
	books, err := ledger.Open(t.Context(), ledger.Options{Path: address})
	must(t, err)
	t.Cleanup(func() { _ = books.Close() })
	return books
}

// sharedBooks opens new books in which alice has 1.00 and bob has nothing.
func sharedBooks(t *testing.T, server *ledgertest.Postgres) (books *ledger.Ledger, address string) {
	address, err := server.Schema(t.Context())
	must(t, err)
	books = openNode(t, address)
	must(t, books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(100)}))
	must(t, books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "bob", Opening: usd(0)}))
	return books, address
}

// freezer is a proxy in front of PostgreSQL that holds back a client's messages, so that the server sees a frozen process.
type freezer struct {
	address string
	passes  atomic.Int64 // messages until the freeze
	frozen  chan struct{}
	thawed  chan struct{}
	thaw    func()
}

func newFreezer(t *testing.T, address string) *freezer {
	target, err := url.Parse(address)
	must(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	host := target.Host
	target.Host = listener.Addr().String()
	f := &freezer{address: target.String(), frozen: make(chan struct{}), thawed: make(chan struct{})}
	f.thaw = sync.OnceFunc(func() { close(f.thawed) })
	f.passes.Store(math.MaxInt64)
	context.AfterFunc(t.Context(), func() {
		f.thaw()
		_ = listener.Close()
	})
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go f.forward(client, host)
		}
	}()
	return f
}

func (f *freezer) forward(client net.Conn, host string) {
	defer client.Close()
	server, err := net.Dial("tcp", host)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		defer client.Close()
		_, _ = io.Copy(client, server)
	}()
	_, _ = io.Copy(io.MultiWriter(f, server), client)
}

// Write blocks during the freeze.
func (f *freezer) Write(message []byte) (int, error) {
	left := f.passes.Add(-1)
	if left == -1 {
		close(f.frozen)
	}
	if left < 0 {
		<-f.thawed
	}
	return len(message), nil
}

func holdAll(reference ams.Reference) posting {
	return func(ctx context.Context, l *ledger.Ledger) error {
		return l.Hold(ctx, ams.HoldRequest{Reference: reference, Account: "alice", Amount: usd(100)}).Err()
	}
}

func TestAForeignLockOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	cases := []struct {
		lock    string
		account ams.Account
		want    ams.Kind
	}{
		{`SELECT FROM accounts WHERE id = 'alice' FOR UPDATE`, "alice", ams.KindNotSent},
		{`SELECT FROM accounts WHERE id = 'alice' FOR UPDATE`, "bob", ams.KindDone},
		{`LOCK TABLE operations IN EXCLUSIVE MODE`, "bob", ams.KindNotSent}, // as a node of an earlier release does
	}
	for _, c := range cases {
		books, address := sharedBooks(t, server)
		db, err := sql.Open("pgx", address)
		must(t, err)
		tx, err := db.BeginTx(t.Context(), nil)
		must(t, err)
		_, err = tx.ExecContext(t.Context(), c.lock)
		must(t, err)
		request := ams.CreditRequest{Reference: "c", Account: c.account, Amount: usd(1)}
		got := books.Credit(t.Context(), request)
		onlyItsAccount := errors.Is(got.Err(), amscall.ErrAccountBusy) // any other failure counts against the whole ledger
		if got.Kind() != c.want || onlyItsAccount != (c.account == "alice") {
			t.Errorf("a credit to %s during %s: %s", c.account, c.lock, got)
		}
		must(t, errors.Join(tx.Rollback(), db.Close(), books.Credit(t.Context(), request).Err()))
	}
}

func TestAPostingToASilentPostgreSQLIsNotSent(t *testing.T) {
	_, address := sharedBooks(t, ledgertest.PostgresFor(t))
	proxy := newFreezer(t, address)
	books := openNode(t, proxy.address)
	proxy.passes.Store(0)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	outcome := books.Credit(ctx, ams.CreditRequest{Reference: "c", Account: "alice", Amount: usd(1)})
	proxy.thaw()
	if status, _ := books.Status(t.Context(), "c").Value(); outcome.Kind() != ams.KindNotSent || status.State != ams.StateNone {
		t.Errorf("the credit is %s, and then %+v", outcome, status)
	}
}
