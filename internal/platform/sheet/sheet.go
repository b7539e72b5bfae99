// Package sheet reads tables as people save them: CSV in common dialects and encodings, and xlsx workbooks. It finds the
// header below any title rows and skips empty rows. Its errors never quote a cell, which may hold personal data.
package sheet

import (
	"bytes"
	"errors"
	"slices"
	"strings"
)

// Limits of a table.
const (
	MaxTitleRows = 50  // rows above the header
	MaxColumns   = 256 // cells in a row of a workbook
)

// Row is one non-empty row. A cell that is merged across rows has its value in each of them.
type Row struct {
	Line  int      // in the file, from 1
	Cells []string // without surrounding white space
	// Shown has the cells as a spreadsheet displays them, while Cells has the stored values. It is nil for CSV.
	Shown []string

	longNumbers map[string]bool // values of the workbook that are stored as numbers with more digits than spreadsheets keep
	unsaved     []int           // the cells that are formulas without a saved result
	merged      []int           // the cells whose value is that of a merged cell in a row above
}

func (r Row) empty() bool {
	return len(r.unsaved) == 0 && !slices.ContainsFunc(r.Cells, func(cell string) bool { return cell != "" })
}

// Check fails if cell i has no certain value. An amount must also be the row's own: merged across rows, it may be their total.
func (r Row) Check(i int, isAmount bool) error {
	switch {
	case slices.Contains(r.unsaved, i):
		return errors.New("is a formula without a saved result: open the workbook in a spreadsheet and save it again")
	case isAmount && slices.Contains(r.merged, i):
		return errors.New("is merged with the row above, so it may be that of each row or their total: unmerge the cells")
	}
	return nil
}

// Format says how a table was stored.
type Format struct {
	Separator rune   // 0 for a workbook
	Sheet     string // the worksheet of a workbook
	// DecimalMark is a point or a comma, if the caller knows it. Otherwise a number must have only one reading.
	DecimalMark byte
	// GuessedEncoding reports that the file is not Unicode and was read as Windows-1252.
	GuessedEncoding bool
}

// Visitor receives a table.
type Visitor interface {
	// IsHeader reports whether cells name the columns.
	IsHeader(cells []string) bool
	// Header receives the header and the rows above it. Reading stops if it returns false.
	Header(format Format, header Row, above []Row) bool
	// Row receives each row below the header. Reading stops if it returns false.
	Row(Row) bool
	// Elsewhere receives the rows of a workbook's other worksheets, after the table. It returns false to skip the rest of one.
	Elsewhere(worksheet string, visible bool, row Row) bool
}

// Error is why a table cannot be read.
type Error struct {
	Where string // such as "line 3" or "the file"
	What  string // continues the sentence that Where begins
}

// Error implements error.
func (e *Error) Error() string { return e.Where + " " + e.What }

func fileError(what string) *Error { return &Error{"the file", what} }

// ErrNoHeader means that the visitor recognised none of the first rows as the header.
var ErrNoHeader = fileError("has no row that names the columns")

// ErrEncoding means that a file is neither Unicode nor plausible as Windows-1252.
var ErrEncoding = fileError("is not UTF-8: save it as CSV UTF-8")

// Read passes the table in content to v. The format is detected from the content.
func Read(content []byte, v Visitor) *Error { return Dialect{}.Read(content, v) }

// Read passes the table in content to v.
func (d Dialect) Read(content []byte, v Visitor) *Error {
	switch {
	case bytes.HasPrefix(content, []byte("PK\x03\x04")):
		return d.readWorkbook(content, v)
	case bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0")):
		return fileError("is an xls workbook or is protected by a password: save it as xlsx without a password, or as CSV")
	}
	return d.readCSV(content, v)
}

// trim removes white space and invisible characters around each cell, and reports whether any cell has content.
func trim(cells []string) (filled bool) {
	for i, cell := range cells {
		cells[i] = strings.TrimSpace(strings.Trim(strings.TrimSpace(cell), "\ufeff\u200b\u200e\u200f\u202a\u202c\u202d\x1a"))
		filled = filled || cells[i] != ""
	}
	return filled
}
