package work

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// start is when the first payment of a filled store has started. The others follow at one a second.
var start = time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)

// filled is a store that a test writes directly.
type filled struct {
	testing.TB
	store   *ops.Store
	db      *sql.DB
	address string
}

func openStore(t testing.TB, driver, address string) filled {
	return filled{t, openMigrated(t, address), testkit.OpenDatabase(t, driver, address), address}
}

func openMigrated(t testing.TB, address string) *ops.Store {
	store, err := ops.Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	if _, err := store.Progress(t.Context(), 1); err != nil { // It migrates the store.
		t.Fatal(err)
	}
	return store
}

func openSQLite(t testing.TB) filled {
	return openStore(t, "sqlite", opstest.NewFile(t))
}

func onStore(t *testing.T, open func(testing.TB) filled) {
	for name, test := range map[string]func(*testing.T, filled){
		"pages have each item once and oldest first":                  pagesHaveEachItemOnceAndOldestFirst,
		"money that comes back to suspense is listed after a refresh": moneyThatComesBackToSuspenseIsListedAfterARefresh,
		"all nodes together announce an item once":                    allNodesTogetherAnnounceAnItemOnce,
	} {
		t.Run(name, func(t *testing.T) { test(t, open(t)) })
	}
}

func TestWorkOnSQLite(t *testing.T) { onStore(t, openSQLite) }

func (f filled) exec(format string, args ...any) {
	f.Helper()
	if _, err := f.db.ExecContext(f.Context(), fmt.Sprintf(format, args...)); err != nil {
		f.Fatal(err)
	}
}

func (f filled) board() *Board {
	noBatches := func(context.Context, ops.Page) (ops.List[batch.Summary], error) {
		return ops.List[batch.Summary]{}, nil
	}
	return NewBoard(Dependencies{Store: f.store, Log: slog.New(slog.DiscardHandler), HeldBatches: noBatches})
}

// suspenseFacts returns the facts of the payment ORIGINAL, which puts 5 USD into suspense, and those of its assignment EXIT.
func suspenseFacts() (original, exit string) {
	amount, green := money.Amount{Minor: 500, Currency: "USD"}, payment.Place{Tenant: "green"}
	commit := func(terms payment.Terms) (*payment.Payment, string) {
		p := &payment.Payment{Terms: terms, Legs: terms.Legs, Operations: []*payment.Operation{{Kind: payment.Transfer, State: payment.Done}}}
		text, _ := json.Marshal(map[string]any{"$payment": p}) // A payment always has a JSON form.
		return p, string(text)
	}
	p, original := commit(payment.Terms{TransactionID: "ORIGINAL", Amount: payment.Wire(amount), Legs: []payment.Leg{
		{ID: payment.PayerLeg, Side: payment.Debit, Amount: amount, Place: green},
		{ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RoleSuspense, Amount: amount, Place: green, Account: "suspense"},
	}})
	wanted := lineage.Request{Kind: lineage.Assignment, ID: "EXIT", Leg: payment.PayeeLeg, Amount: amount}
	reserved, _ := lineage.Unread(p, nil).Plan(wanted, lineage.Policy{})
	_, exit = commit(payment.CorrectionTerms(p, reserved, payment.AccountLeg(green, payment.RolePayee, "ann")))
	return original, exit
}

// fill adds payments. Of the newest, every second is in doubt and the others are in suspense. Of the older ones, every five-hundredth
// has gone to suspense, and the next one has taken it out.
func (f filled) fill(payments, open int) {
	original, exit := suspenseFacts()
	f.exec(`INSERT INTO payments (instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee,
		payer_fsp, payee_fsp, amount, amount_sorted, currency, batch_id, state, reason, code, failures, started_at, changed_at, ended_at, facts)
	WITH RECURSIVE numbers (i) AS (SELECT CAST(1 AS BIGINT) UNION ALL SELECT i + 1 FROM numbers WHERE i < %[1]d),
	drawn AS (SELECT i, %[3]d + i * 1000 AS at, CASE WHEN i > %[2]d AND i %% 2 = 0 THEN 'doubt'
		WHEN i > %[2]d OR i %% 500 = 10 THEN 'suspense' WHEN i %% 500 = 11 THEN 'exit' ELSE 'plain' END AS what FROM numbers)
	SELECT i, 'TRANSFER', 't-' || i, '', '', 'green', 'green', 'MSISDN:1', 'MSISDN:2', '', '', '5.00', '5', 'USD', '',
		CASE what WHEN 'doubt' THEN 'IN_DOUBT' ELSE 'COMMITTED' END,
		CASE what WHEN 'suspense' THEN 'leg payee is in the suspense account' ELSE '' END, '', 0, at, at, at,
		CASE what WHEN 'suspense' THEN replace('%[4]s', 'ORIGINAL', 't-' || i)
			WHEN 'exit' THEN replace(replace('%[5]s', 'EXIT', 't-' || i), 'ORIGINAL', 't-' || (i - 1)) ELSE '{}' END FROM drawn`,
		payments, payments-open, start.UnixMilli(), original, exit)
	f.exec(`INSERT INTO payment_names (name, instance_key) SELECT transaction_id, instance_key FROM payments
		UNION ALL SELECT 't-' || (instance_key - 1), instance_key FROM payments WHERE instance_key %% 500 = 11 AND instance_key <= %d`,
		payments-open)
	openMigrated(f, f.address) // The rows have the form of an earlier release.
}

// ids reads all pages.
func (f filled) ids(b *Board, filter Filter) (ids []string) {
	f.Helper()
	for {
		page, err := b.List(f.Context(), filter)
		if err != nil || len(page.Unreadable) > 0 {
			f.Fatalf("%v cannot be read: %v", page.Unreadable, err)
		}
		for _, item := range page.Items {
			ids = append(ids, item.ID)
		}
		if filter.After = page.Next; page.Next == "" {
			return ids
		}
	}
}

