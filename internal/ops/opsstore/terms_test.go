package opsstore_test

import (
	"context"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

// finder asks a store for one kind of thing by terms, and counts what comes.
type finder func(ops.Terms, ops.Page) (int, error)

func finderOf[T any](find func(context.Context, ops.Terms, ops.Page) (ops.List[T], error)) finder {
	return func(t ops.Terms, p ops.Page) (int, error) {
		p.Total = true
		list, err := find(context.Background(), t, p)
		return int(list.Total), err
	}
}

// terms asks a store that holds the story for each kind of thing by every field, and in the order of every field.
func terms(t *testing.T, store *ops.Store) {
	third := ops.Term{Field: "processInstanceKey", Operator: ops.Equal, Values: []any{int64(partitionOne + 3000)}}
	for name, kind := range map[string]struct {
		find   finder
		within []ops.Term
		total  int
		fields []string
		flags  []string
	}{
		"instances": {finderOf(ops.NewFinder(store).Instances), nil, 6, []string{
			"processInstanceKey", "processDefinitionId", "processDefinitionVersion", "processDefinitionKey", "parentProcessInstanceKey",
			"parentElementInstanceKey", "businessId", "startDate", "endDate", "state",
		}, []string{"hasIncident"}},
		"jobs": {finderOf(ops.NewFinder(store).Jobs), nil, 1, []string{
			"jobKey", "type", "worker", "retries", "deadline", "errorMessage", "elementId", "elementInstanceKey", "processInstanceKey",
			"processDefinitionId", "processDefinitionKey", "state",
		}, []string{"hasFailedWithRetriesLeft"}},
		"incidents": {finderOf(ops.NewFinder(store).Incidents), nil, 1, []string{
			"incidentKey", "errorType", "errorMessage", "creationTime", "elementId", "elementInstanceKey", "jobKey", "processInstanceKey",
			"processDefinitionId", "processDefinitionKey", "state",
		}, nil},
		"subscriptions": {finderOf(ops.NewFinder(store).Subscriptions), nil, 0, []string{
			"messageSubscriptionKey", "messageName", "correlationKey", "lastUpdatedDate", "elementId", "elementInstanceKey", "processInstanceKey", "processDefinitionId",
		}, nil},
		"definitions": {finderOf(ops.NewFinder(store).Definitions), nil, 1, []string{
			"processDefinitionKey", "processDefinitionId", "name", "version", "versionTag", "resourceName",
		}, []string{"isLatestVersion"}},
		"active elements": {finderOf(ops.NewFinder(store).Elements), []ops.Term{{Field: "state", Operator: ops.Equal, Values: []any{"ACTIVE"}}}, 3, []string{
			"elementInstanceKey", "elementInstanceScopeKey", "elementId", "type", "startDate", "processInstanceKey", "processDefinitionId", "processDefinitionKey",
		}, []string{"hasIncident"}},
		"elements of an instance": {finderOf(ops.NewFinder(store).Elements), []ops.Term{third}, 1, []string{"elementInstanceKey", "elementId", "endDate", "state"}, []string{"hasIncident"}},
		"variables":               {finderOf(ops.NewFinder(store).Variables), []ops.Term{third}, 11, []string{"variableKey", "scopeKey", "name", "value"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			count := func(p ops.Page, more ...ops.Term) int {
				n, err := kind.find(ops.Terms{All: append(more, kind.within...)}, p)
				if err != nil {
					t.Errorf("%+v %+v: %v", more, p, err)
				}
				return n
			}
			if n := count(ops.Page{}); n != kind.total {
				t.Errorf("%d in all, want %d", n, kind.total)
			}
			for _, field := range kind.fields {
				for _, ascending := range []bool{true, false} {
					if n := count(ops.Page{Sort: field, Ascending: ascending}); n != kind.total {
						t.Errorf("sorted by %s: %d, want %d", field, n, kind.total)
					}
				}
				with := count(ops.Page{}, ops.Term{Field: field, Operator: ops.Exists, Values: []any{true}})
				without := count(ops.Page{}, ops.Term{Field: field, Operator: ops.Exists, Values: []any{false}})
				if with+without != kind.total {
					t.Errorf("%s: %d with a value and %d without, of %d", field, with, without, kind.total)
				}
			}
			for _, flag := range kind.flags {
				yes := count(ops.Page{}, ops.Term{Field: flag, Operator: ops.Equal, Values: []any{true}})
				no := count(ops.Page{}, ops.Term{Field: flag, Operator: ops.Equal, Values: []any{false}})
				if yes+no != kind.total {
					t.Errorf("%s: %d yes and %d no, of %d", flag, yes, no, kind.total)
				}
			}
		})
	}
	text := func(operator ops.Operator, values ...any) ops.Terms {
		return ops.Terms{All: []ops.Term{{Field: "errorMessage", Operator: operator, Values: values}}}
	}
	for _, c := range []struct {
		want  int
		terms ops.Terms
	}{
		{1, text(ops.Like, "LEDGER*100%*")},
		{0, text(ops.Like, "ledger%")},
		{1, text(ops.Equal, "ledger is 100% away")},
		{0, text(ops.Equal, "a\x00b")},
		{1, text(ops.In, "x", "ledger is 100% away")},
		{0, text(ops.NotIn, "x", "ledger is 100% away")},
		{1, ops.Terms{Any: [][]ops.Term{text(ops.Equal, "x").All, text(ops.NotEqual, "x").All}}},
	} {
		if n, err := finderOf(ops.NewFinder(store).Incidents)(c.terms, ops.Page{}); n != c.want || err != nil {
			t.Errorf("%+v: %d, want %d (%v)", c.terms, n, c.want, err)
		}
	}
}
