package ops

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// maxSelective is how many payments an index may yield for a filter to be evaluated through it.
const maxSelective = 2000

// paymentCondition is a condition on payments, with the index lookups that could evaluate parts of it.
//
// SQLite has no statistics per value, so it cannot choose between the two plans of a list. A rare value, such as a receipt number, is best
// looked up and the few rows sorted. A frequent one, such as a merchant or a currency, is best tested while reading in list order, which
// fills a page after few rows. A tenant or a currency has an index in list order, so a [walk] suits it at any frequency.
type paymentCondition struct {
	condition
	lookups []lookup
	// hasOwnIndex is true if an index that is no lookup, such as that of the errors, yields the rows in list order. A walk might read more.
	hasOwnIndex bool
	// rareStates are the states that are required, unless most payments end in one of them.
	rareStates []string
}

// lookup is a query for the keys of the payments that may match one filter. It asks for the order of its index. For a frequent value,
// PostgreSQL would otherwise scan the table from its oldest rows on, although the value may be only among the newest.
type lookup struct {
	query string
	args  []any
	// walk has the same payments in list order, if an index does.
	walk walk
	// isOfTenants is true if the walk has the sides of some tenants. Their failed payments have indexes of their own.
	isOfTenants bool
}

// named requires that a payment can be found by a name.
func (c *paymentCondition) named(name string) {
	c.where("EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = ? AND n.instance_key = payments.instance_key LIMIT 1)", name)
	c.lookups = append(c.lookups, nameLookup(name))
}

// namesParty is [paymentCondition.named] for the id of a party, in a list of a period.
func (c *paymentCondition) namesParty(id string, started Period) {
	c.named(id)
	c.lookups[len(c.lookups)-1].walk = walkOfCustomers([]string{id}, started)
}

func nameLookup(name string) lookup {
	return lookup{query: "SELECT instance_key FROM payment_names WHERE name = ? ORDER BY instance_key", args: []any{name}}
}

// amountLookup takes the result of [sortedAmount].
func amountLookup(amount string) lookup {
	const query = "SELECT instance_key FROM payments WHERE kind IN (?, ?) AND amount_sorted = ? ORDER BY kind, amount_sorted, instance_key"
	return lookup{query: query, args: []any{kindTransfer, kindRequest, amount}}
}

// indexed requires a value, if one is given, in one of some columns that have a prefix index.
func (c *paymentCondition) indexed(value string, columns ...string) {
	if value == "" {
		return
	}
	l := prefixLookup(maxSelective, []string{value}, columns...)
	c.where("("+strings.Join(columns, " = ? OR ")+" = ?)", l.args...)
	c.lookups = append(c.lookups, l)
}

// ofFewPayments spares a user whose tenants have few payments the reading of all the others, which would never fill a page.
func (c *paymentCondition) ofFewPayments(ctx context.Context) {
	if tenants, _ := tenantsOf(ctx); len(tenants) > 0 {
		c.lookups = append(c.lookups, prefixLookup(maxSelective, tenants, "tenant", "payee_tenant"))
	}
}

// atInstitution requires an institution on one side. Most are the tenant of that side, so the column's own index has only the others.
func (c *paymentCondition) atInstitution(fsp, column, tenantColumn string) {
	if fsp == "" {
		return
	}
	c.equal(column, fsp)
	isForeign := column + " <> " + tenantColumn
	l := prefixedKeys("payments", "instance_key", tenantColumn, []string{fsp}, maxSelective)
	l.add(prefixedKeys("(SELECT * FROM payments WHERE "+isForeign+") AS payments", "instance_key", column, []string{fsp}, maxSelective))
	l.walk = walkOf("started_at", []string{fsp}, column, tenantColumn)
	l.walk.ranges[0].where(isForeign)
	c.lookups = append(c.lookups, l)
}

// add extends a lookup by the keys of another one.
func (l *lookup) add(other lookup) {
	if l.query != "" {
		l.query += " UNION ALL "
	}
	l.query, l.args = l.query+other.query, append(l.args, other.args...)
}

// prefixedKeys yields the keys of all rows with one of some values if they are at most some number, and otherwise more than that number.
func prefixedKeys(table, key, column string, values []string, most int) (l lookup) {
	// With one value alone, PostgreSQL would drop the order.
	prefix, prefixes := prefixOf(column), strings.Repeat("substr(?, 1, 64), ", len(values))+"NULL"
	query := "SELECT " + key + " FROM " + table + " WHERE " + prefix + " IN (" + prefixes + ") ORDER BY " + prefix + limitClause(most+1)
	l.query = "SELECT " + key + " FROM (" + query + ") AS prefixed"
	for _, value := range values {
		l.args = append(l.args, value)
	}
	return l
}

// prefixLookup is [prefixedKeys] for the payments with a value in one of some columns.
func prefixLookup(most int, values []string, columns ...string) (l lookup) {
	for _, column := range columns {
		l.add(prefixedKeys("payments", "instance_key", column, values, most))
	}
	if len(values) <= mostWalked {
		l.walk = walkOf("started_at", values, columns...)
	}
	l.isOfTenants = strings.HasSuffix(columns[0], "tenant")
	return l
}

// inStates requires one of some states, if any is given.
func (c *paymentCondition) inStates(kind string, states ...string) {
	usual := string(contract.Committed)
	if kind == kindRequest {
		usual = string(contract.RequestAccepted)
	}
	if !slices.Contains(states, usual) {
		c.rareStates = states
	}
	c.among("state", states)
}

