package sheet

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/internal/platform/filelimit"
)

const maxSheets = 64

var errDamaged = fileError("is not an xlsx workbook, or is damaged: save it as xlsx or CSV")

// readWorkbook reads the one visible worksheet that has a header, and shows v the rows of the others.
func (d Dialect) readWorkbook(content []byte, v Visitor) *Error {
	longNumbers := map[string]bool{}
	if problem := checkArchive(content, longNumbers); problem != nil {
		return problem
	}
	// Equal limits keep the library from writing temporary files.
	limits := excelize.Options{UnzipSizeLimit: filelimit.MaxUnpacked, UnzipXMLSizeLimit: filelimit.MaxUnpacked}
	book, err := excelize.OpenReader(bytes.NewReader(content), limits)
	if err != nil {
		return errDamaged
	}
	defer book.Close()
	names := book.GetSheetList()
	switch {
	case len(names) == 0:
		return errDamaged
	case len(names) > maxSheets:
		return fileError(fmt.Sprintf("has more than %d worksheets", maxSheets))
	case d.Sheet != "" && !slices.Contains(names, d.Sheet):
		return fileError(fmt.Sprintf("has no worksheet %.40q, only %.40q", d.Sheet, names))
	}
	table, headerLine := "", 0
	for _, name := range names {
		if visible, err := book.GetSheetVisible(name); err != nil || !visible || d.Sheet != "" && d.Sheet != name {
			continue
		}
		switch line := d.findHeaderRow(book, name, v); {
		case line > 0 && table != "":
			return fileError(fmt.Sprintf("has several worksheets with a table, %.40q and %.40q: send each as a file of its own", table, name))
		case line > 0:
			table, headerLine = name, line
		}
	}
	if table == "" {
		return ErrNoHeader
	}
	if problem := d.readTable(book, table, headerLine, longNumbers, v); problem != nil {
		return problem
	}
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return name == table }) {
		visible, _ := book.GetSheetVisible(name) // the name is the workbook's own
		// A chart has no rows, and a worksheet that cannot be read is not the table.
		_ = eachRow(book, name, func(row Row, _ bool) bool { return row.empty() || v.Elsewhere(name, visible, row) })
	}
	return nil
}

// readTable passes the worksheet with the header to v.
func (d Dialect) readTable(book *excelize.File, name string, headerLine int, longNumbers map[string]bool, v Visitor) (problem *Error) {
	marks, err := readMarkup(book, name)
	if err != nil {
		return errDamaged
	}
	var above []Row
	if failed := eachRow(book, name, func(row Row, hidden bool) bool {
		row.longNumbers = longNumbers
		if row.Line > headerLine || d.NoHeader && row.Line == headerLine {
			marks.apply(&row)
		}
		unclear := ""
		switch {
		case row.empty():
			return true
		case row.Line < headerLine:
			above = append(above, row)
			return true
		case row.Line == headerLine:
			return d.begin(v, Format{Sheet: name}, row, above)
		case hidden, marks.flat[row.Line]:
			unclear = "is hidden or filtered out, so it is unclear whether it counts: show it or delete it"
		case marks.struck[row.Line]:
			unclear = "is struck through, wholly or in part, so it is ambiguous: remove the strikethrough, or delete what it marks"
		default:
			return v.Row(row)
		}
		problem = &Error{fmt.Sprintf("line %d", row.Line), unclear}
		return false
	}); failed != nil {
		return failed
	}
	return problem
}

// findHeaderRow returns the line of a worksheet's header, or 0. A worksheet that cannot be read has none.
func (d Dialect) findHeaderRow(book *excelize.File, name string, v Visitor) (line int) {
	tried := 0
	_ = eachRow(book, name, func(row Row, _ bool) bool {
		if row.empty() || row.Line < d.firstLine() {
			return true
		}
		if d.firstLine() > 0 || v.IsHeader(row.Cells) {
			line = row.Line
		}
		tried++
		return line == 0 && tried <= MaxTitleRows
	})
	return line
}

// eachRow streams the rows of a worksheet until visit returns false. The library yields either stored or
// displayed values, so two iterators run side by side.
func eachRow(book *excelize.File, name string, visit func(row Row, hidden bool) bool) *Error {
	stored, err := book.Rows(name)
	if err != nil {
		return errDamaged
	}
	defer stored.Close()
	shown, err := book.Rows(name)
	if err != nil {
		return errDamaged
	}
	defer shown.Close()
	for line := 1; stored.Next() && shown.Next(); line++ {
		hidden := stored.GetRowOpts().Hidden
		cells, err := stored.Columns(excelize.Options{RawCellValue: true})
		if len(cells) > MaxColumns {
			return &Error{fmt.Sprintf("line %d", line), fmt.Sprintf("has more than %d columns", MaxColumns)}
		}
		displayed, err2 := shown.Columns()
		if err != nil || err2 != nil {
			return errDamaged
		}
		row := Row{Line: line, Cells: cells, Shown: make([]string, len(cells))}
		copy(row.Shown, displayed)
		trim(row.Shown)
		trim(row.Cells)
		if !visit(row, hidden) {
			return nil
		}
	}
	if stored.Error() != nil {
		return errDamaged
	}
	return nil
}
