//go:build slow

package ledger_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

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
