package ops

import (
	"context"
	"strconv"
)

// DayItem is one payment, row or booking within a figure of a day.
type DayItem struct {
	Reference   string `json:"reference"`
	Amount      string `json:"amount"`
	InstanceKey int64  `json:"processInstanceKey,string,omitempty"`
	// Break is set for a booking, and for a row that the rule of that break's booking has booked.
	Break string `json:"breakId,omitempty"`
	Text  string `json:"descriptionText,omitempty"`
}

// CategoryInFlight names the figure of the payments that are not final. No entry has it.
const CategoryInFlight Category = "inFlight"

// Figure names one sum of a day.
type Figure struct {
	Place, Currency string
	Category        Category
}

func (f Figure) key() string { return f.Place + " " + f.Currency + " " + string(f.Category) }

// ItemPage is a page of the items of a figure. Number counts from 0.
type ItemPage struct {
	Figure
	Number int
	Items  []DayItem
}

// AddItems stores pages of a leased run.
func (d Days) AddItems(ctx context.Context, lease Lease, pages []ItemPage) error {
	return d.store.update(ctx, func(t *transaction) {
		t.expectRow("UPDATE reconciliations SET attempt = attempt WHERE id = ? AND attempt = ? RETURNING id", lease.ID, lease.Attempt)
		for _, p := range pages {
			t.exec("INSERT INTO day_items (run, figure, page, record) VALUES (?, ?, ?, ?)", lease.ID, p.key(), p.Number, t.encode(p.Items))
		}
	})
}

// Items returns a page of the items that a run has found for a figure.
func (d Days) Items(ctx context.Context, run string, f Figure, page int) (List[DayItem], error) {
	const query = "SELECT record FROM day_items WHERE run = ? AND figure = ? AND page >= ? ORDER BY page LIMIT 2"
	pages, err := allJSON[[]DayItem](ctx, d.store, query, run, f.key(), page)
	found := List[DayItem]{Items: []DayItem{}}
	if len(pages) > 0 {
		found.Items = pages[0]
	}
	if len(pages) > 1 {
		found.Next = strconv.Itoa(page + 1)
	}
	return found, err
}
