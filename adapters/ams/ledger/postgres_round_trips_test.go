//go:build integration || slow

package ledger_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

// An operation that has declared its reads costs one read and one commit, and shares both with its batch. Any other makes its whole
// batch query row by row.
func TestEachOperationTakesTwoRoundTripsOnPostgreSQL(t *testing.T) {
	ctx, proxy := t.Context(), pgcount.Start(t, ledgertest.PostgresFor(t).URL(""))
	books, err := ledger.Open(ctx, ledger.Options{Path: proxy.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer books.Close()
	if err := books.OpenAccount(ctx, ledger.AccountSpec{Account: "a", Opening: usd(1000)}); err != nil {
		t.Fatal(err)
	}
	var round int
	ref := func(name string) ams.Reference { return ams.Reference(fmt.Sprint(round, ":", name)) }
	hold := func(name string, account ams.Account) error {
		return books.Hold(ctx, ams.HoldRequest{Reference: ref(name), Account: account, Amount: usd(1)}).Err()
	}
	book := func(name, hold string) error {
		return books.Book(ctx, ams.BookRequest{Reference: ref(name), Hold: ref(hold), Amount: usd(1)}).Err()
	}
	release := func(name, hold string) error {
		return books.Release(ctx, ams.ReleaseRequest{Reference: ref(name), Hold: ref(hold)}).Err()
	}
	reverse := func(name, original string) error {
		return books.Reverse(ctx, ams.ReverseRequest{Reference: ref(name), Original: ref(original)}).Err()
	}
	steps := []struct {
		name     string
		rejected bool
		trips    int
		do       func() error
	}{
		{"a hold", false, 2, func() error { return hold("h", "a") }},
		{"a repeat", false, 2, func() error { return hold("h", "a") }},
		{"a release", false, 2, func() error { return release("r", "h") }},
		{"a release before its hold", false, 2, func() error { return release("early", "late") }},
		{"a booking of that hold", true, 2, func() error { return book("fenced", "late") }},
		{"a hold on an unknown account", true, 2, func() error { return hold("unknown", "b") }},
		{"another hold", false, 2, func() error { return hold("h2", "a") }},
		{"a booking", false, 2, func() error { return book("b", "h2") }},
		{"a reversal", false, 2, func() error { return reverse("undo", "b") }},
		{"a second reversal", true, 2, func() error { return reverse("again", "b") }},
		{"a deposit", false, 2, func() error { return books.Fund(ctx, string(ref("f")), "a", usd(1)) }},
		{"a status, which first waits for other nodes' commits", false, 3, func() error { return books.Status(ctx, ref("h2")).Err() }},
	}
	// A slow machine may let the connection idle out, so each step's cheapest round counts.
	fewest := map[string]int{}
	for round = range 3 {
		for _, step := range steps {
			proxy.Take()
			if err := step.do(); (err != nil) != step.rejected {
				t.Fatalf("%s: %v", step.name, err)
			}
			if trips := proxy.Take().RoundTrips; round == 0 || trips < fewest[step.name] {
				fewest[step.name] = trips
			}
		}
	}
	for _, step := range steps {
		if fewest[step.name] != step.trips {
			t.Errorf("%s takes %d round trips, want %d", step.name, fewest[step.name], step.trips)
		}
	}
}
