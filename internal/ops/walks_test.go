package ops

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/flows/contract"
)

func TestWalks(t *testing.T) { checkWalks(t, openAt(t, newFile(t))) }

// SQLite chooses by fixed statistics, so a new index without them changes the plans of other lists.
func TestSQLiteReadsSortedPaymentsInIndexOrder(t *testing.T) {
	s := openAt(t, newFile(t))
	for sort, index := range map[string]string{
		"startedAt": "payments_started", "amount": "payments_amount", "state": "payments_state",
		"changedAt": "payments_changed_sorted", "currency": "payments_currency_sorted",
	} {
		by := []sortKey{{order: transferList.sorts[sort]}}
		if then, hasThen := transferList.then[sort]; hasThen {
			by = append(by, sortKey{order: then})
		}
		var plan string
		query := "EXPLAIN QUERY PLAN SELECT facts FROM payments WHERE kind = ?" + orderClause(by) + ", instance_key LIMIT 51"
		scan := func(r row) error { return r.Scan(new(int), new(int), new(int), &plan) }
		mustSucceed(t, s.one(t.Context(), query, []any{kindTransfer}, scan))
		if !strings.Contains(plan, index) {
			t.Errorf("the plan for %s is %s", sort, plan)
		}
	}
}

// addOwnedRows returns the owner that each instance gets in the end. Each instance has an evaluation and an ended task.
func addOwnedRows(t *testing.T, s *Store) (owners map[int64]string) {
	addPayments(t, s, 1, 9, 1000, "271", "273")
	owners = map[int64]string{
		1: "=green", 2: "=green", 3: "=green", 4: "=green", 5: "=green", 6: "=green",
		7:  "=blue", // It came over a scheme.
		8:  "=red",
		9:  "",       // It is red's payment, and green's has called it.
		11: "=green", // It runs the hooks of 1.
		12: "=blue",  // It is the payee's hook.
		13: "=blue",
		14: "=green", // It is the payer's hook.
		15: "",       // Its caller is active.
		16: "=",      // It is no payment.
	}
	applyTo(t, s, func(c *Changes) {
		for key, parent := range map[int64]int64{11: 1, 12: 11, 13: 12, 14: 11, 15: 2, 16: 0} {
			c.Instances[key] = &InstanceChange{New: &Instance{Key: key, ParentKey: parent}, ForPayee: key == 12}
		}
		c.Instances[11].New.ProcessID = contract.PaymentHooks
		c.Tasks.Attributes = map[int64]*UserTask{}
		for key := range owners {
			at := 1000 + key*7%4 // Times repeat, and do not follow the keys.
			c.Tasks.Attributes[key] = &UserTask{Key: key, InstanceKey: key, EndedAt: at}
			c.Models.Evaluations = append(c.Models.Evaluations, DecisionInstance{ID: fmt.Sprint(key), InstanceKey: key, EvaluatedAt: at})
		}
	})
	for _, text := range []string{
		"UPDATE payments SET started_at = 1000 + instance_key * 7 % 4",
		"UPDATE payments SET payee_tenant = 'green', currency = 'KES' WHERE instance_key IN (3, 4, 5)",
		"UPDATE payments SET tenant = '' WHERE instance_key = 7",
		"UPDATE payments SET tenant = 'red' WHERE instance_key IN (8, 9)",
		"UPDATE instances SET started_at = 1000 + key * 7 % 4",
		"UPDATE instances SET state = 1, ended_at = 2000 WHERE key <> 2",
		"UPDATE instances SET parent_key = 6 WHERE key = 9",
		"UPDATE instances SET owner = '' WHERE key IN (7, 8, 9)",
		"UPDATE decision_instances SET owner = '' WHERE instance_key IN (7, 8, 9)",
		"UPDATE user_tasks SET owner = '' WHERE instance_key IN (7, 8, 9)",
	} {
		execute(t, s, text)
	}
	return owners
}

func checkWalks(t *testing.T, s *Store) {
	owners := addOwnedRows(t, s)
	tables := map[string]string{"instances": "key", "decision_instances": "instance_key", "user_tasks": "instance_key"}
	for table := range tables {
		if n := countOf(t, s, table+" WHERE owner = '=green'"); n != 6 {
			t.Errorf("the exporter has given green %d rows of %s", n, table)
		}
	}
	compareWalks(t, s, "as written")
	for table, key := range tables {
		execute(t, s, "UPDATE "+table+" SET owner = '' WHERE "+key+" <> 2")
	}
	compareWalks(t, s, "from an earlier release")
	mustSucceed(t, s.upkeep(t.Context(), time.Time{}))
	compareWalks(t, s, "after the backfill")
	for table, column := range tables {
		for key, owner := range owners {
			if countOf(t, s, fmt.Sprintf("%s WHERE %s = %d AND owner = '%s'", table, column, key, owner)) != 1 {
				t.Errorf("instance %d lacks the owner %q in %s", key, owner, table)
			}
		}
	}
	checkBackfillPassesOpenRows(t, s)
	checkPartyWalk(t, s)
}

