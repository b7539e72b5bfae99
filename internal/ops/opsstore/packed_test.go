//go:build integration || slow

package opsstore_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// packedRows checks that packing changes no list and no search.
func packedRows(t *testing.T, address string, rules payment.RulesVersion) {
	s := heldPayoutUnder(rules)
	s.variables(paymentInstance, `{"rate":1.25}`)
	store := open(t, address)
	defer store.Close()
	send(t, store, s.records, func(i int) bool { return i == 4 || i == len(s.records)-1 })
	if diff := cmp.Diff(wanted(t, s.records), content(t, store)); diff != "" {
		t.Error(diff)
	}
	for value, want := range map[string]int{`"c-1"`: 1, `1.250`: 1, `"c-2"`: 0} {
		terms := ops.Terms{All: []ops.Term{{Field: "value", Operator: ops.Equal, Values: []any{value}}}}
		if found, err := ops.NewFinder(store).Variables(t.Context(), terms, ops.Page{}); err != nil || len(found.Items) != want {
			t.Errorf("the variables with the value %s: %+v (%v)", value, found.Items, err)
		}
	}
	found, err := store.CallerPayments(t.Context(), ops.CallerFilter{Tenant: "green", Customers: []string{"A-1"}}, ops.Page{})
	if err != nil || len(found.Items) != 1 {
		t.Errorf("the payments of the account: %+v (%v)", found.Items, err)
	}
	conn, err := pgx.Connect(t.Context(), address)
	check(t, err)
	defer conn.Close(t.Context())
	var facts, history bool
	check(t, conn.QueryRow(t.Context(), "SELECT facts LIKE '%t-1%', events LIKE '%t-1%' FROM payments, histories").Scan(&facts, &history))
	if facts || history {
		t.Errorf("plain facts: %v; plain history: %v; want both packed", facts, history)
	}
}
