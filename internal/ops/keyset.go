package ops

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
)

// longestSortValue is how many bytes of a string count in a sort in memory. It bounds the size of a cursor.
const longestSortValue = 1024

// pageOf sorts items in memory, and returns one page of them. valuesOf returns an item's value for each of the orders, and then
// values that identify it. Those break ties in the direction of the last order.
//
// A cursor has these values, as it has in SQL, so it stays valid while items come and go. They must be values that the caller may see.
func pageOf[T any](items []T, orders []Order, p Page, valuesOf func(*T) []any) (List[T], error) {
	page := List[T]{Items: []T{}}
	if p.Offset < 0 {
		return page, fmt.Errorf("%w: %d rows cannot be skipped", ErrFilter, p.Offset)
	}
	if p.Total {
		page.Total = int64(len(items))
	}
	rows := make([]shownRow, len(items))
	for i := range items {
		rows[i] = shownRow{int64(i), sortValues(valuesOf(&items[i]))}
	}
	slices.SortStableFunc(rows, func(a, b shownRow) int { return compareRows(a.values, b.values, orders) })
	rows, err := fromCursor(rows, orders, p)
	if err != nil {
		return page, err
	}
	rows = rows[min(p.Offset, len(rows)):]
	var cursors []string
	for _, r := range rows[:min(p.limit()+1, len(rows))] {
		page.Items = append(page.Items, items[r.key])
		cursors = append(cursors, (&place{values: r.values}).cursor())
	}
	finishPage(&page, p, cursors)
	return page, nil
}

// fromCursor returns the sorted rows on the wanted side of a page's cursor, the nearest one first.
func fromCursor(rows []shownRow, orders []Order, p Page) ([]shownRow, error) {
	cursor := cmp.Or(p.Before, p.After)
	if cursor == "" || len(rows) == 0 {
		return rows, nil
	}
	by := make([]sortKey, len(rows[0].values))
	for i, value := range rows[0].values {
		_, by[i].text = value.(string)
	}
	values, err := readCursor(cursor, by)
	if err != nil {
		return nil, err
	}
	at, exists := sort.Find(len(rows), func(i int) int { return compareRows(values, rows[i].values, orders) })
	switch {
	case p.Before != "":
		slices.Reverse(rows[:at])
		return rows[:at], nil
	case exists:
		return rows[at+1:], nil
	}
	return rows[at:], nil
}

// sortValues converts values, in place, to the numbers and short strings that a cursor can hold.
func sortValues(values []any) []any {
	for i, value := range values {
		switch v := value.(type) {
		case string:
			values[i] = v[:min(len(v), longestSortValue)]
		case bool:
			values[i] = int64(compare(v, false))
		}
	}
	return values
}

func compareRows(a, b []any, orders []Order) int {
	descending := false
	for i := range a {
		if i < len(orders) {
			descending = orders[i].Descending
		}
		switch order := compare(a[i], b[i]); {
		case order != 0 && descending:
			return -order
		case order != 0:
			return order
		}
	}
	return 0
}
