package ops

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// mostWalked bounds the tenants or customers of a walk, because a query repeats its condition for each range.
const mostWalked = 10

// walk finds a page in ranges of indexes that are sorted by a time. It reads at most a page from each, wherever in the history its rows
// are. The ranges may overlap, and together they must have every row of the list.
type walk struct {
	// along is the column of the time. A list in another order ignores the walk.
	along  string
	ranges []indexRange
}

// indexRange selects the rows of one range.
type indexRange struct {
	condition
	// prefix is the expression that precedes the time in the index, if one does.
	prefix string
	// index, if the range is in another table, is a subquery that has the list's key and time. The condition is then on its rows.
	index string
}

// prefixOf is a text column as an index has it. PostgreSQL limits the size of an entry.
func prefixOf(column string) string { return "substr(" + column + ", 1, 64)" }

// walkOf has a range for each value in each column.
func walkOf(along string, values []string, columns ...string) walk {
	w := walk{along: along}
	for _, column := range columns {
		for _, value := range values {
			r := indexRange{prefix: prefixOf(column)}
			// Given an equality, PostgreSQL would drop the prefix from the order, and might read the index of the time alone.
			r.where(r.prefix+" IN (substr(?, 1, 64), NULL)", value)
			w.ranges = append(w.ranges, r)
		}
	}
	return w
}

func (w walk) serves(by []sortKey) bool { return len(w.ranges) > 0 && by[0].column == w.along }

// keys is a query for the keys of some rows that meet a condition, among which are the first n from a position on. The position is a
// condition on the order's columns. A key may be repeated.
func (w walk) keys(table, key string, c, position condition, by []sortKey, n int) (query string, args []any) {
	read := func(r indexRange, position condition) string {
		table, c, sorted := table, c, by
		if r.index != "" {
			c = c.and(condition{text: []string{key + " = entry." + key}})
			isListed := "EXISTS (SELECT 1 FROM " + table + c.sql() + eachRow + ")"
			table, c = r.index+" AS entry", condition{text: []string{isListed}, args: c.args}
		}
		if r.prefix != "" {
			sorted = slices.Insert(slices.Clone(by), 0, sortKey{order{column: r.prefix}, by[0].descending})
		}
		c = c.and(r.condition).and(position)
		args = append(args, c.args...)
		columns := key + " AS walked_key, " + w.along + " AS walked_at"
		return "SELECT * FROM (SELECT " + columns + " FROM " + table + c.sql() + orderClause(sorted) + limitClause(n) + ") AS walked"
	}
	others, last := w.ranges[:len(w.ranges)-1], w.ranges[len(w.ranges)-1]
	if len(others) == 0 {
		return "SELECT walked_key FROM (" + read(last, position) + ") AS only_range", args
	}
	var queries []string
	for _, r := range others {
		queries = append(queries, read(r, position))
	}
	// Most rows of the last range may fail the condition, so it ends where the others have filled the page.
	compare, open := "<=", int64(math.MaxInt64)
	if by[0].descending {
		compare, open = ">=", -math.MaxInt64
	}
	nth := "SELECT walked_at FROM other_ranges" + orderClause([]sortKey{{order{column: "walked_at"}, by[0].descending}})
	var bound condition
	bound.where(fmt.Sprintf("%s %s coalesce((%s LIMIT 1 OFFSET %d), %d)", w.along, compare, nth, n-1, open))
	query = "WITH other_ranges AS MATERIALIZED (" + strings.Join(queries, " UNION ") + ") SELECT walked_key FROM other_ranges" +
		" UNION ALL SELECT walked_key FROM (" + read(last, position.and(bound)) + ") AS last_range"
	return query, args
}
