package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A query that evaluates rows in memory holds at most this many of them, and this many bytes of their text.
const (
	mostHeldRows  = 100_000
	mostHeldBytes = 32 << 20
)

// budget counts what a query holds in memory.
type budget struct{ rows, bytes int }

// take counts a row, and returns ErrTooMuch if it is one too many.
func (b *budget) take(bytes int) error {
	b.rows++
	b.bytes += bytes
	if b.rows > mostHeldRows || b.bytes > mostHeldBytes {
		return ErrTooMuch
	}
	return nil
}

// shownRow is the key of an item, and some of its fields as the caller sees them.
type shownRow struct {
	key    int64
	values []any
}

// shownRows runs a query for a key and one column per field.
func (q *query) shownRows(ctx context.Context, text string, args []any, of []field) (rows []shownRow, err error) {
	var held budget
	err = q.store.each(ctx, text, args, func(r row) error {
		at := place{row: r, values: make([]any, len(of))}
		var key int64
		if err := at.Scan(&key); err != nil {
			return err
		}
		size := 0
		for _, value := range at.values {
			text, _ := value.(string)
			size += len(text)
		}
		rows = append(rows, shownRow{key, at.values})
		return held.take(size)
	})
	if err != nil {
		return nil, err
	}
	for i, f := range of { // after the query has ended, because reading a model takes another connection
		if !q.computes(f) {
			continue
		}
		shown := map[any]any{}
		for _, r := range rows {
			stored := r.values[i]
			if shown[stored] == nil {
				if shown[stored], err = q.show(ctx, f, stored.(string)); err != nil {
					return nil, err
				}
			}
			r.values[i] = shown[stored]
		}
	}
	return rows, nil
}

func (q *query) show(ctx context.Context, f field, stored string) (any, error) {
	if f.masked != "" && q.mask != nil {
		stored = q.mask.Field(f.masked, stored)
	}
	if f.derive != nil {
		return f.derive(stored), nil
	}
	if f.model == nil {
		return stored, nil
	}
	definition, elementID, _ := strings.Cut(stored, " ")
	key, err := strconv.ParseInt(definition, 10, 64)
	if err != nil {
		return nil, err
	}
	o, err := q.store.outline(ctx, key)
	if err != nil {
		return nil, err
	}
	return f.model(o, elementID), nil
}

// elementOf is the column of a field that is computed from a model.
func elementOf(definitionKey, elementID string) string {
	return "(" + definitionKey + " || ' ' || " + elementID + ")"
}

// computedKeys returns the keys of the items in a scope for which a term on a computed field holds.
func (q *query) computedKeys(ctx context.Context, scope condition, t Term) (keys []int64, err error) {
	f := q.fields[t.Field]
	if f.model == nil && f.list == nil && !t.holds("") {
		scope.where(f.column + " <> ''")
	}
	text := "SELECT " + q.key + ", " + f.column + " FROM " + q.table + scope.sql()
	if l := f.list; l != nil {
		text = "SELECT " + l.key + ", " + f.column + " FROM " + l.table + " WHERE " + l.where +
			" AND " + l.key + " IN (SELECT " + q.key + " FROM " + q.table + scope.sql() + ")"
	}
	rows, err := q.shownRows(ctx, text, scope.args, []field{f})
	for _, r := range rows {
		if t.holds(r.values[0]) {
			keys = append(keys, r.key)
		}
	}
	return keys, err
}

