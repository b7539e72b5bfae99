package ops

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// millionPayments fills a store with 29 days of payments to blue. Every thousandth is from the tenant "rare", and the others are from
// green. Every five-hundredth has gone to suspense, and the next one has assigned it. Each has a decision, and every fifth a task.
// Indexes are built afterwards, which is faster.
const millionPayments = `DO $$ DECLARE x record; later text := ''; today bigint := extract(epoch FROM now()) * 1000; BEGIN
FOR x IN SELECT * FROM pg_indexes
	WHERE schemaname = current_schema() AND tablename IN ('payments', 'instances', 'decision_instances', 'user_tasks')
	AND indexname NOT LIKE '%key' LOOP
	later := later || x.indexdef || ';';
	EXECUTE 'DROP INDEX ' || x.indexname;
END LOOP;
INSERT INTO payments (instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee, payer_fsp,
	payee_fsp, amount, amount_sorted, currency, batch_id, state, reason, code, failures, started_at, changed_at, named_at, ended_at,
	facts)
SELECT i, 'TRANSFER', 't-' || i, '', '', CASE i % 1000 WHEN 2 THEN 'rare' ELSE 'green' END, 'blue', 'MSISDN:1', 'MSISDN:2', '', '',
	'1.00', lpad('1', 20, '0'), 'USD', '', CASE i % 50 WHEN 3 THEN 'ABORTED' ELSE 'COMMITTED' END,
	CASE i % 500 WHEN 10 THEN 'leg payee is in the suspense account' ELSE '' END, '', 0, at, at + 20, at + 20, at + 20,
	CASE i % 500 WHEN 10 THEN '{"role":"suspense","amount":{"amount":"1.00","currency":"USD"}}'
		WHEN 11 THEN '{"refundOf":"t-' || i - 1 || '"}' ELSE '{}' END
	FROM generate_series(1000001::bigint, 2000000) AS i, LATERAL (SELECT today - (2000001 - i) * 2500 AS at) AS started;
INSERT INTO payment_names SELECT transaction_id, instance_key FROM payments
	UNION ALL SELECT 'QK' || instance_key, instance_key FROM payments
	UNION ALL SELECT 't-' || instance_key - 1, instance_key FROM payments WHERE instance_key % 500 = 11;
INSERT INTO payment_names SELECT '1', instance_key, started_at FROM payments
	UNION ALL SELECT 'former', instance_key, started_at FROM payments WHERE instance_key < 1100000 AND tenant = 'green';
INSERT INTO instances (key, process_id, version, definition_key, parent_key, state, started_at, ended_at, parent_element_key,
	business_id, tags, owner) SELECT instance_key, 'pay', 1, 7, 0, 1, started_at, ended_at, 0, '', '', '=' || tenant FROM payments;
INSERT INTO decision_instances OVERRIDING SYSTEM VALUE
	SELECT key, key, key, 8, 'fee', '', 1, '', 7, key, 0, started_at, '', '', '', owner FROM instances;
INSERT INTO user_tasks SELECT key, key, 0, 7, 'pay', 1, 'review', CASE WHEN key > 1999900 THEN 'CREATED' ELSE 'COMPLETED' END,
	'', '', '', 0, 0, 0, 0, '', '', started_at, ended_at, owner FROM instances WHERE key % 5 = 2;
INSERT INTO tenant_volumes SELECT minute, 1, tenant, 'blue', 'USD', state, part, n
	FROM (SELECT ended_at / 300000 * 5 AS minute, tenant, state, count(*) AS n FROM payments GROUP BY 1, 2, 3) AS sums,
	generate_series(1, 2) AS part;
INSERT INTO volumes SELECT minute, 1, 'USD', state, part, sum(value) FROM tenant_volumes GROUP BY 1, 4, 5;
INSERT INTO tenant_volumes SELECT minute, 1, chr(31), '', '', 'COUNTED', 1, value FROM volumes WHERE state = 'COMMITTED' AND part = 1
	UNION ALL SELECT minute, 1, tenant, '', 'USD', 'OUT', 2, value FROM tenant_volumes WHERE state = 'COMMITTED' AND part = 2;
EXECUTE later;
ANALYZE;
PERFORM pg_stat_force_next_flush();
END $$`

func errorOf[T any](_ T, err error) error { return err }

