package ops

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestParts(t *testing.T) { checkParts(t, openAt(t, newFile(t))) }

// spreadOverParts puts the rows of [addOwnedRows] into all parts. Most groups have more rows than a page.
var spreadOverParts = []string{
	`UPDATE payments SET payer = 'T' || instance_key % 2 || ':1', ended_at = instance_key % 3,
		state = CASE instance_key % 3 WHEN 0 THEN 'IN_DOUBT' WHEN 1 THEN 'ABORTED' ELSE 'COMMITTED' END`,
	"UPDATE payments SET payer_fsp = 'red', payee_fsp = 'far' WHERE instance_key < 4",
	`UPDATE instances SET definition_key = 7 + key % 3, process_id = 'p' || key % 3 / 2, version = 3 - key % 3,
		parent_element_key = parent_key, business_id = CASE key % 4 WHEN 0 THEN 'b' WHEN 1 THEN 'a' ELSE '' END`,
	"UPDATE instances SET state = 2, ended_at = 1000 + key % 2 WHERE key % 5 = 0",
	"UPDATE instances SET state = 0, ended_at = 0 WHERE key % 7 = 2",
	`UPDATE decision_instances SET evaluation_key = instance_key / 2, decision_key = instance_key % 3,
		decision_id = CASE instance_key % 3 WHEN 0 THEN 'd' || instance_key ELSE 'd1' END,
		failure = CASE instance_key % 4 WHEN 0 THEN 'b' WHEN 1 THEN 'a' ELSE '' END`,
	`UPDATE user_tasks SET definition_key = 7 + key % 2, process_id = 'p' || key % 2, element_id = 'e' || key % 3 / 2, due_at = key % 4 - 1,
		assignee = CASE key % 3 WHEN 0 THEN 'b' WHEN 1 THEN 'a' ELSE '' END, ended_at = key % 5`,
}

// swappingMasker changes the order of values.
type swappingMasker struct{}

func (swappingMasker) Field(_, value string) string    { return strings.ReplaceAll(value, "a", "c") }
func (swappingMasker) Variable(_, value string) string { return value }

func checkParts(t *testing.T, s *Store) {
	addOwnedRows(t, s)
	for _, text := range spreadOverParts {
		execute(t, s, text)
	}
	finder := NewFinder(s)
	compareParts(t, s, instanceList, instanceColumns, finder.Instances, map[string]Term{
		"processInstanceKey": {"processDefinitionId", Equal, []any{"p0"}},
		"startDate":          {"processDefinitionVersion", Less, []any{int64(3)}},
		"endDate":            {"processDefinitionKey", Equal, []any{int64(9)}},
	})
	compareParts(t, s, decisionInstanceList, decisionInstanceFields, finder.DecisionInstances, map[string]Term{
		"decisionEvaluationKey": {"decisionDefinitionId", In, []any{"d1", "d3"}},
		"evaluationDate":        {"evaluationFailure", NotEqual, []any{"b"}},
	})
	compareParts(t, s, userTaskList, userTaskFields, finder.UserTasks, map[string]Term{
		"userTaskKey": {"name", Exists, []any{false}}, "completionDate": {"assignee", Equal, []any{"b"}},
		"assignee": {"assignee", Equal, []any{"a"}}, "dueDate": {"elementId", Equal, []any{"e0"}},
	})
	for sort, filters := range map[string][]TransferFilter{
		"transactionId": {{}}, "payer": {{}, {PartyType: "T1"}}, "payee": {{}},
		"startedAt": {
			{PayerFSP: "red"},
			{PayeeFSP: "far"},
			{PartyType: "T0"},
			{AnyTenant: "green", States: []string{"ABORTED", "IN_DOUBT"}},
			{Tenant: "green", States: []string{"ABORTED", "COMMITTED"}},
		},
	} {
		for _, filter := range filters {
			plain, err := filter.condition(false)
			mustSucceed(t, err)
			comparePages(t, fmt.Sprintf("%+v", filter), sort,
				func(p Page) (List[Transfer], error) { return s.Transfers(t.Context(), filter, p) },
				func(p Page) (List[Transfer], error) { return list(t.Context(), s, transferList, plain.condition, p) })
		}
	}
}

// compareParts checks each order of a list, and a filter in some orders, against a query without parts.
func compareParts[T any](
	t *testing.T, s *Store, l listing[T], f fields, split func(context.Context, Terms, Page) (List[T], error), filters map[string]Term,
) {
	compare := func(ctx context.Context, sort string, all ...Term) {
		terms := Terms{All: all, Mask: swappingMasker{}}
		plain := terms
		plain.scope.where("1 = 1")
		comparePages(t, fmt.Sprint(l.table, all), sort,
			func(p Page) (List[T], error) { return split(ctx, terms, p) },
			func(p Page) (List[T], error) { return find(ctx, s, l, f, plain, p) })
	}
	for _, sort := range slices.Sorted(maps.Keys(f)) {
		if f[sort].list == nil && f[sort].related == nil {
			compare(t.Context(), sort)
		}
	}
	for sort, term := range filters {
		compare(t.Context(), sort, term)
		compare(WithTenants(t.Context(), []string{"green"}), sort, term)
	}
}