// listComputed reads a page in an order that has a computed field.
func listComputed[T any](ctx context.Context, q *query, l listing[T], c condition, p Page, orders []Order) (List[T], error) {
	var of []field
	text := "SELECT " + l.key
	for _, o := range orders {
		of = append(of, q.fields[o.Field])
		text += ", " + q.fields[o.Field].sortKey(o.Descending).column
	}
	read, err := q.candidatesOfComputed(c, p, orders[0].Descending)
	if err != nil {
		return List[T]{}, err
	}
	rows, err := q.shownRows(ctx, text+" FROM "+l.table+read.sql(), read.args, of)
	if err != nil {
		return List[T]{}, err
	}
	part, err := pageOf(rows, orders, p, func(r *shownRow) []any { return append(r.values, r.key) })
	if err != nil {
		return List[T]{}, err
	}
	var keys []int64
	for _, r := range part.Items {
		keys = append(keys, r.key)
	}
	items, query := map[any]T{}, "SELECT "+l.columns+", "+l.key+" FROM "+l.table+" WHERE "+l.key+q.store.amongKeys()
	wanted, _ := json.Marshal(append([]int64{}, keys...)) // Numbers always have a JSON form.
	err = q.store.each(ctx, query, []any{string(wanted)}, func(r row) error {
		var item T
		at := place{row: r, values: make([]any, 1)}
		err := l.scan(&at, &item)
		items[at.values[0]] = item
		return err
	})
	page := List[T]{Items: []T{}, Next: part.Next, Total: part.Total, First: part.First, Last: part.Last}
	if err == nil && p.Total && len(c.parts) > 0 {
		page.Total, page.MoreThanTotal, err = q.store.countList(ctx, l.table, l.key, c, nil)
	}
	for _, key := range keys {
		if item, exists := items[key]; exists {
			page.Items = append(page.Items, item)
		}
	}
	return page, err
}

// candidatesOfComputed selects the rows that a page may have, if the list has parts. All rows of a group show one value, so the page has
// the first rows of a group, or those that follow the cursor's key.
func (q *query) candidatesOfComputed(c condition, p Page, descending bool) (condition, error) {
	if len(c.parts) == 0 {
		return c, nil
	}
	by, n := []sortKey{{order{column: q.key}, descending != (p.Before != "")}}, max(0, p.Offset)+p.limit()+1
	keys, args := q.store.keysOfParts(q.table, q.key, c.parts, c, by, n)
	if cursor := cmp.Or(p.Before, p.After); cursor != "" {
		values, err := readCursor(cursor, []sortKey{{order: order{text: true}}, {}})
		if err != nil {
			return c, err
		}
		follows, key := following(by, values[1:])
		later, more := q.store.keysOfParts(q.table, q.key, c.parts, c.and(condition{text: []string{follows}, args: key}), by, n)
		keys, args = keys+" UNION ALL "+later, append(args, more...)
	}
	return condition{text: []string{q.key + q.store.amongResults(keys)}, args: args}, nil
}

// sortedPage returns a page of items that are in memory. of gives a field of an item, and the fields in identity break ties.
func sortedPage[T any](items []T, f fields, orders []Order, p Page, of func(*T, string) any, identity ...string) (List[T], error) {
	return pageOf(items, orders, p, func(item *T) (values []any) {
		for _, o := range orders {
			value := of(item, o.Field)
			if f[o.Field].optional && !o.Descending && value == int64(0) {
				value = int64(math.MaxInt64)
			}
			values = append(values, value)
		}
		for _, field := range identity {
			values = append(values, of(item, field))
		}
		return values
	})
}

// findIn lists the items in memory that match the terms.
func findIn[T any](items []T, f fields, t Terms, p Page, of func(*T, string) any, identity ...string) (List[T], error) {
	if err := f.check(t, t.orders(p)); err != nil {
		return List[T]{}, err
	}
	items = slices.DeleteFunc(slices.Clone(items), func(item T) bool {
		return !t.hold(func(field string) any { return of(&item, field) })
	})
	return sortedPage(items, f, t.orders(p), p, of, identity...)
}

// compare orders two values of one field.
func compare(a, b any) int {
	switch a := a.(type) {
	case int64:
		b, _ := b.(int64)
		return cmp.Compare(a, b)
	case string:
		b, _ := b.(string)
		return cmp.Compare(a, b)
	case bool:
		if a == b {
			return 0
		}
		if a {
			return 1
		}
		return -1
	}
	return 0
}
