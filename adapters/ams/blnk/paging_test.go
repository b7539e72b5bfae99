package blnk_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/blnktest"
)

func must[T any](t *testing.T, outcome ams.Outcome[T]) T {
	t.Helper()
	value, done := outcome.Value()
	if !done {
		t.Fatal(outcome.Err())
	}
	return value
}

// Blnk gives at most 100 rows at a time, and holds that have ended stay among the inflight ones.
func TestNothingIsLostBehindTheFirstPage(t *testing.T) {
	const payments = 230
	subject, err := blnktest.New()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := subject.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := subject.OpenAccount("alice", "Alice", money.Amount{Minor: 1000, Currency: "USD"}, ams.PartyID{}); err != nil {
		t.Fatal(err)
	}
	system, cent := subject.System(), money.Amount{Minor: 1, Currency: "USD"}
	var forgotten []ams.Reference
	for i := range payments {
		hold := ams.ReferenceOf(fmt.Sprint(i), ams.OperationHold)
		must(t, system.Hold(t.Context(), ams.HoldRequest{Reference: hold, Account: "alice", Amount: cent}))
		if i%50 == 0 {
			forgotten = append(forgotten, hold)
			continue
		}
		must(t, system.Book(t.Context(), ams.BookRequest{Reference: ams.ReferenceOf(fmt.Sprint(i), ams.OperationBook), Hold: hold, Amount: cent}))
	}

	for _, limit := range []int{2, len(forgotten)} {
		var listed []ams.Reference
		for _, hold := range must(t, system.(ams.HoldLister).HeldBefore(t.Context(), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), limit)) {
			listed = append(listed, hold.Reference)
		}
		if !slices.Equal(listed, forgotten[:limit]) {
			t.Errorf("the %d oldest holds are %v, expected %v", limit, listed, forgotten[:limit])
		}
	}

	booked := payments - len(forgotten)
	lines := must(t, system.Statement(t.Context(), ams.StatementRequest{Account: "alice", Limit: 1000})).Lines
	if last := lines[len(lines)-1]; len(lines) != 1+booked || last.Balance.Minor != int64(1000-booked) || last.Reference != "229:book" {
		t.Errorf("the statement has %d lines for %d bookings and ends with %+v", len(lines), booked, last)
	}
}
