package ledger_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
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
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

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

// posting is an operation on the books of sharedBooks.
type posting func(context.Context, *ledger.Ledger) error

func credit(reference ams.Reference, account ams.Account) posting {
	return func(ctx context.Context, l *ledger.Ledger) error {
		return l.Credit(ctx, ams.CreditRequest{Reference: reference, Account: account, Amount: usd(10)}).Err()
	}
}

func holdAll(reference ams.Reference) posting {
	return func(ctx context.Context, l *ledger.Ledger) error {
		return l.Hold(ctx, ams.HoldRequest{Reference: reference, Account: "alice", Amount: usd(100)}).Err()
	}
}

func reverse(reference ams.Reference) posting {
	return func(ctx context.Context, l *ledger.Ledger) error {
		return l.Reverse(ctx, ams.ReverseRequest{Reference: reference, Original: "c"}).Err()
	}
}

func book(ctx context.Context, l *ledger.Ledger) error {
	return l.Book(ctx, ams.BookRequest{Reference: "book", Hold: "h", Amount: usd(100)}).Err()
}

func release(ctx context.Context, l *ledger.Ledger) error {
	return l.Release(ctx, ams.ReleaseRequest{Reference: "release", Hold: "h"}).Err()
}

func closeBob(ctx context.Context, l *ledger.Ledger) error {
	return l.SetStanding(ctx, "bob", ams.StandingClosed)
}

// race has one node freeze during a posting while another node posts.
type race struct {
	name                  string
	before, frozen, other posting
	rejection             ams.Code // of the frozen posting
	available             int64    // to alice in the end
}

func TestAFrozenNodeStopsNoPostingOnPostgreSQL(t *testing.T) {
	testkit.Torture(t)
	server := ledgertest.PostgresFor(t)
	for _, c := range []race{
		{"another account", nil, credit("a", "alice"), credit("b", "bob"), "", 110},
		{"the same account", credit("c", "alice"), credit("a", "alice"), credit("b", "alice"), "", 130},
		{"the same reference", nil, credit("a", "alice"), credit("a", "alice"), "", 110},
		{"the same funds", nil, holdAll("a"), holdAll("b"), ams.CodeInsufficientFunds, 0},
		{"a released hold", holdAll("h"), book, release, ams.CodeHoldReleased, 100},
		{"a fence", nil, holdAll("h"), release, ams.CodeHoldReleased, 100},
		{"a late fence", nil, release, holdAll("h"), "", 100},
		{"a second reversal", credit("c", "alice"), reverse("a"), reverse("b"), ams.CodeAlreadyReversed, 100},
		{"a closed account", credit("c", "alice"), credit("a", "bob"), closeBob, ams.CodeAccountClosed, 110},
		{"a late closing", nil, closeBob, credit("a", "bob"), ams.CodeInvalidRequest, 100},
	} {
		for messages, froze := int64(0), true; froze; messages++ {
			froze = false
			t.Run(fmt.Sprintf("%s after %d messages", c.name, messages), func(t *testing.T) { froze = c.run(t, server, messages) })
		}
	}
}

// run reports false if the posting ends before the freeze.
func (c race) run(t *testing.T, server *ledgertest.Postgres, messages int64) bool {
	books, address := sharedBooks(t, server)
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	if c.before != nil {
		must(t, c.before(ctx, books))
	}
	proxy := newFreezer(t, address)
	node, result := openNode(t, proxy.address), make(chan error, 1)
	proxy.passes.Store(messages)
	go func() { result <- c.frozen(ctx, node) }()
	select {
	case err := <-result:
		must(t, err)
		return false
	case <-proxy.frozen:
	}
	must(t, c.other(ctx, books))
	proxy.thaw()
	err := <-result
	no, rejected := errors.AsType[ams.Rejection](err)
	if !rejected {
		must(t, err)
	}
	if balance, _ := books.Balance(ctx, "alice").Value(); no.Code != c.rejection || balance.Available != usd(c.available) {
		t.Errorf("the frozen posting returned %v, and alice has %+v", err, balance)
	}
	must(t, books.Check(ctx))
	return true
}

func TestAForeignLockOnPostgreSQL(t *testing.T) {
	testkit.Integration(t)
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
	testkit.Integration(t)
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
