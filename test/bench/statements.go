package main

import (
	"context"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// countedCallers is the concurrency at which statements are counted. More callers share more of them.
const countedCallers = 32

// countingStatements has PostgreSQL count what its clients send. The ledgers log in as a user of their own, which tells their
// statements from the store's.
var countingStatements = setup{
	serverSettings: []string{
		"CREATE ROLE ledgers SUPERUSER LOGIN",
		"CREATE EXTENSION pg_stat_statements",
		"ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements",
	},
	edit: "/" + ledgerSchemas + "/s,//payhub@,//ledgers@,",
}

// measureStatements counts the SQL statements of a payment within one built-in ledger.
func measureStatements(ctx context.Context, b *bench) error {
	release, err := b.release(ctx)
	if err != nil {
		return err
	}
	now, err := countStatements(ctx, b)
	if err != nil {
		return err
	}
	released, err := countStatements(ctx, release)
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "SQL statements, operations store", value: now.store, baseline: released.store, against: "release", target: atMost(3)},
		figure{name: "SQL statements, ledger", value: now.ledger, baseline: released.ledger, against: "release", target: atMost(2.5)},
	)
	return nil
}

// statementCounts are per payment. They include BEGIN and COMMIT, and what the nodes' background work sends meanwhile.
type statementCounts struct{ store, ledger float64 }

func countStatements(ctx context.Context, b *bench) (counts statementCounts, err error) {
	s, err := install(ctx, b, countingStatements)
	if err != nil {
		return counts, err
	}
	defer s.end()
	conn, err := pgx.Connect(ctx, s.database.URL(""))
	if err != nil {
		return counts, err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, "SELECT pg_stat_statements_reset()"); err != nil {
		return counts, err
	}
	w := work{servers: s.processes(), inFlight: countedCallers, warm: time.Second, window: b.window(15 * time.Second)}
	c := s.newPayer(func(caller int) (string, string) { return phone(0, caller), phone(0, countedCallers+caller) })
	c.entrance.body = strings.Replace(c.entrance.body, `"to":{`, `"to":{"institution":"`+bank.PayerTenant+`",`, 1)
	r, err := s.payAs(ctx, "statements", w, c)
	if err != nil {
		return counts, err
	}
	const perPayment = `SELECT sum(calls) FILTER (WHERE userid = 'payhub'::regrole) / $1::float8,
		sum(calls) FILTER (WHERE userid = 'ledgers'::regrole) / $1::float8 FROM pg_stat_statements`
	err = conn.QueryRow(ctx, perPayment, r.made).Scan(&counts.store, &counts.ledger)
	return counts, err
}
