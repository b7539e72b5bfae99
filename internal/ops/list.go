package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// ErrNotFound means that the store holds no such thing (yet: it is a little behind the log).
var ErrNotFound = errors.New("operations store: not found")

// ErrCursor means that a cursor is none that a page gave.
var ErrCursor = errors.New("operations store: invalid page cursor")

// ErrFilter means that a filter, an order or a page asks for what does not exist.
var ErrFilter = errors.New("operations store: invalid filter")

// The bounds of a list. Whoever wants more goes on after the last page, or narrows the filter.
const (
	standardLimit = 50
	mostRows      = 1000
	mostCounted   = 10_000 // rows that are counted for a total, and that an offset may skip
)

// Page says which part of a list is wanted, and in which order.
type Page struct {
	// Limit is the most rows: 1 to 1000, 50 when 0.
	Limit int
	// After is the Next or the Last of an earlier page, and wants what follows; Before is its First, and wants what came
	// before. Both are empty for the first page.
	After, Before string
	// Offset skips rows instead, up to 10,000.
	Offset int
	// Sort is the JSON name of a field to sort by; each list says which. Empty is its own order: newest first.
	Sort string
	// Ascending sorts the other way round.
	Ascending bool
	// Total asks for the number of all rows.
	Total bool
}

// List is one page of a list.
type List[T any] struct {
	Items []T `json:"items"`
	// Next asks for the page after this one; empty when this is the last.
	Next string `json:"next,omitempty"`
	// Total is the number of all rows that fit the filter, when it was asked for. It counts up to 10,000; MoreThanTotal
	// says that there are more.
	Total         int64 `json:"total,omitempty"`
	MoreThanTotal bool  `json:"moreThanTotal,omitempty"`
	// First and Last are the cursors of the first and the last item; empty without items.
	First string `json:"-"`
	Last  string `json:"-"`
}

func (p Page) limit() int {
	if p.Limit <= 0 {
		return standardLimit
	}
	return min(p.Limit, mostRows)
}

// row is what a query gives, to be scanned.
type row interface{ Scan(into ...any) error }

// listing describes a table that is listed.
type listing[T any] struct {
	columns, table string
	// key is the column that tells rows apart; it makes every order whole.
	key string
	// sorts are what a list may be sorted by, by JSON name. first is the one that counts when none is asked for.
	sorts map[string]order
	first string
	// then has, for some sorts, the column that follows in their index. It breaks ties before the key does.
	then map[string]order
	// groupings serve the filters and sorts of [find].
	groupings []grouping
	scan      func(row, *T) error
}

// order is a column to sort by; text says that it holds text, not a number.
type order struct {
	column string
	text   bool
}

// order finds the column to sort by.
func (l listing[T]) order(p Page) (order, error) {
	if p.Sort == "" {
		return l.sorts[l.first], nil
	}
	if by, ok := l.sorts[p.Sort]; ok {
		return by, nil
	}
	return order{}, fmt.Errorf("%w: this list is sorted by one of %s, not by %q", ErrFilter, strings.Join(slices.Sorted(maps.Keys(l.sorts)), ", "), p.Sort)
}

// condition collects what rows must be.
type condition struct {
	text []string
	args []any
	// walk, if it has ranges, is how a list finds these rows.
	walk walk
	// parts, if there are any, are how it finds them instead. They suit one order.
	parts []part
}

// where demands something; the values are arguments, never part of the text.
func (c *condition) where(text string, args ...any) {
	c.text = append(c.text, text)
	c.args = append(c.args, args...)
}

// equal demands a value of a column, when one is given.
func (c *condition) equal(column, value string) {
	if value != "" {
		c.where(column+" = ?", value)
	}
}

// key demands a number of a column, when one is given.
func (c *condition) key(column string, value int64) {
	if value != 0 {
		c.where(column+" = ?", value)
	}
}

// within demands a time, when a bound is given.
func (c *condition) within(column string, p Period) {
	if p.From != 0 {
		c.where(column+" >= ?", p.From)
	}
	if p.To != 0 {
		c.where(column+" < ?", p.To)
	}
}

// among demands one of several values, when any is given.
func (c *condition) among(column string, values []string) {
	if len(values) == 0 {
		return
	}
	args := make([]any, len(values))
	for i, v := range values {
		args[i] = v
	}
	c.where(column+" IN (?"+strings.Repeat(", ?", len(values)-1)+")", args...)
}

// sql is the condition as it follows a table's name.
func (c *condition) sql() string {
	if len(c.text) == 0 {
		return ""
	}
	return " WHERE " + strings.Join(c.text, " AND ")
}

// Period is a span of time, in ms since the epoch: From is in it, To is not. 0 is open.
type Period struct{ From, To int64 }

// sortKey is one column of an ORDER BY.
type sortKey struct {
	order
	descending bool
}

// list reads one page: tables and columns are ours, the condition's values are the caller's and travel as arguments.
func list[T any](ctx context.Context, s *Store, l listing[T], c condition, p Page) (List[T], error) {
	first, err := l.order(p)
	if err != nil {
		return List[T]{Items: []T{}}, err
	}
	by := []sortKey{{first, !p.Ascending}}
	if then, hasThen := l.then[p.Sort]; hasThen {
		by = append(by, sortKey{then, !p.Ascending})
	}
	return listBy(ctx, s, l, c, p, by)
}

