package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// An index for each order of a list would slow down every payment. Instead, a list is split into parts that smaller indexes have in that
// order, and a page is merged from the first rows of each part.

// part selects some rows of a list. Invariant: each row is in exactly one part.
type part struct {
	where string
	// sortedBy replaces the column of the sort. It is the list's key if that column is constant in the part.
	sortedBy string
	// isOpenWork is true for rows that do not accumulate. They are sorted, because PostgreSQL might search all keys for them.
	isOpenWork bool
	// of, if set, makes this a part for each of some groups. groups is a JSON array of their values.
	of     *grouping
	groups string
	// isFiltered is true if a filter has chosen the groups. Only then does a total need the parts.
	isFiltered bool
}

// sortedText is a text column as the index of a sort has it. PostgreSQL limits the size of an entry.
func sortedText(column string) string { return "substr(" + column + ", 1, 512)" }

// keysOfParts is a query for the keys of the first n rows of each part that meet a condition. Without an order, they are any n rows.
func (d database) keysOfParts(table, key string, parts []part, c condition, by []sortKey, n int) (query string, args []any) {
	var queries []string
	for _, p := range parts {
		rows := c.and(condition{text: []string{p.where}})
		if p.of != nil {
			rows.where(p.of.column + " IN (wanted, NULL)") // An equality would let PostgreSQL read another index; see walkOf.
			args = append(args, p.groups)
		}
		first := "SELECT " + key + " AS part_key FROM " + table + rows.sql() + p.orderClause(key, by) + limitClause(n)
		queries, args = append(queries, d.forEachGroup(p.of, first)), append(args, rows.args...)
	}
	return strings.Join(queries, " UNION ALL "), args
}

func (p part) orderClause(key string, by []sortKey) string {
	switch {
	case len(by) == 0 && p.of == nil:
		return ""
	case len(by) == 0:
		return " ORDER BY " + p.of.column
	}
	by = slices.Clone(by)
	if p.sortedBy != "" {
		by[0].column = p.sortedBy
	}
	for i := range by {
		if p.isOpenWork && by[i].column == key {
			by[i].column += " + 0"
		}
	}
	if p.of != nil {
		by = slices.Insert(by, 0, sortKey{order{column: p.of.column}, by[0].descending})
	}
	return orderClause(by)
}

// forEachGroup repeats a query for each value in a JSON array, which it can use as wanted. Without a grouping, it runs the query once.
func (d database) forEachGroup(g *grouping, query string) string {
	switch {
	case g == nil:
		return "SELECT part_key FROM (" + query + ") AS part"
	case d.server:
		return "SELECT part_key FROM (SELECT CAST(value AS " + g.sqlType + ") AS wanted FROM json_array_elements_text(?::json)) AS groups," +
			" LATERAL (" + query + ") AS part"
	}
	return "SELECT part.value AS part_key FROM (SELECT CAST(value AS " + g.sqlType + ") AS wanted FROM json_each(?))" +
		" CROSS JOIN json_each((SELECT json_group_array(part_key) FROM (" + query + "))) AS part"
}

// grouping is a column with few values, which determines some fields. Its indexes serve every filter and sort by those fields.
type grouping struct {
	column, sqlType string
	fields          []string
	// orders are the fields that follow the column in one of its indexes. One index has the list's key there.
	orders []string
	// indexed is the condition of those indexes, and rest has the other rows.
	indexed string
	rest    []part
}

