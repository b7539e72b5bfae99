package ops

import (
	"fmt"
	"reflect"
	"strings"
)

// A statement costs a server more than a row does. So the rows that one transaction writes by the same statement are merged into one
// statement over arrays, whose text, and so its plan, is the same for any number of rows.

// mergedRows are the arguments of one statement, with an array for each parameter.
type mergedRows struct {
	text    string
	columns []any
	// keys has the rows that the statement writes. PostgreSQL rejects an upsert that has one of them twice.
	keys map[string]bool
}

// execRow is exec for a statement that inserts one row, or that updates or deletes the one whose key is its last argument. keyColumns
// is the number of first arguments that identify the row of an upsert, and 0 for any other statement.
//
// Calls with different statements may change their order among themselves, so no two of them may write the same row. An exec waits for
// all earlier calls.
func (t *transaction) execRow(text string, keyColumns int, args ...any) {
	if t.batch == nil {
		t.exec(text, args...)
		return
	}
	args = storableArgs(args)
	rows := t.rowsOf(text, len(args))
	if keyColumns > 0 {
		key := fmt.Sprintf("%#v", args[:keyColumns])
		if rows.keys[key] {
			t.queueRows()
			rows = t.rowsOf(text, len(args))
		}
		rows.keys[key] = true
	}
	for i, arg := range args {
		rows.columns[i] = t.appendValue(rows.columns[i], arg)
	}
}

func (t *transaction) rowsOf(text string, columns int) *mergedRows {
	for _, rows := range t.merged {
		if rows.text == text {
			return rows
		}
	}
	rows := &mergedRows{text: text, columns: make([]any, columns), keys: map[string]bool{}}
	t.merged = append(t.merged, rows)
	return rows
}

// appendValue adds a text or a number to a column, which is nil at first.
func (t *transaction) appendValue(column, arg any) any {
	texts, hasTexts := column.([]string)
	numbers, hasNumbers := column.([]int64)
	switch value := reflect.ValueOf(arg); {
	case value.Kind() == reflect.String && !hasNumbers:
		return append(texts, storable(value.String()))
	case value.CanInt() && !hasTexts:
		return append(numbers, value.Int())
	}
	t.fail(fmt.Errorf("a %T cannot be merged into a column of %T", arg, column))
	return column
}

// queueRows adds the merged statements to the batch.
func (t *transaction) queueRows() {
	for _, rows := range t.merged {
		t.batch.Queue(t.overArrays(rows), rows.columns...)
	}
	t.merged = nil
}

// overArrays returns the statement for all rows, which is made once.
func (t *transaction) overArrays(rows *mergedRows) string {
	const prefix = "merged "
	if made, known := t.texts[prefix+rows.text]; known {
		return made
	}
	var arrays, names []string
	text := rows.text
	for i, column := range rows.columns {
		element := "bigint"
		if _, hasTexts := column.([]string); hasTexts {
			element = "text"
		}
		arrays, names = append(arrays, fmt.Sprintf("$%d::%s[]", i+1, element)), append(names, fmt.Sprint("c", i))
		text = strings.Replace(text, "?", names[i], 1)
	}
	source := "unnest(" + strings.Join(arrays, ", ") + ") AS merged (" + strings.Join(names, ", ") + ")"
	head, where, _ := strings.Cut(text, " WHERE ")
	// This condition makes the planner use the key's index, also in a table that is still small.
	amongKeys := strings.TrimSuffix(where, names[len(names)-1]) + "ANY (" + arrays[len(arrays)-1] + ")"
	switch {
	case strings.HasPrefix(text, "DELETE"):
		text = head + " WHERE " + amongKeys
	case strings.HasPrefix(text, "UPDATE"):
		text = head + " FROM " + source + " WHERE " + where + " AND " + amongKeys
	default:
		text = strings.Replace(text, "VALUES ("+strings.Join(names, ", ")+")", "SELECT * FROM "+source, 1)
	}
	t.texts[prefix+rows.text] = text
	return text
}
