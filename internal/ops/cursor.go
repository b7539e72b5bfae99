package ops

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// place is a row whose last columns are its place in the sort order.
type place struct {
	row
	values []any
}

// Scan reads the columns of the item and, behind them, its place.
func (p *place) Scan(into ...any) error {
	for i := range p.values {
		into = append(into, &p.values[i])
	}
	return p.row.Scan(into...)
}

// cursor writes the place's values with dots between them. Each is a number, or t and base64.
func (p *place) cursor() string {
	parts := make([]string, len(p.values))
	for i, value := range p.values {
		switch v := value.(type) {
		case string:
			parts[i] = "t" + base64.RawURLEncoding.EncodeToString([]byte(v))
		case []byte:
			parts[i] = "t" + base64.RawURLEncoding.EncodeToString(v)
		default:
			parts[i] = fmt.Sprint(v)
		}
	}
	return strings.Join(parts, ".")
}

// readCursor reads the values of a cursor, and checks that they fit a sort order.
func readCursor(cursor string, by []sortKey) ([]any, error) {
	var values []any
	for part := range strings.SplitSeq(cursor, ".") {
		value, err := readCursorValue(part)
		if err != nil {
			return nil, fmt.Errorf("%w: %q", ErrCursor, cursor)
		}
		values = append(values, value)
	}
	fits := slices.EqualFunc(values, by, func(value any, k sortKey) bool {
		_, text := value.(string)
		return text == k.text
	})
	if !fits {
		return nil, fmt.Errorf("%w: %q belongs to a different sort order", ErrCursor, cursor)
	}
	return values, nil
}

func readCursorValue(part string) (any, error) {
	coded, text := strings.CutPrefix(part, "t")
	if !text {
		return strconv.ParseInt(part, 10, 64)
	}
	raw, err := base64.RawURLEncoding.DecodeString(coded)
	return string(raw), err
}

// after selects the rows that follow a cursor. The leading columns that have one direction are compared as a row value, which an
// index can serve.
func (c *condition) after(cursor string, by []sortKey) error {
	values, err := readCursor(cursor, by)
	if err != nil {
		return err
	}
	text, args := following(by, values)
	c.where(text, args...)
	return nil
}

func following(by []sortKey, values []any) (text string, args []any) {
	var columns []string
	for _, k := range by {
		if k.descending != by[0].descending {
			break
		}
		columns = append(columns, k.column)
	}
	n := len(columns)
	compare := func(suffix string) string {
		operator := " >"
		if by[0].descending {
			operator = " <"
		}
		return "(" + strings.Join(columns, ", ") + ")" + operator + suffix + " (?" + strings.Repeat(", ?", n-1) + ")"
	}
	if n == len(by) {
		return compare(""), values
	}
	rest, restArgs := following(by[n:], values[n:])
	return compare("=") + " AND (" + compare("") + " OR " + rest + ")", slices.Concat(values[:n], values[:n], restArgs)
}
