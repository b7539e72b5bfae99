package ops

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openAt(t *testing.T, address string) *Store {
	s, err := Open(t.Context(), address)
	mustSucceed(t, err)
	t.Cleanup(func() { _ = s.Close() })
	mustSucceed(t, s.ready(t.Context()))
	return s
}

func countOf(t *testing.T, s *Store, rows string) (n int) {
	t.Helper()
	mustSucceed(t, s.one(t.Context(), "SELECT count(*) FROM "+rows, nil, func(r row) error { return r.Scan(&n) }))
	return n
}

func execute(t *testing.T, s *Store, text string) {
	t.Helper()
	mustSucceed(t, s.update(t.Context(), func(t *transaction) { t.exec(text) }))
}

// applyTo writes changes behind those that partition 1 has.
func applyTo(t *testing.T, s *Store, fill func(*Changes)) {
	t.Helper()
	at, err := s.Progress(t.Context(), 1)
	mustSucceed(t, err)
	c := NewChanges(1, at.Position)
	c.Progress.Position = at.Position + 1
	fill(c)
	mustSucceed(t, s.Apply(t.Context(), c))
}

// addPayments starts payments from green to blue, each with a further leg for a party that has no account yet.
func addPayments(t *testing.T, s *Store, first, n, at int64, payer, third string) {
	const terms = `{"transactionId":"t-%d","tenantId":"green","payeeTenantId":"blue","amount":{"amount":"1.00","currency":"USD"},
		"payer":{"partyIdType":"MSISDN","partyIdentifier":%q},"payee":{"partyIdType":"MSISDN","partyIdentifier":"9"},
		"legs":[{"id":"share","side":"credit","role":"payee","amount":{"amount":"1.00","currency":"USD"},
			"party":{"partyIdType":"MSISDN","partyIdentifier":%q}}]}`
	applyTo(t, s, func(c *Changes) {
		for key := first; key < first+n; key++ {
			entry := sdk.JournalEntry{
				Sequence: 1, At: time.UnixMilli(at), Kind: record.JournalClient, Name: "terms",
				Variables: fmt.Appendf(nil, terms, key, payer, third),
			}
			c.Payments[key] = &PaymentChange{ChangedAt: at, Positions: []int64{key}, Journal: []sdk.JournalEntry{entry}}
			c.Instances[key] = &InstanceChange{New: &Instance{Key: key, StartedAt: at}}
		}
	})
}

func TestCustomersAndRatesOfAnEarlierRelease(t *testing.T) {
	checkCustomers(t, openAt(t, newFile(t)))
	checkTenantRates(t, openAt(t, newFile(t)))
}

func TestCostsOnPostgreSQL(t *testing.T) {
	testkit.Integration(t)
	server := ledgertest.PostgresFor(t)
	schema := func() string {
		address, err := server.Schema(t.Context())
		mustSucceed(t, err)
		return address
	}
	t.Run("customers", func(t *testing.T) { checkCustomers(t, openAt(t, schema())) })
	t.Run("a seller with many payments", func(t *testing.T) { checkLargeSeller(t, openAt(t, schema())) })
	t.Run("a tenant's rates", func(t *testing.T) { checkTenantRates(t, openAt(t, schema())) })
	t.Run("retention", func(t *testing.T) { checkSharedRetention(t, pgcount.Start(t, schema())) })
}

// paymentsOf counts some customers' payments, page by page.
func paymentsOf(t *testing.T, s *Store, pageSize int, customers ...string) (n int) {
	t.Helper()
	for page := (Page{Limit: pageSize}); ; {
		found, err := s.CallerPayments(t.Context(), CallerFilter{Tenant: "green", Customers: customers}, page)
		mustSucceed(t, err)
		if n, page.After = n+len(found.Items), found.Next; found.Next == "" {
			return n
		}
	}
}

func checkCustomers(t *testing.T, s *Store) {
	addPayments(t, s, 1, 5, 1000, "+271", "273")
	addPayments(t, s, 11, 2, 2000, "272", "274")
	expect := func(when string, unnamed int) {
		t.Helper()
		for customer, want := range map[string]int{"271": 5, "273": 5, "274": 2, "9": 7, "275": 0} {
			if got := paymentsOf(t, s, 2, customer); got != want {
				t.Errorf("%s: %s has %d payments, want %d", when, customer, got, want)
			}
		}
		if got := paymentsOf(t, s, 2, "271", "273", "274"); got != 7 {
			t.Errorf("%s: three customers have %d payments", when, got)
		}
		if got := countOf(t, s, "payments WHERE "+lacksCustomerNames); got != unnamed {
			t.Errorf("%s: %d rows lack names, want %d", when, got, unnamed)
		}
	}
	expect("as written", 0)
	execute(t, s, "UPDATE payments SET named_at = 0 WHERE instance_key <= 4")
	execute(t, s, `UPDATE payments SET facts = rtrim(facts, '}') || ',"ids":["+271","273","9"]}'
		WHERE instance_key <= 4 AND facts LIKE '`+packedFactsPrefix+`%'`)
	execute(t, s, "DELETE FROM payment_names WHERE name LIKE '%273' AND instance_key <= 3")
	execute(t, s, "UPDATE payment_names SET listed_at = NULL WHERE instance_key <= 4")
	expect("from an earlier release", 4)
	applyTo(t, s, func(c *Changes) { c.Payments[1] = &PaymentChange{ChangedAt: 3000, Failures: 1} })
	expect("after a change", 3)
	mustSucceed(t, s.upkeep(t.Context(), time.Time{}))
	expect("after the backfill", 0)
}

