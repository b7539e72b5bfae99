//go:build integration || slow

package ledger_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestTheReferenceLedgerKeepsTheContractOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	testkit.Checks(t, 15) // each history is a schema of its own; the file has them all
	keepsTheContract(t, server.New)
}

func TestNothingAcknowledgedIsLostOnPostgreSQLWhenTheProcessIsKilled(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	killAgainAndAgain(t, address)
}

// Two nodes that have the same books open overdraw nothing and do nothing twice.
func TestTwoNodesShareBooksOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var nodes [2]*ledger.Ledger
	for i := range nodes {
		if nodes[i], err = ledger.Open(t.Context(), ledger.Options{Path: address}); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = nodes[i].Close() }()
	}
	if err := nodes[0].OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(50)}); err != nil {
		t.Fatal(err)
	}
	var asking sync.WaitGroup
	var mu sync.Mutex
	held := map[ams.Reference]int{}
	for worker := range 8 {
		asking.Go(func() {
			for n := range 20 {
				reference := ams.Reference(fmt.Sprintf("t%d:hold", (worker/2)*20+n)) // two workers, one on each node, ask for the same
				outcome := nodes[worker%2].Hold(t.Context(), ams.HoldRequest{Reference: reference, Account: "alice", Amount: usd(1)})
				if outcome.Kind() == ams.KindDone {
					mu.Lock()
					held[reference]++
					mu.Unlock()
				} else if no, _ := outcome.Rejection(); no.Code != ams.CodeInsufficientFunds {
					t.Errorf("%s: %s", reference, outcome)
				}
			}
		})
	}
	asking.Wait()
	if len(held) != 50 {
		t.Errorf("of 0.50, %d holds of 0.01 were given", len(held))
	}
	for reference, n := range held {
		if n != 2 {
			t.Errorf("%s was given to %d of the two workers that asked for it", reference, n)
		}
	}
	if err := nodes[1].Check(t.Context()); err != nil {
		t.Error(err)
	}
}

// A server that drops every connection, as one that fails over does, is gone on with; what was unknown is repeated.
func TestBooksOnPostgreSQLOutliveTheirConnections(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	address, err := server.Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	books, err := ledger.Open(t.Context(), ledger.Options{Path: address})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = books.Close() }()
	if err := books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(0)}); err != nil {
		t.Fatal(err)
	}
	const credits = 60
	for n := range credits {
		if n%10 == 5 {
			if err := server.Break(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		request := ams.CreditRequest{Reference: ams.Reference(fmt.Sprint(n)), Account: "alice", Amount: usd(1)}
		for deadline := time.Now().Add(testkit.Timeout); ; {
			outcome := books.Credit(t.Context(), request)
			if outcome.Kind() == ams.KindDone {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("credit %d: %s", n, outcome)
			}
		}
	}
	balance, _ := books.Balance(t.Context(), "alice").Value()
	if balance.Ledger.Minor != credits {
		t.Errorf("alice has %s after %d credits of 0.01", balance.Ledger, credits)
	}
	if err := books.Check(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestNodesStartTogetherOnANewPostgreSQLLedger(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	for range 3 {
		address, err := server.Schema(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var nodes sync.WaitGroup
		for range 8 {
			nodes.Go(func() {
				books, err := ledger.Open(t.Context(), ledger.Options{Path: address})
				if err == nil {
					err = books.Close()
				}
				if err != nil {
					t.Error(err)
				}
			})
		}
		nodes.Wait()
	}
}
