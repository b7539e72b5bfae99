package ops

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"strings"
)

// The column owner lets a list walk the rows of one tenant. It grants nothing, because the tenant views decide what is shown.
//
// Invariant: owner is empty, or it is ownerMark and the only tenant that can ever see the row. A list also reads the rows where it is
// empty. The exporter knows the owner of a payment's own instance, and the upkeep adds the others once their instances have ended.

// ownerMark sets a row that no tenant sees apart from one whose owner is not known.
const ownerMark = "="

// ownedTable has the column owner, and an index of its prefix and a time.
type ownedTable struct {
	name, time, instanceKey string
	// ended selects the rows that the exporter no longer writes.
	ended string
	// owner computes the column for a row t. It is empty while the owner may change, and if there are several.
	owner string
	// mostInstances bounds the instances of a tenant whose rows a list looks up by their keys.
	mostInstances int
}

// ownerOfInstance follows the view of instances in tenantViews.
const ownerOfInstance = `CASE WHEN EXISTS (SELECT 1 FROM instances AS caller WHERE caller.key IN (` + callers + `) AND caller.ended_at = 0)
	THEN '' ELSE (SELECT CASE WHEN count(DISTINCT id) > 1 THEN '' ELSE '` + ownerMark + `' || coalesce(min(id), '') END
		FROM (SELECT ` + instanceOwner + ` AS id FROM payments WHERE instance_key IN (` + callers + `)
			UNION ALL SELECT tenant FROM subjects WHERE instance_key IN (` + callers + `)
			UNION ALL SELECT tenant FROM batches WHERE instance_key IN (` + callers + `)) AS owners) END`

// ownerOfPart computes the column for a row that belongs to the instance with a key.
func ownerOfPart(key string) string {
	return "coalesce((SELECT own.owner FROM instances AS own WHERE own.key = " + key + "), '" + ownerMark + "')"
}

var (
	ownedInstances   = ownedTable{"instances", "started_at", "key", "ended_at > 0", strings.ReplaceAll(ownerOfInstance, "@", ""), maxSelective}
	ownedEvaluations = ownedTable{
		"decision_instances", "evaluated_at", "instance_key", "1 = 1", ownerOfPart("t.instance_key"), 5 * maxSelective,
	}
	ownedTasks = ownedTable{"user_tasks", "ended_at", "instance_key", "ended_at > 0", ownerOfPart("t.instance_key"), 5 * maxSelective}
)

// ownerOfNew returns the column for a new instance. Another tenant may see a called one through its caller.
func ownerOfNew(t *transaction, i *Instance, key int64) string {
	if i.ParentKey != 0 {
		return ""
	}
	return t.owners[key]
}

// withoutOwner continues a query for the rows that have no owner and meet a further condition. They are in the order of their index.
func (o ownedTable) withoutOwner(more string) string {
	prefix := prefixOf("owner")
	return " FROM " + o.name + " AS t WHERE " + prefix + " IN ('', NULL) AND " + more + " ORDER BY " + prefix + " DESC, " + o.time + " DESC"
}

// backfill returns the step that adds the owners of some rows, the newest first, and counts the rows that it has read. Each step
// continues after the last one, because a row may stay without an owner.
func (o ownedTable) backfill() upkeepStep {
	lastTime, lastKey := int64(math.MaxInt64), int64(0)
	query := "SELECT " + o.time + ", key, " + o.owner + o.withoutOwner(o.ended+" AND ("+o.time+", key) < (?, ?)") + ", key DESC"
	return func(ctx context.Context, s *Store) (n int, err error) {
		err = s.updateAside(ctx, func(t *transaction) {
			owned := map[string][]int64{}
			t.each(query+limitClause(retentionStep)+s.skipLocked(), []any{lastTime, lastKey}, func(r row) error {
				var owner string
				err := r.Scan(&lastTime, &lastKey, &owner)
				n, owned[owner] = n+1, append(owned[owner], lastKey)
				return err
			})
			delete(owned, "")
			for owner, keys := range owned {
				t.exec("UPDATE "+o.name+" SET owner = ? WHERE key"+s.amongKeys(), owner, t.encode(keys))
			}
		})
		return n, err
	}
}

// narrow spares a list the rows of other tenants, by a walk or by the keys of few rows. mayWalk reports that the list is sorted by the
// table's time, and that no other index serves its terms.
func (o ownedTable) narrow(ctx context.Context, s *Store, t Terms, mayWalk bool) (Terms, error) {
	tenants, _ := tenantsOf(ctx)
	if len(tenants) == 0 || slices.ContainsFunc(t.All, namesKeys) {
		return t, nil
	}
	unowned, err := s.countUpTo(forAllTenants(ctx), "SELECT 1 AS one"+o.withoutOwner("1 = 1"), nil, maxSelective)
	if err != nil {
		return t, err
	}
	var owners []string
	for _, tenant := range tenants {
		owners = append(owners, ownerMark+tenant)
	}
	owners = append(owners, "")
	if mayWalk && len(tenants) <= mostWalked {
		t.scope.walk = walkOf(o.time, owners, "owner")
	}
	if unowned < maxSelective { // After an upgrade, the upkeep has yet to catch up.
		if len(t.scope.walk.ranges) > 0 {
			return t, nil
		}
		if keys, areFew, err := prefixedKeys(o.name, "key", "owner", owners, maxSelective).keys(ctx, s); err != nil || areFew {
			t.scope.where("key"+s.amongKeys(), keys)
			return t, err
		}
	}
	keys, areFew, err := s.ownInstances(ctx, o.mostInstances)
	if areFew {
		list, _ := json.Marshal(append([]any{}, keys...)) // Numbers always have a JSON form.
		t.scope = condition{text: []string{o.instanceKey + s.amongKeys()}, args: []any{string(list)}}
	}
	return t, err
}

// keyFields have an index, and few rows for each value.
var keyFields = []string{
	"processInstanceKey", "parentProcessInstanceKey", "parentElementInstanceKey", "businessId", "elementInstanceKey", "userTaskKey",
	"decisionEvaluationKey", "decisionEvaluationInstanceKey",
}

// namesKeys reports whether a term leaves only the rows with some keys.
func namesKeys(t Term) bool {
	return slices.Contains(keyFields, t.Field) && (t.Operator == Equal || t.Operator == In)
}

// areOnlyOn reports whether every term is on one of some fields, or is on the state and holds for the usual end.
func (t Terms) areOnlyOn(fields ...string) bool {
	isOther := func(t Term) bool {
		isUsual := t.Field == "state" && t.check(texts) == nil && (t.holds("COMPLETED") || t.holds("EVALUATED"))
		return !isUsual && !slices.Contains(fields, t.Field)
	}
	return len(t.Any) == 0 && !slices.ContainsFunc(t.All, isOther)
}
