package ops

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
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
	expect := func(when string) {
		t.Helper()
		for customer, want := range map[string]int{"271": 5, "273": 5, "274": 2, "9": 7, "275": 0} {
			if got := paymentsOf(t, s, 2, customer); got != want {
				t.Errorf("%s: %s has %d payments, want %d", when, customer, got, want)
			}
		}
		if got := paymentsOf(t, s, 2, "271", "273", "274"); got != 7 {
			t.Errorf("%s: three customers have %d payments", when, got)
		}
		if got := countOf(t, s, "payments WHERE "+lacksCustomerNames); got != 0 {
			t.Errorf("%s: %d rows lack names", when, got)
		}
	}
	expect("as written")
	execute(t, s, "UPDATE payments SET named_at = 0 WHERE instance_key <= 4")
	execute(t, s, `UPDATE payments SET facts = rtrim(facts, '}') || ',"ids":["+271","273","9"]}'
		WHERE instance_key <= 4 AND facts LIKE '`+packedFactsPrefix+`%'`)
	execute(t, s, "DELETE FROM payment_names WHERE name LIKE '%273' AND instance_key <= 3")
	execute(t, s, "UPDATE payment_names SET listed_at = NULL WHERE instance_key <= 4")
	mustSucceed(t, s.migrateRows(t.Context()))
	expect("after the migration")
	applyTo(t, s, func(c *Changes) { c.Payments[1] = &PaymentChange{ChangedAt: 3000, Failures: 1} })
	expect("after a change")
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