func checkPartyWalk(t *testing.T, s *Store) {
	addPayments(t, s, 1001, maxSelective, 100, "275", "273")
	addPayments(t, s, 5001, 9, 3000, "275", "273")
	execute(t, s, "UPDATE payments SET named_at = 0 WHERE instance_key IN (5002, 5007)")
	execute(t, s, "UPDATE payment_names SET listed_at = NULL WHERE instance_key IN (5002, 5007)")
	mustSucceed(t, s.migrateRows(t.Context()))
	mustSucceed(t, s.update(t.Context(), func(t *transaction) {
		row := t.storedPayments([]int64{5003})[5003]
		f := readFacts([]byte(row.facts))
		named := row.nameRows(&f)
		moveStart(t, 5003, row, 2500)
		t.addNames(5003, named, f.nameRows(row.startedAt))
	}))
	filter := TransferFilter{PartyID: "275", Started: Period{From: 2000}}
	plain, err := filter.condition(false)
	mustSucceed(t, err)
	comparePages(t, "a party", "startedAt",
		func(p Page) (List[Transfer], error) { return s.Transfers(t.Context(), filter, p) },
		func(p Page) (List[Transfer], error) { return list(t.Context(), s, transferList, plain.condition, p) })
}

func checkBackfillPassesOpenRows(t *testing.T, s *Store) {
	applyTo(t, s, func(c *Changes) {
		for key := int64(100); key < 100+2*retentionStep; key++ {
			c.Instances[key] = &InstanceChange{New: &Instance{Key: key, ParentKey: 2, StartedAt: 5000}, State: Completed, EndedAt: 6000}
		}
	})
	execute(t, s, "UPDATE instances SET owner = '' WHERE key = 1")
	mustSucceed(t, s.upkeep(t.Context(), time.Time{}))
	if countOf(t, s, "instances WHERE key = 1 AND owner = '=green'") != 1 {
		t.Error("the backfill has not got past the rows that stay without an owner")
	}
}

// compareWalks checks each list that has a walk against the tenant views alone.
func compareWalks(t *testing.T, s *Store, when string) {
	finder := NewFinder(s)
	for _, tenants := range []string{"green", "blue", "red", "blue green"} {
		ctx, name := WithTenants(t.Context(), strings.Fields(tenants)), when+", "+tenants
		comparePages(t, name+", instances", "startedAt",
			func(p Page) (List[Instance], error) { return s.Instances(ctx, InstanceFilter{}, p) },
			func(p Page) (List[Instance], error) { return list(ctx, s, instanceList, condition{}, p) })
		comparePages(t, name+", evaluations", "evaluationDate",
			func(p Page) (List[DecisionInstance], error) { return finder.DecisionInstances(ctx, Terms{}, p) },
			func(p Page) (List[DecisionInstance], error) {
				return find(ctx, s, decisionInstanceList, decisionInstanceFields, Terms{}, p)
			})
		comparePages(t, name+", tasks", "completionDate",
			func(p Page) (List[UserTask], error) { return finder.UserTasks(ctx, Terms{}, p) },
			func(p Page) (List[UserTask], error) { return find(ctx, s, userTaskList, userTaskFields, Terms{}, p) })
		comparePages(t, name+", payments", "startedAt",
			func(p Page) (List[Transfer], error) { return s.Transfers(ctx, TransferFilter{}, p) },
			func(p Page) (List[Transfer], error) { return list(ctx, s, transferList, condition{}, p) })
	}
}

// comparePages compares the pages in both directions, as cursors and offsets reach them.
func comparePages[T any](t *testing.T, name, sort string, walked, plain func(Page) (List[T], error)) {
	t.Helper()
	compare := func(p Page) List[T] {
		got, err := walked(p)
		mustSucceed(t, err)
		want, err := plain(p)
		mustSucceed(t, err)
		outline := func(l List[T]) []any { return []any{len(l.Items), l.First, l.Last, l.Next, l.Total} }
		if diff := cmp.Diff(outline(want), outline(got)); diff != "" {
			t.Errorf("%s, %+v (-plain +walked):\n%s", name, p, diff)
		}
		return want
	}
	for _, ascending := range []bool{false, true} {
		first := Page{Limit: 3, Sort: sort, Ascending: ascending}
		counted, skipped, next, previous := first, first, first, first
		counted.Total, skipped.Offset = true, 3
		compare(skipped)
		page := compare(counted)
		for page.Next != "" {
			next.After = page.Next
			page = compare(next)
		}
		previous.Before = page.Last
		compare(previous)
	}
}
