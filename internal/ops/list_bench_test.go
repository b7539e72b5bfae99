package ops

import (
	"path/filepath"
	"testing"
	"time"
)

// manyPayments opens a store with n payments, ten a second. Every tenth pays one merchant 10.00, every fiftieth is aborted, and every
// thousandth is a payment in KES of the tenant "rare".
func manyPayments(tb testing.TB, n int) *Store {
	s, err := Open(tb.Context(), filepath.Join(tb.TempDir(), "ops.db"))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { s.Close() })
	_, err = s.write.ExecContext(tb.Context(), `WITH RECURSIVE numbers (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM numbers WHERE i < ?),
		drawn AS (SELECT i, iif(i % 10 = 0, 10, 11 + i * 7919 % 100000) AS amount, i % 50 = 1 AS aborted, i % 1000 = 2 AS rare FROM numbers)
		INSERT INTO payments (instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee, payer_fsp, payee_fsp,
			amount, amount_sorted, currency, batch_id, state, reason, code, failures, started_at, changed_at, ended_at, facts)
		SELECT i, 'TRANSFER', printf('t-%07d', i), '', '', iif(rare, 'rare', 'green'), 'blue', 'MSISDN:' || (27700000000 + i % 100000),
			iif(i % 10 = 0, 'MSISDN:merchant', 'MSISDN:' || (27800000000 + i % 100000)), '', '', amount, printf('%0*d', ?, amount),
			iif(rare, 'KES', 'USD'), '', iif(aborted, 'ABORTED', 'COMMITTED'), iif(aborted, 'the balance is too low', ''),
			iif(aborted, 'INSUFFICIENT_FUNDS', ''), 0, 100 * i, 100 * i + 20, 100 * i + 20, printf('{"note":"%1500s"}', '') FROM drawn;
		INSERT INTO payment_names SELECT transaction_id, instance_key, NULL FROM payments
			UNION ALL SELECT substr(payer, 8), instance_key, started_at FROM payments
			UNION ALL SELECT substr(payee, 8), instance_key, started_at FROM payments
			UNION ALL SELECT amount, instance_key, NULL FROM payments ORDER BY 1, 2;
		UPDATE payments SET named_at = changed_at;
		INSERT INTO instances (key, process_id, version, definition_key, parent_key, state, started_at, ended_at)
			SELECT instance_key, 'pay', 1, 7, 0, 1, started_at, ended_at FROM payments`, n, amountDigits)
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

// paymentLists has the filters of the console, each with a frequent value, a rare one or one that no payment has. every is the share of
// the payments that match, as one in so many.
var paymentLists = []struct {
	name   string
	filter TransferFilter
	sort   string
	every  int
}{
	{name: "all", every: 1},
	{name: "by amount", sort: "amount", every: 1},
	{name: "state", filter: TransferFilter{States: []string{"ABORTED"}}, every: 50},
	{name: "two states", filter: TransferFilter{States: []string{"ABORTED", "COMMITTED"}}, every: 1},
	{name: "two unused states", filter: TransferFilter{States: []string{"RESERVED", "IN_DOUBT"}}},
	{name: "frequent party", filter: TransferFilter{PartyID: "merchant"}, every: 10},
	{name: "unknown party", filter: TransferFilter{PartyID: "merchan"}},
	{name: "frequent amount", filter: TransferFilter{Amount: "10.00"}, every: 10},
	{name: "frequent tenant", filter: TransferFilter{AnyTenant: "blue"}, every: 1},
	{name: "rare tenant", filter: TransferFilter{AnyTenant: "rare"}, every: 1000},
	{name: "unknown tenant", filter: TransferFilter{AnyTenant: "gree"}},
	{name: "rare currency of a frequent tenant", filter: TransferFilter{AnyTenant: "blue", Currency: "KES"}, every: 1000},
	{name: "error", filter: TransferFilter{Error: "too low"}, every: 50},
	{name: "unknown error", filter: TransferFilter{Error: "too high"}},
}

func TestBothPlansOfAFilterFindTheSamePayments(t *testing.T) {
	const n = 3000 // a tenth is below maxSelective, and all are above it
	s := manyPayments(t, n)
	for _, l := range paymentLists {
		want := 0
		if l.every > 0 {
			want = n / l.every
		}
		planned, err := s.Transfers(t.Context(), l.filter, Page{Sort: l.sort, Total: true})
		if err != nil || planned.Total != int64(want) {
			t.Errorf("%s: %d payments, want %d (%v)", l.name, planned.Total, want, err)
		}
		c, _ := l.filter.condition(false)
		if scanned, _, err := s.count(t.Context(), "payments", c.condition); err != nil || scanned != int64(want) {
			t.Errorf("%s without a lookup: %d payments, want %d (%v)", l.name, scanned, want, err)
		}
	}
}

// BenchmarkMillionPayments reads the first page of each list. Filling the store takes about a minute and 2 GB of disk.
func BenchmarkMillionPayments(b *testing.B) {
	s := manyPayments(b, 1_000_000)
	run := func(name string, read func() error) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := read(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	for _, l := range paymentLists {
		run(l.name, func() error { _, err := s.Transfers(b.Context(), l.filter, Page{Sort: l.sort}); return err })
	}
	for _, text := range []string{"t-0500000", "t-05", "merchant", "10.00 USD", "too low", "nothing"} {
		run("search "+text, func() error { _, err := s.Search(b.Context(), text); return err })
	}
	for _, state := range []string{"", "ACTIVE", "INCIDENT", "TERMINATED"} {
		run("instances "+state, func() error { _, err := s.Instances(b.Context(), InstanceFilter{State: state}, Page{}); return err })
	}
	run("overview", func() error { _, err := s.Overview(b.Context(), time.Now()); return err })
}
