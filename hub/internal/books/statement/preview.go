package statement

import (
	"errors"
	"slices"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// previewRows is how many rows a Preview has.
const previewRows = 5

// Preview is the beginning of a table whose columns a user must name.
type Preview struct {
	// Problem is why the file cannot be read as it is; empty if its first row can.
	Problem  string     `json:"problem,omitempty"`
	Headings []string   `json:"headings"`
	Rows     [][]string `json:"rows"`
	// Columns has the headings that are recognised, by the names of their columns.
	Columns map[string]string `json:"columns,omitempty"`
	// Read has the first rows of a file that can be read.
	Read []PreviewRow `json:"read,omitempty"`
	// Table is set for any table, so that a user can point at its header, its columns and its end.
	Table *PreviewTable `json:"table,omitempty"`
}

// PreviewRow is a row as a reconciliation reads it.
type PreviewRow struct {
	Line       int      `json:"line"`
	Date       string   `json:"date,omitempty"`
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

// Inspect reads the first rows of a file, and the cells of a table.
func Inspect(content []byte, options Options) Preview {
	p := Preview{Headings: []string{}, Rows: [][]string{}}
	summary, err := Read(content, options, func(r Row) error {
		p.Read = append(p.Read, PreviewRow{r.Line, r.Date, r.References, r.Amount.Decimal(), string(r.Amount.Currency), r.Status})
		if len(p.Read) == previewRows {
			return errors.New("the preview is complete")
		}
		return nil
	})
	isReadable := err == nil || len(p.Read) > 0
	if !isReadable {
		p.Problem = err.Error()
	}
	if summary.Format == Camt || summary.Format == MT940 {
		return p
	}
	layout := options.Layout
	if i := slices.IndexFunc(options.Saved, func(l Layout) bool { return l.Name == summary.Layout }); i >= 0 {
		layout = options.Saved[i]
	}
	v := readCells(content, layout)
	if v == nil {
		return p
	}
	p.Table = &PreviewTable{Rows: slices.Concat(v.top, v.first, v.last), HeaderLine: v.header.Line, Positions: map[string]int{}}
	columns := map[string]string{}
	for name, i := range layout.locate(v.header.Cells).at {
		columns[name], p.Table.Positions[name] = v.header.Cells[i], i+1
	}
	if !isReadable {
		p.Headings, p.Columns = v.header.Cells, columns
		for _, row := range v.first {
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
	for _, isHeader := range []func([]string) bool{layout.isHeader, hasWords(3), hasWords(2)} {
		v := &previewer{isHeader: isHeader}
		if _ = sheet.Read(content, v); v.header.Cells != nil { // The preview's problem has the cause of an error.
			return v
		}
	}
	return nil
}

// previewer implements sheet.Visitor. top ends with the header.
type previewer struct {
	isHeader         func([]string) bool
	header           PreviewCells
	top, first, last []PreviewCells
}

func cellsOf(row sheet.Row) PreviewCells { return PreviewCells{row.Line, slices.Clone(row.Cells)} }

func (v *previewer) IsHeader(cells []string) bool { return v.isHeader(cells) }

func (v *previewer) Header(_ sheet.Format, header sheet.Row, above []sheet.Row) bool {
	for _, row := range above[max(len(above)-previewRows, 0):] {
		v.top = append(v.top, cellsOf(row))
	}
	v.header = cellsOf(header)
	v.top = append(v.top, v.header)
	return true
}

func (v *previewer) Row(row sheet.Row) bool {
	const lastRows = 10 // A summary below the table may have several.
	if len(v.first) < previewRows {
		v.first = append(v.first, cellsOf(row))
	} else {
		v.last = append(v.last[max(len(v.last)+1-lastRows, 0):], cellsOf(row))
	}
	return true
}

func (*previewer) Elsewhere(string, bool, sheet.Row) bool { return false }