func checkLargeSeller(t *testing.T, s *Store) {
	addPayments(t, s, 1, maxSelective+1, 1000, "271", "273")
	sellers := [][]string{{"273"}, {"273"}} // The second has too many accounts for a walk.
	for key := range int64(mostWalked) {
		sellers[1] = append(sellers[1], fmt.Sprint(300+key))
		addPayments(t, s, 5000+key, 1, 1000, fmt.Sprint(300+key), "273")
	}
	expect := func(when string) {
		for _, accounts := range sellers {
			if n := paymentsOf(t, s, mostRows, accounts...); n != maxSelective+1+mostWalked {
				t.Errorf("%s, a seller with %d accounts has %d payments", when, len(accounts), n)
			}
		}
	}
	expect("while busy")
	execute(t, s, `INSERT INTO payments SELECT copy.* FROM payments p, generate_series(10000, 15000) n,
		jsonb_populate_record(p, jsonb_build_object('instance_key', n, 'started_at', n)) AS copy WHERE p.instance_key = 1`)
	expect("without recent payments")
}

func checkTenantRates(t *testing.T, s *Store) {
	at := time.Now().Add(-10 * time.Minute).UnixMilli()
	expect := func(when string, want int64, counted bool) {
		t.Helper()
		for tenant, want := range map[string]int64{"green": want, "blue": want, "red": 0} {
			o, err := s.Overview(WithTenants(t.Context(), []string{tenant}), time.Now())
			mustSucceed(t, err)
			if got := o.Minutes[minuteOf(at-o.Minutes[0].At)].Started; got != want {
				t.Errorf("%s: %s has started %d payments, want %d", when, tenant, got, want)
			}
		}
		if complete, err := s.hasAllTenantRates(t.Context(), minuteOf(at), minuteOf(at)); complete != counted || err != nil {
			t.Errorf("%s: the counts are used: %v (%v)", when, complete, err)
		}
	}
	addPayments(t, s, 1, 3, at, "271", "273")
	applyTo(t, s, func(c *Changes) { c.Payments[1] = &PaymentChange{ChangedAt: at + 1, Failures: 1} })
	mustSucceed(t, s.upkeep(t.Context(), time.Time{}))
	expect("as written", 3, true)
	execute(t, s, "DELETE FROM tenant_rates")
	addPayments(t, s, 11, 2, at, "271", "273")
	expect("after an earlier release has written some", 5, false)
}

func checkSharedRetention(t *testing.T, proxy *pgcount.Proxy) {
	s, other := openAt(t, proxy.URL), openAt(t, proxy.URL)
	addPayments(t, s, 1, 2*retentionStep+1, 1000, "271", "273")
	execute(t, s, "UPDATE payments SET ended_at = 1000 + instance_key, state = 'COMMITTED'")
	execute(t, s, "UPDATE instances SET ended_at = 1000 + key")
	names := countOf(t, s, "payment_names WHERE instance_key = 1")
	forget := func(before int64) {
		proxy.Take()
		n, err := s.forget(t.Context(), before)
		statements := proxy.Take().Statements
		t.Logf("%d payments took %d statements", n, statements)
		if err != nil || n != retentionStep || statements >= n {
			t.Errorf("want %d payments, and fewer statements (%v)", retentionStep, err)
		}
	}
	mustSucceed(t, other.updateAside(t.Context(), func(claim *transaction) {
		claimExpired(claim, 9000, "[]")
		forget(9000)
	}))
	if left := countOf(t, s, fmt.Sprint("payments WHERE instance_key <= ", retentionStep)); left != retentionStep {
		t.Errorf("%d payments are left of another node's claim", left)
	}
	forget(9000)
	for rows, want := range map[string]int{"payments": 1, "instances": 1, "payment_names": names} {
		if got := countOf(t, s, rows); got != want {
			t.Errorf("%s has %d rows, want %d", rows, got, want)
		}
	}
}

// The payments of 271 with the tenant blue lie before and between two windows of other tenants' payments.
func TestAnIDThatIsBusyAtAnotherTenantIsListedInWindows(t *testing.T) {
	s := openAt(t, newFile(t))
	addPayments(t, s, 1, 3, 1000, "271", "273")
	addPayments(t, s, 1000, mostRows+5, 2000, "272", "274")
	addPayments(t, s, 3000, 2, 3000, "271", "273")
	addPayments(t, s, 4000, mostRows+5, 4000, "271", "273")
	execute(t, s, "UPDATE payments SET payee_tenant = 'red' WHERE instance_key >= 4000")
	for _, f := range []CallerFilter{
		{Tenant: "blue", Party: "271"},
		{Tenant: "blue", Customers: []string{"273"}, CustomersMayBeOthers: true},
		{Tenant: "blue", Customers: []string{"9"}, Party: "271"},
	} {
		var pages [][]int64
		for page := (Page{Limit: 4}); len(pages) == 0 || page.After != ""; {
			found, err := s.CallerPayments(t.Context(), f, page)
			mustSucceed(t, err)
			var keys []int64
			for _, row := range found.Items {
				keys = append(keys, row.InstanceKey)
			}
			pages, page.After = append(pages, keys), found.Next
		}
		if got, want := fmt.Sprint(pages), "[[3001 3000] [3 2 1]]"; got != want {
			t.Errorf("%+v has the pages %s, want %s", f, got, want)
		}
	}
}