// BenchmarkConsolePagesOnPostgreSQL makes the queries of the console's pages over a million payments, for users of all tenants and of one.
func BenchmarkConsolePagesOnPostgreSQL(b *testing.B) {
	address, err := ledgertest.PostgresFor(b).Schema(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	s, err := Open(b.Context(), address)
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	loader, err := s.openPool(address, time.Hour, 1)
	if err != nil {
		b.Fatal(err)
	}
	defer loader.Close()
	if err := errors.Join(s.ready(b.Context()), errorOf(loader.ExecContext(b.Context(), millionPayments))); err != nil {
		b.Fatal(err)
	}
	s.read.SetMaxOpenConns(1) // rowsRead flushes the statistics of one connection
	for _, tenant := range []string{"all", "green", "rare", "idle"} {
		ctx := b.Context()
		if tenant != "all" {
			ctx = WithTenants(ctx, []string{tenant})
		}
		for name, read := range consolePages(ctx, s) {
			b.Run(tenant+"/"+name, func(b *testing.B) {
				before := rowsRead(b, s)
				for b.Loop() {
					if err := read(); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric((rowsRead(b, s)-before)/float64(b.N), "rows/op")
			})
		}
	}
}

// rowsRead is the number of rows and index entries that PostgreSQL has read so far.
func rowsRead(b *testing.B, s *Store) (n float64) {
	const query = "SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables) + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)"
	_, err := s.read.ExecContext(b.Context(), "SELECT pg_stat_force_next_flush()")
	if err := errors.Join(err, s.read.QueryRowContext(b.Context(), query).Scan(&n)); err != nil {
		b.Fatal(err)
	}
	return n
}

func consolePages(ctx context.Context, s *Store) map[string]func() error {
	find, latest := NewFinder(s), Page{Sort: "evaluationDate", Total: true}
	where := func(field string, is Operator, values ...any) Terms { return Terms{All: []Term{{field, is, values}}} }
	payments := func(f TransferFilter) func() error {
		return func() error { return errorOf(s.Transfers(ctx, f, Page{})) }
	}
	caller := func(f CallerFilter) func() error {
		return func() error { return errorOf(s.CallerPayments(forAllTenants(ctx), f, Page{})) }
	}
	tasks := func(ended Operator, p Page) func() error {
		return func() error { return errorOf(find.UserTasks(ctx, where("state", ended, "COMPLETED", "CANCELED"), p)) }
	}
	return map[string]func() error{
		"decisions": func() error { return errorOf(find.DecisionInstances(ctx, Terms{}, latest)) },
		"unused decision": func() error {
			return errorOf(find.DecisionInstances(ctx, where("decisionDefinitionKey", Equal, int64(9)), latest))
		},
		"open tasks":              tasks(NotIn, Page{Sort: "creationDate", Ascending: true, Total: true}),
		"ended tasks":             tasks(In, Page{Sort: "completionDate", Total: true}),
		"by state":                payments(TransferFilter{States: []string{"IN_DOUBT", "RESERVED"}}),
		"by party":                payments(TransferFilter{PartyID: "3"}),
		"caller by former party":  caller(CallerFilter{Tenant: "green", Party: "former"}),
		"caller by own account":   caller(CallerFilter{Tenant: "green", Customers: []string{"1"}, CustomersMayBeOthers: true}),
		"caller by other account": caller(CallerFilter{Tenant: "rare", Customers: []string{"former"}, CustomersMayBeOthers: true}),
		"by currency":             payments(TransferFilter{Currency: "KES"}),
		"by error":                payments(TransferFilter{Error: "closed"}),
		"requests":                payments(TransferFilter{Requests: true}),
		"processes":               func() error { return errorOf(s.Definitions(ctx, DefinitionFilter{Latest: true}, Page{})) },
		"overview": func() error {
			return errors.Join(errorOf(s.Overview(ctx, time.Now())), errorOf(s.Volumes(ctx, "24h", time.Now())))
		},
		"30 days":        func() error { return errorOf(s.Volumes(ctx, "30d", time.Now())) },
		"payments":       payments(TransferFilter{}),
		"search":         func() error { return errorOf(s.Search(ctx, "t-1500002")) },
		"search receipt": func() error { return errorOf(s.Search(ctx, "qk1500002")) },
		"search amount":  func() error { return errorOf(s.Search(ctx, "USD 1.00")) },
		"search SMS":     func() error { return errorOf(s.Search(ctx, "QK1500002 Confirmed. USD1.00 received from 254708374149")) },
		"money":          func() error { return errorOf(s.ReadMoney(ctx, "30d", time.Now())) },
		"suspense":       func() error { return errorOf(s.OpenSuspense(ctx, Period{}, Page{})) },
		"instances": func() error {
			return errorOf(s.Instances(ctx, InstanceFilter{State: "ACTIVE", ProcessID: "pay"}, Page{}))
		},
		"incidents": func() error { return errorOf(s.Incidents(ctx, IncidentFilter{}, Page{})) },
		"places":    func() error { return errorOf(s.OpenByRail(ctx)) },
		"events":    func() error { return errorOf(s.Recent(ctx, time.Now().UnixMilli())) },
	}
}
