package fineractdouble

import (
	"encoding/json"
	"maps"
	"slices"
)

// AttributesTable is the double's only data table. It has at most one row for each savings account, and accepts any column.
const AttributesTable = "account_attributes"

// onDataTable serves a request about the row of a savings account.
func onDataTable(handle func(*call, *account) answer) func(*call) answer {
	return func(c *call) answer {
		a := c.bank.byID(c.PathValue("id"))
		if c.PathValue("table") != AttributesTable || a == nil {
			return failed(404, "error.msg.datatable.not.found", "Datatable not found.", "")
		}
		return handle(c, a)
	}
}

// showRow responds as Fineract does with genericResultSet=true.
func showRow(_ *call, a *account) answer {
	columns, values := []any{map[string]any{"columnName": "savings_account_id"}}, []any{a.id}
	for _, name := range slices.Sorted(maps.Keys(a.row)) {
		columns, values = append(columns, map[string]any{"columnName": name}), append(values, a.row[name])
	}
	rows := []any{}
	if a.row != nil {
		rows = append(rows, map[string]any{"row": values})
	}
	return answer{200, map[string]any{"columnHeaders": columns, "data": rows}}
}

func writeRow(c *call, a *account) answer {
	if a.row == nil {
		a.row = map[string]json.RawMessage{}
	}
	maps.Copy(a.row, c.body)
	delete(a.row, "locale")
	delete(a.row, "dateFormat")
	return answer{200, map[string]any{"savingsId": a.id, "resourceId": a.id}}
}