// unindexedState is the state in a form for which a planner cannot choose payments_state, which has the payments of all tenants.
const unindexedState = "state || ''"

// chooseWalk sets the first of the lookups' walks that suits the states. Of the rare ones, payments accumulate only in those of a failure.
func (c *paymentCondition) chooseWalk(d database) {
	const aborted, rejected = string(contract.Aborted), string(contract.RequestRejected)
	open := slices.DeleteFunc(slices.Clone(c.rareStates), func(state string) bool { return state == aborted || state == rejected })
	wantsFailed := len(open) < len(c.rareStates)
	i := slices.IndexFunc(c.lookups, func(l lookup) bool {
		return len(l.walk.ranges) > 0 && (len(c.rareStates) == 0 || wantsFailed && l.isOfTenants)
	})
	if c.hasOwnIndex || i < 0 {
		return
	}
	c.walk = c.lookups[i].walk
	if wantsFailed || !d.server { // SQLite takes every state for rare.
		for i, text := range c.text {
			if list, isOnState := strings.CutPrefix(text, "state IN "); isOnState {
				c.text[i] = unindexedState + " IN " + list
			}
		}
	}
	if !wantsFailed {
		return
	}
	for i := range c.walk.ranges {
		c.walk.ranges[i].where(unindexedState + " IN ('" + aborted + "', '" + rejected + "')")
	}
	for _, state := range open {
		var r indexRange
		r.equal("state", state)
		c.walk.ranges = slices.Insert(c.walk.ranges, 0, r)
	}
}

// leadByKeys requires the key to be among some, and has the rows read through the primary key. Until PostgreSQL has statistics, it takes
// the kind for rare. It would then read the whole of an index that begins with the kind, once for each key.
func (c *paymentCondition) leadByKeys(among string, args ...any) {
	for i, text := range c.text {
		if rest, isOnKind := strings.CutPrefix(text, "kind = "); isOnKind {
			c.text[i] = "kind || '' = " + rest
		}
	}
	c.where("instance_key"+among, args...)
	c.walk = walk{}
}

// plan returns the condition for a list in the order of a sort. It is led by the first of its lookups that is selective, and otherwise
// may have a walk. It has the keys themselves, because PostgreSQL may turn a subquery into a join that reads all payments.
func (c *paymentCondition) plan(ctx context.Context, s *Store, sort string) (condition, error) {
	if sort == "" || sort == transferList.first {
		c.chooseWalk(s.database)
		if len(c.walk.ranges) > 0 && len(c.lookups) == 1 { // No other filter can be more selective.
			return c.condition, nil
		}
	}
	for _, l := range c.lookups {
		keys, isSelective, err := l.keys(ctx, s)
		if err != nil {
			return c.condition, err
		}
		if isSelective {
			c.leadByKeys(s.amongKeys(), keys)
			break
		}
	}
	return c.condition, nil
}

// keys returns the result of a selective lookup as a JSON array. It covers all tenants, because the list decides what is shown.
func (l lookup) keys(ctx context.Context, s *Store) (list string, isSelective bool, err error) {
	var keys []string
	err = s.eachBy(forAllTenants(ctx), s.queries.queryForValues, l.query+limitClause(maxSelective+1), l.args, func(r row) error {
		keys = append(keys, "")
		return r.Scan(&keys[len(keys)-1])
	})
	return "[" + strings.Join(keys, ",") + "]", len(keys) <= maxSelective, err
}

// ownInstances returns the keys of all instances that the context's tenants may see, unless they are more than some number.
func (s *Store) ownInstances(ctx context.Context, most int) (keys []any, areFew bool, err error) {
	tenants, _ := tenantsOf(ctx)
	if len(tenants) == 0 {
		return nil, false, nil
	}
	payments := prefixLookup(most, tenants, "tenant", "payee_tenant")
	var own condition
	own.among("tenant", tenants)
	roots := payments.query + " UNION ALL SELECT instance_key FROM batches" + own.sql() +
		" UNION ALL SELECT instance_key FROM subjects" + own.sql()
	args := slices.Concat(payments.args, own.args, own.args)
	ctx = context.WithValue(ctx, tenantsKey{}, nil) // A tenant need not see the callers of its own hook.
	if n, err := s.countUpTo(ctx, roots, args, most+1); err != nil || n > int64(most) {
		return nil, false, err
	}
	query := "WITH RECURSIVE own (id) AS (" + roots + ` UNION ALL SELECT key FROM instances JOIN own ON parent_key = id AND parent_key > 0)
		SELECT id FROM own LIMIT ?`
	err = s.each(ctx, query, append(args, most+1), func(r row) error {
		var key int64
		err := r.Scan(&key)
		keys = append(keys, key)
		return err
	})
	return keys, err == nil && len(keys) <= most, err
}

// fewPayments has the keys of some payments, as a JSON array.
type fewPayments struct {
	database
	keys string
}

// ownPayments returns the payments of the context's tenants. The result is empty unless they have few.
func (s *Store) ownPayments(ctx context.Context) (fewPayments, error) {
	tenants, _ := tenantsOf(ctx)
	if len(tenants) == 0 {
		return fewPayments{}, nil
	}
	keys, areFew, err := prefixLookup(maxSelective, tenants, "tenant", "payee_tenant").keys(ctx, s)
	if err != nil || !areFew {
		return fewPayments{}, err
	}
	return fewPayments{s.database, keys}, nil
}
