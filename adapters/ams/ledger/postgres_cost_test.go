//go:build integration || slow

package ledger_test

import (
	"database/sql"
	"fmt"
	"sync"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func accountOf(n int) ams.Account { return ams.Account(fmt.Sprint("account-", n)) }

// withAccounts opens books on PostgreSQL in which each account has an alias.
func withAccounts(t *testing.T, accounts int) (books *ledger.Ledger, address string) {
	t.Helper()
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err == nil {
		books, err = ledger.Open(t.Context(), ledger.Options{Path: address})
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = books.Close() })
	for n := range accounts {
		spec := ledger.AccountSpec{Account: accountOf(n), Opening: usd(1000), Aliases: []ams.PartyID{alias(n)}}
		if err := books.OpenAccount(t.Context(), spec); err != nil {
			t.Fatal(err)
		}
	}
	return books, address
}

func TestConcurrentLookupsGetTheirOwnPartiesOnPostgreSQL(t *testing.T) {
	const known = 20
	books, _ := withAccounts(t, known)
	var callers sync.WaitGroup
	for i := range 600 {
		callers.Go(func() {
			n := i % (2 * known)
			id := alias(n)
			if n >= known { // The server would reject the last two.
				id.SubID = []string{"", "\x00", "\xff"}[n%3]
			}
			outcome := books.LookupParty(t.Context(), id)
			party, _ := outcome.Value()
			rejection, _ := outcome.Rejection()
			if n < known && party.Account != accountOf(n) || n >= known && rejection.Code != ams.CodePartyNotFound {
				t.Errorf("%q gave %v", id, outcome)
			}
		})
	}
	callers.Wait()
}

func TestAQuoteReusesOnlyTheLookupOfItsOwnCall(t *testing.T) {
	books, _ := withAccounts(t, 2)
	sameCall := admitted.WithCall(t.Context(), &admitted.Call{})
	if err := books.LookupParty(sameCall, alias(0)).Err(); err != nil {
		t.Fatal(err)
	}
	for n := range 2 {
		if err := books.SetStanding(t.Context(), accountOf(n), ams.StandingFrozen); err != nil {
			t.Fatal(err)
		}
	}
	credit := func(n int) ams.QuoteRequest {
		return ams.QuoteRequest{Reference: "t:quote", Account: accountOf(n), Direction: ams.DirectionCredit, Amount: usd(1)}
	}
	if err := books.Quote(sameCall, credit(0)).Err(); err != nil {
		t.Errorf("the account was read again: %v", err)
	}
	for _, outcome := range []ams.Outcome[ams.Quote]{books.Quote(sameCall, credit(1)), books.Quote(t.Context(), credit(0))} {
		if rejection, _ := outcome.Rejection(); rejection.Code != ams.CodeAccountFrozen {
			t.Errorf("a frozen account gave %v", outcome)
		}
	}
}

// A connection keeps the plans that it made while the tables were small, so one that scans a table makes each posting slower with age.
func TestAPostingReadsOnlyItsOwnRowsOnPostgreSQL(t *testing.T) {
	_, address := withAccounts(t, 1)
	db, err := sql.Open("pgx", address)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	tx, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback() }()
	exec := func(statement string, args ...any) {
		t.Helper()
		if _, err := tx.ExecContext(t.Context(), statement, args...); err != nil {
			t.Fatal(err)
		}
	}
	grow := func(from, to int) {
		exec(`INSERT INTO accounts SELECT 'a' || n, 'CUSTOMER', '', 'USD', 'OPEN', 9, 1 FROM generate_series($1::int, $2::int) n`, from, to)
		exec(`INSERT INTO holds SELECT 'h' || n, 'a' || n, 1, 0, 'HELD', 0, '' FROM generate_series($1::int, $2::int) n`, from, to)
	}
	release := func(n int) {
		const changes = `{"balances": [{"account": "a%[1]d", "was": "OPEN", "standing": "OPEN", "balance": 0, "held": -1, "needed": 0}],
			"ended": [{"reference": "h%[1]d", "state": "RELEASED", "booked": 0, "ended_by": "r"}]}`
		exec(`SELECT post_changes($1)`, fmt.Sprintf(changes, n))
	}
	rowsRead := func() (rows int) {
		const query = `SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables WHERE relname IN ('accounts', 'holds')`
		if err := tx.QueryRowContext(t.Context(), query).Scan(&rows); err != nil {
			t.Fatal(err)
		}
		return rows
	}
	grow(1, 10)
	exec(`ANALYZE accounts, holds`)
	for n := 1; n <= 10; n++ {
		release(n)
	}
	grow(11, 2000)
	before := rowsRead()
	release(1000)
	if read := rowsRead() - before; read == 0 || read > 10 {
		t.Errorf("one release read %d rows of accounts and holds", read)
	}
}
