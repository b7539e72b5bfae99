package blnk

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
)

// pageSize is the most rows that Blnk gives at a time; asked for more, it gives 20.
const pageSize = 100

// condition is what a field of a row has to meet.
type condition struct {
	Field    string   `json:"field"`
	Operator string   `json:"operator"`
	Value    string   `json:"value"`
	Values   []string `json:"values,omitempty"`
}

func is(field, value string) condition { return condition{Field: field, Operator: "eq", Value: value} }

// query asks for one page of the rows that meet every condition.
type query struct {
	Filters []condition `json:"filters"`
	Limit   int         `json:"limit"`
	SortBy  string      `json:"sort_by,omitempty"`
	Order   string      `json:"sort_order,omitempty"`
}

// filter reads one page.
func filter[T any](ctx context.Context, c *core, collection string, q query) ([]T, error) {
	text, _, err := ask[json.RawMessage](ctx, c, http.MethodPost, "/"+collection+"/filter", q)
	if err != nil || len(text) == 0 || string(text) == "null" {
		return nil, err
	}
	var list []T
	if text[0] == '[' {
		err = json.Unmarshal(text, &list)
		return list, err
	}
	var page struct {
		Data []T `json:"data"`
	}
	err = json.Unmarshal(text, &page)
	return page.Data, err
}

// row says where Blnk lists its kind, which field is its id, and that id.
type row interface {
	key() (collection, field, id string)
}

func (t transaction) key() (collection, field, id string) {
	return "transactions", "transaction_id", t.ID
}

func (b balance) key() (collection, field, id string) { return "balances", "balance_id", b.ID }

// all reads every row that meets the conditions.
func all[T row](ctx context.Context, c *core, conditions ...condition) (rows []T, err error) {
	err = pages(ctx, c, conditions, func(page []T) error {
		rows = append(rows, page...)
		return nil
	})
	return rows, err
}

// pages visits the rows that meet the conditions. A page begins after the last id of the one before: offsets would shift under rows
// that come and go meanwhile.
func pages[T row](ctx context.Context, c *core, conditions []condition, visit func([]T) error) error {
	var none T
	collection, field, _ := none.key()
	q := query{Filters: conditions, Limit: pageSize, SortBy: field, Order: "asc"}
	for {
		page, err := filter[T](ctx, c, collection, q)
		if err != nil {
			return err
		}
		if err := visit(page); err != nil || len(page) < pageSize {
			return err
		}
		_, _, last := page[len(page)-1].key()
		q.Filters = append(slices.Clone(conditions), condition{Field: field, Operator: "gt", Value: last})
	}
}
