package ops

import (
	"context"
	"slices"
	"strings"
)

// maxSelective is how many payments an index may yield for a filter to be evaluated through it.
const maxSelective = 2000

// paymentCondition is a condition on payments, with the index lookups that could evaluate parts of it.
//
// SQLite has no statistics per value, so it cannot choose between the two plans of a list. A rare value, such as a receipt number, is best
// looked up and the few rows sorted. A frequent one, such as a merchant or a currency, is best tested while reading in list order, which
// fills a page after few rows.
type paymentCondition struct {
	condition
	lookups []lookup
}

// lookup is a query for the keys of the payments that may match one filter.
type lookup struct {
	query string
	args  []any
}

// named requires that a payment can be found by a name.
func (c *paymentCondition) named(name string) {
	c.where("EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = ? AND n.instance_key = payments.instance_key LIMIT 1)", name)
	c.lookups = append(c.lookups, lookup{"SELECT instance_key FROM payment_names WHERE name = ?", []any{name}})
}

// indexed requires a value, if one is given, in one of some columns that have a prefix index.
func (c *paymentCondition) indexed(value string, columns ...string) {
	if value == "" {
		return
	}
	l := prefixLookup([]string{value}, columns...)
	c.where("("+strings.Join(columns, " = ? OR ")+" = ?)", l.args...)
	c.lookups = append(c.lookups, l)
}

// ofFewPayments spares a user whose tenants have few payments the reading of all the others, which would never fill a page.
func (c *paymentCondition) ofFewPayments(ctx context.Context) {
	if tenants, _ := tenantsOf(ctx); len(tenants) > 0 {
		c.lookups = append(c.lookups, prefixLookup(tenants, "tenant", "payee_tenant"))
	}
}

func prefixLookup(values []string, columns ...string) (l lookup) {
	prefixes := "substr(?, 1, 64)" + strings.Repeat(", substr(?, 1, 64)", len(values)-1)
	var queries []string
	for _, column := range columns {
		queries = append(queries, "SELECT instance_key FROM payments WHERE substr("+column+", 1, 64) IN ("+prefixes+")")
		for _, value := range values {
			l.args = append(l.args, value)
		}
	}
	l.query = strings.Join(queries, " UNION ALL ")
	return l
}

// plan returns the condition, led by the first of its lookups that is selective.
func (c *paymentCondition) plan(ctx context.Context, s *Store) (condition, error) {
	for _, l := range c.lookups {
		n, err := s.countUpTo(ctx, l.query, l.args, maxSelective+1)
		if err != nil {
			return c.condition, err
		}
		if n <= maxSelective {
			c.where("instance_key IN ("+l.query+")", l.args...)
			break
		}
	}
	return c.condition, nil
}

// ofFewInstances names the instances that a user may see, if the user's tenants have few. A list of the parts of instances would otherwise
// test the rows of all other tenants. The tenant views still decide what is shown.
func ofFewInstances(ctx context.Context, s *Store, t Terms) (Terms, error) {
	const most = 5 * maxSelective
	tenants, _ := tenantsOf(ctx)
	if len(tenants) == 0 || t.equal("processInstanceKey") != nil {
		return t, nil
	}
	payments := prefixLookup(tenants, "tenant", "payee_tenant")
	var batches condition
	batches.among("tenant", tenants)
	roots, args := payments.query+" UNION ALL SELECT instance_key FROM batches"+batches.sql(), slices.Concat(payments.args, batches.args)
	ctx = context.WithValue(ctx, tenantsKey{}, nil) // A tenant need not see the callers of its own hook.
	if n, err := s.countUpTo(ctx, roots, args, most+1); err != nil || n > most {
		return t, err
	}
	query := "WITH RECURSIVE own (id) AS (" + roots + ` UNION ALL SELECT key FROM instances JOIN own ON parent_key = id AND parent_key > 0)
		SELECT id FROM own LIMIT ?`
	var keys []any
	err := s.each(ctx, query, append(args, most+1), func(r row) error {
		var key int64
		err := r.Scan(&key)
		keys = append(keys, key)
		return err
	})
	if len(keys) <= most {
		t.All = append(slices.Clip(t.All), Term{"processInstanceKey", In, keys})
	}
	return t, err
}