// listBy is list in the order of several columns. The listing's key breaks ties, in the direction of the last column.
func listBy[T any](ctx context.Context, s *Store, l listing[T], c condition, p Page, by []sortKey) (page List[T], err error) {
	page.Items = []T{}
	if p.Offset < 0 || p.Offset > mostCounted {
		return page, fmt.Errorf("%w: the offset %d exceeds %d: use a cursor, or narrow the filter", ErrFilter, p.Offset, mostCounted)
	}
	if p.Total {
		if page.Total, page.MoreThanTotal, err = s.countList(ctx, l.table, l.key, c, by); err != nil {
			return page, err
		}
	}
	by = append(slices.Clone(by), sortKey{order{column: l.key}, by[len(by)-1].descending})
	var columns []string
	for i := range by {
		if p.Before != "" { // read away from the cursor, and turned round at the end
			by[i].descending = !by[i].descending
		}
		// PostgreSQL would name an expression after a column in it, and ORDER BY could then mean either.
		columns = append(columns, fmt.Sprintf("%s AS sort_%d", by[i].column, i))
	}
	var position condition
	if cursor := cmp.Or(p.Before, p.After); cursor != "" {
		if err := position.after(cursor, by); err != nil {
			return page, err
		}
	}
	c = s.candidates(l.table, l.key, c, position, by, p.Offset+p.limit()+1)
	text := "SELECT " + l.columns + ", " + strings.Join(columns, ", ") + " FROM " + l.table + c.sql() +
		orderClause(by) + limitClause(p.limit()+1) + " OFFSET ?"
	var cursors []string
	err = s.each(ctx, text, append(c.args, p.Offset), func(r row) error {
		var item T
		at := place{row: r, values: make([]any, len(by))}
		if err := l.scan(&at, &item); err != nil {
			return err
		}
		if t, isPayment := any(&item).(*Transfer); isPayment {
			t.narrow(ctx)
		}
		page.Items, cursors = append(page.Items, item), append(cursors, at.cursor())
		return nil
	})
	finishPage(&page, p, cursors)
	return page, err
}

// candidates selects some rows that meet a condition, among which are the first n from a position on.
func (s *Store) candidates(table, key string, c, position condition, by []sortKey, n int) condition {
	var keys string
	var args []any
	switch {
	case len(c.parts) > 0:
		keys, args = s.keysOfParts(table, key, c.parts, c.and(position), by, n)
	case c.walk.serves(by):
		keys, args = c.walk.keys(table, key, c, position, by, n)
	default:
		return c.and(position)
	}
	return condition{text: []string{key + s.amongResults(keys)}, args: args}
}

// finishPage cuts off the row that only tells that there are more, and sets the cursors. It is no method, because each package that
// uses a Store would compile that for every kind of list.
func finishPage[T any](l *List[T], p Page, cursors []string) {
	more := len(l.Items) > p.limit()
	if more {
		l.Items, cursors = l.Items[:p.limit()], cursors[:p.limit()]
	}
	if len(l.Items) == 0 {
		return
	}
	if p.Before != "" {
		slices.Reverse(l.Items)
		slices.Reverse(cursors)
		more = true // the page that the cursor is from
	}
	l.First, l.Last = cursors[0], cursors[len(cursors)-1]
	if more {
		l.Next = l.Last
	}
}

func orderClause(by []sortKey) string {
	var orders []string
	for _, k := range by {
		direction := " ASC"
		if k.descending {
			direction = " DESC"
		}
		orders = append(orders, k.column+direction)
	}
	return " ORDER BY " + strings.Join(orders, ", ")
}

// countList is [Store.count] for the rows of a list, which may have parts or a walk.
func (s *Store) countList(ctx context.Context, table, key string, c condition, by []sortKey) (n int64, more bool, err error) {
	if len(c.parts) > 0 && c.parts[0].isFiltered {
		keys, args := s.keysOfParts(table, key, c.parts, c, nil, mostCounted+1)
		table, c = "("+keys+") AS parts", condition{args: args}
	} else if c.walk.serves(by) {
		keys, args := c.walk.keys(table, key, c, condition{}, by[:1], mostCounted+1)
		table, c = "(SELECT DISTINCT walked_key FROM ("+keys+") AS repeated) AS walked", condition{args: args}
	}
	return s.count(ctx, table, c)
}

// count counts rows, up to mostCounted.
func (s *Store) count(ctx context.Context, table string, c condition) (n int64, more bool, err error) {
	n, err = s.countUpTo(ctx, "SELECT 1 AS one FROM "+table+c.sql(), c.args, mostCounted+1)
	return min(n, mostCounted), n > mostCounted, err
}

// countUpTo counts the rows of a query, and stops at a limit.
func (s *Store) countUpTo(ctx context.Context, query string, args []any, limit int) (n int64, err error) {
	err = s.one(ctx, "SELECT count(*) FROM ("+query+limitClause(limit)+") AS counted", args, func(r row) error { return r.Scan(&n) })
	return n, err
}

// limitClause has its number in the text, because SQLite plans a query again whenever a parameter of LIMIT is bound.
func limitClause(rows int) string { return " LIMIT " + strconv.Itoa(rows) }
