package ops

import (
	"context"
	"reflect"
	"slices"
)

// TableNotation is how a statement's table is stored, and how it writes its values. docs/reference/statements.md describes each field.
type TableNotation struct {
	Encoding    string            `json:"encoding,omitempty"`
	Separator   string            `json:"separator,omitempty"`
	Sheet       string            `json:"sheet,omitempty"`
	HeaderLine  int               `json:"headerLine,omitempty"`
	NoHeader    bool              `json:"noHeader,omitempty"`
	DateFormat  string            `json:"dateFormat,omitempty"`
	DecimalMark string            `json:"decimalMark,omitempty"`
	Signs       string            `json:"signs,omitempty"`
	Fees        string            `json:"fees,omitempty"`
	Statuses    map[string]string `json:"statuses,omitempty"`
	Opening     []string          `json:"opening,omitempty"`
	Closing     []string          `json:"closing,omitempty"`
	Totals      []string          `json:"totals,omitempty"`
	Continued   bool              `json:"continued,omitempty"`
}

// AsLayout returns the options that are saved, without those that are about one file.
func (o StatementOptions) AsLayout() StatementOptions {
	o.Name, o.Layout, o.Account, o.Window, o.KnownAccountsOnly, o.NewAccount, o.Replace = "", "", "", "", false, false, false
	return o
}

// storedLayout is the record of a saved layout. An earlier release would misread a file with a part of a layout, so one with a notation is
// stored in Whole. The rest of that record has only the name, which fits no file. So has that of a deleted layout, which stays in order to
// overwrite the copies in the log.
type storedLayout struct {
	StatementOptions
	Whole *StatementOptions `json:"whole,omitempty"`
}

// Layouts returns a tenant's saved layouts. SaveAs is the name of each.
func (s Statements) Layouts(ctx context.Context, tenant string) ([]StatementOptions, error) {
	stored, err := allJSON[storedLayout](ctx, s.store, "SELECT record FROM statement_layouts WHERE tenant = ? ORDER BY name", tenant)
	layouts := []StatementOptions{}
	for _, l := range stored {
		if l.Whole != nil {
			layouts = append(layouts, *l.Whole)
		} else if len(l.Columns) > 0 {
			layouts = append(layouts, l.StatementOptions)
		}
	}
	return layouts, err
}

// Layout returns a saved layout, or ErrNotFound.
func (s Statements) Layout(ctx context.Context, tenant, name string) (StatementOptions, error) {
	layouts, err := s.Layouts(ctx, tenant)
	if i := slices.IndexFunc(layouts, func(l StatementOptions) bool { return l.SaveAs == name }); i >= 0 {
		return layouts[i], err
	}
	if err == nil {
		err = ErrNotFound
	}
	return StatementOptions{}, err
}

// DeleteLayout deletes a saved layout, or returns ErrNotFound. The statements that were read with it stay as they are.
func (s Statements) DeleteLayout(ctx context.Context, tenant, name string) error {
	if _, err := s.Layout(ctx, tenant, name); err != nil {
		return err
	}
	return s.store.update(ctx, func(t *transaction) { t.saveLayout(tenant, StatementOptions{SaveAs: name}) })
}

func (t *transaction) saveLayout(tenant string, layout StatementOptions) {
	record := storedLayout{StatementOptions: layout}
	lacksColumn := false
	for _, heading := range layout.Columns {
		lacksColumn = lacksColumn || heading == "-"
	}
	if _, hasEmptyMark := layout.Directions[""]; lacksColumn || hasEmptyMark || !reflect.ValueOf(layout.TableNotation).IsZero() {
		record = storedLayout{StatementOptions{SaveAs: layout.SaveAs}, &layout}
	}
	t.exec(`INSERT INTO statement_layouts (tenant, name, record) VALUES (?, ?, ?)
		ON CONFLICT (tenant, name) DO UPDATE SET record = excluded.record`, tenant, layout.SaveAs, t.encode(record))
}
