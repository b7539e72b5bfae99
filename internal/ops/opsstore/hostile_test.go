package opsstore_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// attacks are texts that become something else where they are pasted into a question or a page.
var attacks = []string{
	`' OR 1=1 --`, `'; DROP TABLE payments; --`, `" OR ""="`, `\' OR 1=1 --`, `1) OR (1=1`, `' UNION SELECT name FROM sqlite_master --`, `?`, `$1`, `%`, `_`, `!%`,
	`<script>alert(1)</script>`, "\x00' OR 1=1 --", "\xff",
}

// asking asks with a filter and counts what is found.
type asking func(filter any) (int, error)

// found makes a search of one of the store's lists.
func found[F, T any](ask func(context.Context, F, ops.Page) (ops.List[T], error)) (F, asking) {
	var empty F
	return empty, func(filter any) (int, error) {
		list, err := ask(context.Background(), filter.(F), ops.Page{Limit: 100})
		return len(list.Items), err
	}
}

// hostileSearches puts each attack into each field of text of each filter: it is refused, or finds nothing, and all is there afterwards.
func hostileSearches(t *testing.T, store *ops.Store) {
	records := story()
	send(t, store, records, atEnd(records))
	before := content(t, store)
	fields := 0
	try := func(empty any, ask asking) {
		t.Helper()
		for _, field := range reflect.VisibleFields(reflect.TypeOf(empty)) {
			if field.Type.Kind() != reflect.String {
				continue
			}
			fields++
			for _, attack := range attacks {
				filter := reflect.New(reflect.TypeOf(empty)).Elem()
				filter.FieldByIndex(field.Index).SetString(attack)
				// Parts of errors are looked for, and those that are there hold a % and a _.
				part := field.Name == "Error" && (attack == "%" || attack == "_")
				if n, err := ask(filter.Interface()); err != nil && !errors.Is(err, ops.ErrFilter) || n > 0 && !part {
					t.Errorf("%T: %s = %q finds %d, %v", empty, field.Name, attack, n, err)
				}
			}
		}
	}
	try(found(store.Transfers))
	try(found(store.Instances))
	try(found(store.Incidents))
	try(found(store.Jobs))
	try(found(store.Messages))
	try(found(store.Subscriptions))
	try(found(store.Definitions))
	try(found(store.Variables))
	try(found(store.Elements))
	try(found(store.Inbox))
	if fields < 30 {
		t.Errorf("only %d fields were tried", fields)
	}
	for _, attack := range attacks {
		if all, err := store.Search(t.Context(), attack); err != nil && !errors.Is(err, ops.ErrFilter) {
			t.Errorf("the search for %q: %v", attack, err)
		} else if n := len(all.Transfers); n > 0 {
			t.Errorf("the search for %q finds %d payments", attack, n)
		}
	}
	if after := content(t, store); after != before {
		t.Error("the store has changed")
	}
}

func TestHostileSearches(t *testing.T) {
	store := open(t, fmt.Sprint(t.TempDir(), "/ops.db"))
	defer store.Close()
	hostileSearches(t, store)
}

// Nodes whose clocks are far apart write one store: how far it is counts by position, and nothing is younger than it is.
func TestClocksOfNodesMayDiffer(t *testing.T) {
	records := many(60)
	half := len(records) / 2
	for _, skew := range []int64{-3_600_000, 3_600_000} {
		store := open(t, fmt.Sprint(t.TempDir(), "/ops.db"))
		defer store.Close()
		moved := many(60)
		for i := half; i < len(moved); i++ { // the engine never goes back in time: a leader with a slow clock repeats the last time
			moved[i].Timestamp = max(moved[i].Timestamp+skew, moved[half-1].Timestamp)
		}
		send(t, store, moved[:half], atEnd(moved[:half]))
		send(t, store, moved, atEnd(moved)) // the other node begins a little earlier
		list, err := store.Transfers(t.Context(), ops.TransferFilter{States: []string{"COMMITTED"}}, ops.Page{Limit: 100, Total: true})
		if err != nil || list.Total != 55 {
			t.Errorf("%d payments are committed, %v", list.Total, err)
		}
		for _, x := range list.Items {
			if x.EndedAt < x.StartedAt {
				t.Errorf("%s ended before it began", x.TransactionID)
			}
		}
		overview, err := store.Overview(t.Context(), time.Now())
		if err != nil || len(overview.Partitions) != 1 || overview.Partitions[0].Lag < 0 {
			t.Errorf("%+v %v", overview.Partitions, err)
		}
	}
}
