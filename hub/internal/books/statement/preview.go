package statement

import (
	"slices"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// A Preview has the first and the last rows of a file. A summary below a table may have several.
const firstRows, lastRows = 40, 10

// keep adds an item to the first and the last ones of a sequence.
func keep[T any](items []T, item T) []T {
	if len(items) == firstRows+lastRows {
		items = slices.Delete(items, firstRows, firstRows+1)
	}
	return append(items, item)
}

// Preview shows how a file is read.
type Preview struct {
	// Problem is why the file cannot be read as it is.
	Problem string `json:"problem,omitempty"`
	// Layout is the name of the saved layout that fits it.
	Layout string `json:"layout,omitempty"`
	// Headings and Rows begin a table of which no row can be read.
	Headings []string   `json:"headings"`
	Rows     [][]string `json:"rows"`
	// Columns has the headings that are recognised, by the names of their columns.
	Columns map[string]string `json:"columns,omitempty"`
	// Read has the rows that can be read.
	Read []PreviewRow `json:"read,omitempty"`
	// Table is set for any table, so that a user can point at its header, its columns and its end.
	Table *PreviewTable `json:"table,omitempty"`
}

// PreviewRow is a row as a reconciliation reads it.
type PreviewRow struct {
	Line       int      `json:"line"`
	Date       string   `json:"date,omitempty"`
	Day        string   `json:"day,omitempty"`
	References []string `json:"references,omitempty"`
	Amount     string   `json:"amount"`
	Currency   string   `json:"currency"`
	Status     Status   `json:"status,omitempty"`
}

// PreviewTable has the rows above a table's header, the header, and the first and the last rows below it.
type PreviewTable struct {
	Rows       []PreviewCells `json:"rows"`
	HeaderLine int            `json:"headerLine"`
	// Positions has those of the columns that are recognised, from 1.
	Positions map[string]int `json:"positions"`
}

// PreviewCells are those of one row.
type PreviewCells struct {
	Line  int      `json:"line"`
	Cells []string `json:"cells"`
}

// Inspect reads a file, and the cells of a table.
func Inspect(content []byte, options Options) Preview {
	p := Preview{Headings: []string{}, Rows: [][]string{}}
	summary, err := Read(content, options, func(r Row) error {
		day := r.Day(options.Day)
		p.Read = keep(p.Read, PreviewRow{r.Line, r.Date, day, r.References, r.Amount.Decimal(), string(r.Amount.Currency), r.Status})
		return nil
	})
	if err != nil {
		p.Problem = err.Error()
	}
	if summary.Format == Camt || summary.Format == MT940 {
		return p
	}
	layout := options.Layout
	if found, err := findHeader(content, options); err == nil {
		layout = found.Layout
		if found.isSaved {
			p.Layout = found.Name
		}
	}
	v := readCells(content, layout)
	if v == nil {
		return p
	}
	p.Table = &PreviewTable{Rows: slices.Concat(v.top, v.rows), HeaderLine: v.header.Line, Positions: map[string]int{}}
	columns := map[string]string{}
	for name, i := range layout.locate(v.header.Cells).at {
		if p.Table.Positions[name] = i + 1; i < len(v.header.Cells) {
			columns[name] = v.header.Cells[i]
		}
	}
	if err != nil && len(p.Read) == 0 {
		p.Headings, p.Columns = v.header.Cells, columns
		for _, row := range v.rows[:min(len(v.rows), 5)] {
			p.Rows = append(p.Rows, row.Cells)
		}
	}
	return p
}

// readCells returns nil if no row may be a header. Title rows often have a label and a value, so a wider row is more likely the header.
func readCells(content []byte, layout Layout) *previewer {
	hasWords := func(count int) func([]string) bool {
		return func(cells []string) bool {
			filled := filledCells(sheet.Row{Cells: cells})
			return len(filled) >= count && !slices.ContainsFunc(filled, plainNumber.MatchString)
		}
	}
	isWide := func(cells []string) bool { return len(cells) > 2 } // It may be the first row of a table without a header.
	for _, isHeader := range []func([]string) bool{layout.isHeader, hasWords(3), hasWords(2), isWide} {
		v := &previewer{isHeader: isHeader}
		if _ = layout.dialect().Read(content, v); v.header.Cells != nil { // The preview's problem has the cause of an error.
			return v
		}
	}
	return nil
}

// previewer implements sheet.Visitor. top ends with the header.
type previewer struct {
	isHeader  func([]string) bool
	header    PreviewCells
	top, rows []PreviewCells
}

func cellsOf(row sheet.Row) PreviewCells { return PreviewCells{row.Line, slices.Clone(row.Cells)} }

func (v *previewer) IsHeader(cells []string) bool { return v.isHeader(cells) }

func (v *previewer) Header(_ sheet.Format, header sheet.Row, above []sheet.Row) bool {
	for _, row := range above[max(len(above)-lastRows, 0):] {
		v.top = append(v.top, cellsOf(row))
	}
	v.header = cellsOf(header)
	v.top = append(v.top, v.header)
	return true
}

func (v *previewer) Row(row sheet.Row) bool {
	v.rows = keep(v.rows, cellsOf(row))
	return true
}

func (*previewer) Elsewhere(string, bool, sheet.Row) bool { return false }
