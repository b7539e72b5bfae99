package ops

import (
	"context"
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
	name, time string
	// ended selects the rows that the exporter no longer writes.
	ended string
	// owner computes the column for a row t. It is empty while the owner may change, and if there are several.
	owner string
}

// ownerOfInstance follows the view of instances in tenantViews.
const ownerOfInstance = `CASE WHEN EXISTS (SELECT 1 FROM instances AS caller WHERE caller.key IN (` + callers + `) AND caller.ended_at = 0)
	THEN '' ELSE (SELECT CASE WHEN count(DISTINCT id) > 1 THEN '' ELSE '` + ownerMark + `' || coalesce(min(id), '') END
		FROM (SELECT ` + instanceOwner + ` AS id FROM payments WHERE instance_key IN (` + callers + `)
			UNION ALL SELECT tenant FROM batches WHERE instance_key IN (` + callers + `)) AS owners) END`

// ownerOfPart computes the column for a row that belongs to the instance with a key.
func ownerOfPart(key string) string {
	return "coalesce((SELECT own.owner FROM instances AS own WHERE own.key = " + key + "), '" + ownerMark + "')"
}

var (
	ownedInstances   = ownedTable{"instances", "started_at", "ended_at > 0", strings.ReplaceAll(ownerOfInstance, "@", "")}
	ownedEvaluations = ownedTable{"decision_instances", "evaluated_at", "1 = 1", ownerOfPart("t.instance_key")}
	ownedTasks       = ownedTable{"user_tasks", "ended_at", "ended_at > 0", ownerOfPart("t.instance_key")}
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

// walk returns the ranges of the context's tenants. isShort is false without any, and if many rows have no owner, as after an upgrade.
func (o ownedTable) walk(ctx context.Context, s *Store) (w walk, isShort bool, err error) {
	tenants, _ := tenantsOf(ctx)
	if len(tenants) == 0 || len(tenants) > mostWalked {
		return w, false, nil
	}
	var owners []string
	for _, tenant := range tenants {
		owners = append(owners, ownerMark+tenant)
	}
	n, err := s.countUpTo(forAllTenants(ctx), "SELECT 1 AS one"+o.withoutOwner("1 = 1"), nil, maxSelective)
	return walkOf(o.time, append(owners, ""), "owner"), n < maxSelective, err
}

// narrow spares a list the rows of other tenants, by a walk or by the keys of few instances. mayWalk reports that the list is sorted by
// the table's time, and that no other index serves its terms.
func (o ownedTable) narrow(ctx context.Context, s *Store, t Terms, mayWalk bool) (_ Terms, err error) {
	if slices.ContainsFunc(t.All, namesKeys) {
		return t, nil
	}
	if mayWalk {
		var isShort bool
		if t.walk, isShort, err = o.walk(ctx, s); err != nil || isShort {
			return t, err
		}
	}
	keys, areFew, err := ownInstances(ctx, s, 5*maxSelective)
	if areFew {
		t.All, t.walk = append(slices.Clip(t.All), Term{"processInstanceKey", In, keys}), walk{}
	}
	return t, err
}

// namesKeys reports whether a term leaves only the rows of some instances or evaluations.
func namesKeys(t Term) bool {
	isOnKey := t.Field == "processInstanceKey" || t.Field == "decisionEvaluationKey"
	return isOnKey && (t.Operator == Equal || t.Operator == In)
}

// areOnlyOn reports whether every term is on one of some fields.
func (t Terms) areOnlyOn(fields ...string) bool {
	return len(t.Any) == 0 && !slices.ContainsFunc(t.All, func(t Term) bool { return !slices.Contains(fields, t.Field) })
}