func (f filled) expectIDs(b *Board, filter Filter, want ...string) {
	f.Helper()
	if got := f.ids(b, filter); !slices.Equal(got, want) {
		f.Errorf("%+v lists %v, want %v", filter, got, want)
	}
}

func pagesHaveEachItemOnceAndOldestFirst(t *testing.T, f filled) {
	f.fill(26, 6)
	f.exec("UPDATE payments SET started_at = %d WHERE instance_key BETWEEN 23 AND 26", start.UnixMilli())
	f.exec("UPDATE payments SET tenant = 'blue', payee_tenant = 'blue' WHERE instance_key = 24")
	b := f.board()
	for _, limit := range []int{1, 2, 3, 50} {
		f.expectIDs(b, Filter{Limit: limit}, "doubts:24", "doubts:26", "suspense:23", "suspense:25", "suspense:21", "doubts:22")
	}
	f.expectIDs(b, Filter{Limit: 1, Tenant: "green", Kind: "doubts"}, "doubts:26", "doubts:22")
	f.expectIDs(b, Filter{Limit: 1, ID: "suspense:25"}, "suspense:25")
	for _, c := range b.Counts(f.Context(), "") {
		if listed := f.ids(b, Filter{Limit: 50, Kind: c.Kind}); c.Unknown || c.Count != int64(len(listed)) {
			f.Errorf("the count is %+v, and the items are %v", c, listed)
		}
	}
}

func moneyThatComesBackToSuspenseIsListedAfterARefresh(t *testing.T, f filled) {
	f.fill(22, 2)
	b, filter := f.board(), Filter{Limit: 50, Kind: "suspense"}
	refresh := func() {
		if err := b.Refresh(f.Context(), start.AddDate(0, 0, 1)); err != nil {
			f.Fatal(err)
		}
	}
	refresh()
	f.expectIDs(b, filter, "suspense:21")
	const changeExit = `UPDATE payments SET facts = replace(facts, '"%s"', '"%s"'), changed_at = changed_at + 1 WHERE instance_key = 11`
	f.exec(changeExit, payment.Done, payment.Rejected)
	refresh()
	f.expectIDs(b, filter, "suspense:10", "suspense:21")
	f.exec(changeExit, payment.Rejected, payment.Done)
	f.expectIDs(b, filter, "suspense:21")
}

func TestASourceThatCannotBeReadIsNamed(t *testing.T) {
	f := openSQLite(t)
	f.fill(2, 2)
	f.exec("DROP TABLE user_tasks")
	page, err := f.board().List(t.Context(), Filter{Limit: 50})
	if err != nil || len(page.Items) != 2 || !slices.Equal(page.Unreadable, []string{"tasks"}) {
		t.Errorf("the page is %+v: %v", page, err)
	}
	for _, filter := range []Filter{{Limit: 1, Kind: "doubt"}, {Limit: 1, After: "1.2"}} {
		if _, err := f.board().List(t.Context(), filter); err == nil {
			t.Errorf("%+v is accepted", filter)
		}
	}
}

func allNodesTogetherAnnounceAnItemOnce(t *testing.T, f filled) {
	f.fill(1000, 1000)
	var sent []string
	var outage error
	channel := Webhook(func(_ context.Context, _, _, _ string, notice any) error {
		if outage == nil {
			sent = append(sent, fmt.Sprint(notice))
		}
		return outage
	}, "")
	// Each run is that of another node, or of one that has restarted.
	expectAt := func(after time.Duration, want ...string) {
		f.Helper()
		sent = nil
		for range 2 {
			n := Notifier{Board: f.board(), Sent: ops.NewWorkNotices(f.store), Channels: []Channel{channel}, Link: "L", OverdueAfter: 4 * time.Hour}
			if err := n.Run(f.Context(), start.Add(after)); err != nil && !errors.Is(err, outage) {
				f.Fatal(err)
			}
		}
		if !slices.Equal(sent, want) {
			f.Errorf("after %v the notices are %q, want %q", after, sent, want)
		}
	}
	outage = errors.New("the receiver is down")
	expectAt(time.Hour)
	outage = nil
	expectAt(time.Hour+noticeLease, "{map[doubts:500 suspense:500] map[] L}")
	expectAt(3 * time.Hour)
	f.exec("UPDATE payments SET state = 'IN_DOUBT', facts = '{}' WHERE instance_key = 1") // It is new, although it has started long ago.
	expectAt(3*time.Hour, "{map[doubts:1] map[] L}")
	expectAt(5*time.Hour, "{map[] map[doubts:501 suspense:499] L}")
}

// BenchmarkFirstPage reads 50 of 10,000 open items, which are the newest payments. A node refreshes its list once a minute.
func BenchmarkFirstPage(b *testing.B) {
	for _, payments := range []int{100_000, 1_000_000} {
		f := openSQLite(b)
		f.fill(payments, 10_000)
		board := f.board()
		readPage := func(b *testing.B) {
			for b.Loop() {
				if page, err := board.List(b.Context(), Filter{Limit: 50}); err != nil || len(page.Items) != 50 || len(page.Unreadable) > 0 {
					b.Fatalf("%d items, without %v: %v", len(page.Items), page.Unreadable, err)
				}
			}
		}
		b.Run(fmt.Sprint(payments, "/before the first refresh"), readPage)
		began := time.Now()
		if err := board.Refresh(b.Context(), start.Add(time.Duration(payments)*time.Second)); err != nil {
			b.Fatal(err)
		}
		b.Logf("a refresh with %d payments takes %v", payments, time.Since(began))
		b.Run(fmt.Sprint(payments, "/refreshed"), readPage)
	}
}
