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

// Inspect reads the first rows of a file. If it cannot read any and the file is a table, the result has their cells.
func Inspect(content []byte, options Options) Preview {
	v := &previewer{Preview: Preview{Headings: []string{}, Rows: [][]string{}}}
	summary, err := Read(content, options, func(r Row) error {
		v.Read = append(v.Read, PreviewRow{r.Line, r.Date, r.References, r.Amount.Decimal(), string(r.Amount.Currency), r.Status})
		if len(v.Read) == previewRows {
			return errors.New("the preview is complete")
		}
		return nil
	})
	if err == nil || len(v.Read) > 0 {
		return v.Preview
	}
	v.Problem = err.Error()
	if summary.Format == Camt || summary.Format == MT940 {
		return v.Preview
	}
	// Title rows often have a label and a value, so a wider row is more likely the header.
	for v.width = 3; v.width >= 2 && len(v.Headings) == 0; v.width-- {
		_ = sheet.Read(content, v) // Problem has the cause
	}
	v.Columns = map[string]string{}
	for name, i := range options.Layout.locate(v.Headings).at {
		v.Columns[name] = v.Headings[i]
	}
	return v.Preview
}

// previewer implements sheet.Visitor. Its header is the first row with width cells.
type previewer struct {
	Preview
	width int
}

func (v *previewer) IsHeader(cells []string) bool {
	filled := filledCells(sheet.Row{Cells: cells})
	return len(filled) >= v.width && !slices.ContainsFunc(filled, plainNumber.MatchString)
}

func (v *previewer) Header(_ sheet.Format, header sheet.Row, _ []sheet.Row) bool {
	v.Headings = slices.Clone(header.Cells)
	return true
}

func (v *previewer) Row(row sheet.Row) bool {
	v.Rows = append(v.Rows, slices.Clone(row.Cells))
	return len(v.Rows) < previewRows
}

func (*previewer) Elsewhere(string, bool, sheet.Row) bool { return false }