// split returns terms that find a page in parts, or among few keys, if an index allows that.
func (q *query) split(ctx context.Context, groupings []grouping, t Terms, orders []Order) (Terms, error) {
	if len(t.scope.text) > 0 || len(t.scope.walk.ranges) > 0 || slices.ContainsFunc(t.All, namesKeys) {
		return t, nil
	}
	var sort string
	if len(orders) == 1 {
		sort = orders[0].Field
	}
	for _, g := range groupings {
		isByGroup := slices.Contains(g.fields, sort)
		isServed := (isByGroup || slices.Contains(g.orders, sort)) && t.areOnlyOn(append([]string{sort}, g.fields...)...)
		terms := slices.DeleteFunc(slices.Clone(t.All), func(t Term) bool { return !q.isOnGroup(g, t) })
		if len(terms) == 0 && !(isByGroup && isServed) {
			continue
		}
		parts, selected, err := q.partsOf(ctx, g, terms)
		if err != nil {
			return t, err
		}
		switch {
		case parts == nil:
			continue
		case isServed:
			if t.scope.parts = parts; isByGroup {
				parts[0].sortedBy = q.key
			}
		default:
			var l lookup
			l.query, l.args = q.store.keysOfParts(q.table, q.key, parts, selected, nil, maxSelective+1)
			keys, areFew, err := l.keys(ctx, q.store)
			if err != nil {
				return t, err
			}
			if !areFew {
				continue
			}
			t.scope.where(q.key+q.store.amongKeys(), keys)
		}
		// The groups have decided the terms that need a model, which would otherwise be evaluated on every row.
		t.All = slices.DeleteFunc(slices.Clone(t.All), func(t Term) bool { return q.isOnGroup(g, t) && q.fields[t.Field].model != nil })
		return t, nil
	}
	if t.areOnlyOn(sort) { // Another filter may have a better index.
		t.scope.parts = q.fields[sort].parts
	}
	return t, nil
}

// isOnGroup reports whether a term holds for all rows of a group or for none, and needs no masked value.
func (q *query) isOnGroup(g grouping, t Term) bool {
	return slices.Contains(g.fields, t.Field) && (q.fields[t.Field].masked == "" || t.exact())
}

// firstOfGroups skips through an index, and yields the key of one row for each value.
const firstOfGroups = `WITH RECURSIVE firsts (first_key) AS (SELECT (SELECT key FROM %[1]s WHERE %[2]s ORDER BY %[3]s LIMIT 1)
	UNION ALL SELECT (SELECT key FROM %[1]s WHERE %[2]s AND %[3]s > (SELECT %[3]s FROM %[1]s WHERE key = first_key) ORDER BY %[3]s LIMIT 1)
	FROM firsts WHERE first_key IS NOT NULL) SELECT first_key FROM firsts`

// partsOf returns the parts that can meet some terms on a grouping's fields, and the condition of those terms. The first part has the
// groups. There are no parts if the column has many values.
func (q *query) partsOf(ctx context.Context, g grouping, terms []Term) (parts []part, selected condition, err error) {
	selected.where("1 = 1")
	for _, t := range terms {
		if f := q.fields[t.Field]; f.model == nil {
			text, args := q.visible(t, f).sql(f)
			selected.where(text, args...)
		}
	}
	firsts := fmt.Sprintf(firstOfGroups, q.table, g.indexed, g.column) + limitClause(maxSelective+1)
	query := "SELECT CAST(" + g.column + " AS TEXT), CASE WHEN " + strings.Join(selected.text, " AND ") + " THEN 1 ELSE 0 END" +
		" FROM " + q.table + " WHERE key" + q.store.amongResults(firsts)
	groups, all := []string{}, 0
	err = q.store.each(forAllTenants(ctx), query, selected.args, func(r row) error {
		var value string
		var isSelected bool
		err := r.Scan(&value, &isSelected)
		if all++; isSelected {
			groups = append(groups, value)
		}
		return err
	})
	if err != nil || all > maxSelective {
		return nil, selected, err
	}
	if groups, err = q.meetModelTerms(ctx, groups, terms); err != nil {
		return nil, selected, err
	}
	list, _ := json.Marshal(groups) // Strings always have a JSON form.
	return append([]part{{where: g.indexed, of: &g, groups: string(list), isFiltered: len(terms) > 0}}, g.rest...), selected, nil
}

// meetModelTerms keeps the groups for which the terms that need a model hold. A group's value is then that of [elementOf].
func (q *query) meetModelTerms(ctx context.Context, groups []string, terms []Term) (_ []string, err error) {
	for _, t := range terms {
		if f := q.fields[t.Field]; f.model != nil {
			groups = slices.DeleteFunc(groups, func(element string) bool {
				var shown any
				if err == nil {
					shown, err = q.show(ctx, f, element)
				}
				return err != nil || !t.holds(shown)
			})
		}
	}
	return groups, err
}
