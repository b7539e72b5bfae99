package sheet

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/internal/platform/filelimit"
)

// markup is what a worksheet says about its cells beside their values. The library's row iterator does not report it, and its other
// functions load the whole worksheet into memory.
type markup struct {
	merges  []merge       // those that apply has not reached, ordered by their first line
	unsaved map[int][]int // by line, the indexes of formulas without a saved result
	struck  map[int]bool  // the lines with a value that is struck through
	flat    map[int]bool  // the lines that are too low to be seen

	covering [MaxColumns]*merge // by column, the last merge that apply has reached
}

// merge is a range of merged cells. Lines count from 1 and columns from 0.
type merge struct {
	top, bottom, left, right int
	value, shown             string // of its first cell
	unsaved                  bool
}

// apply gives a row the values that a spreadsheet displays in it. It must be called for each line below the header, in order.
func (m *markup) apply(row *Row) {
	row.unsaved = m.unsaved[row.Line]
	for len(m.merges) > 0 && m.merges[0].top <= row.Line {
		next := &m.merges[0]
		m.merges = m.merges[1:]
		if next.top < row.Line { // it begins in the title or the header
			continue
		}
		if next.left < len(row.Cells) {
			next.value, next.shown = row.Cells[next.left], row.Shown[next.left]
		}
		next.unsaved = slices.Contains(row.unsaved, next.left)
		for i := next.left; i <= min(next.right, MaxColumns-1); i++ {
			m.covering[i] = next
		}
	}
	if row.empty() { // the lower half of a row that is merged in every column is no row of its own
		return
	}
	for i, over := range m.covering {
		switch {
		case over == nil || over.bottom < row.Line:
		case i > over.left && i < len(row.Cells): // a covered cell can keep a value that is not displayed
			row.Cells[i], row.Shown[i] = "", ""
		case i == over.left && over.top < row.Line:
			row.inherit(i, over)
		}
	}
}

// inherit gives cell i the value of a merge that begins in a row above.
func (r *Row) inherit(i int, from *merge) {
	for len(r.Cells) <= i {
		r.Cells, r.Shown = append(r.Cells, ""), append(r.Shown, "")
	}
	r.Cells[i], r.Shown[i] = from.value, from.shown
	if from.value != "" {
		r.merged = append(r.merged, i)
	}
	if from.unsaved {
		r.unsaved = append(r.unsaved, i)
	}
}

// rawCell is a cell of a worksheet while its XML is read.
type rawCell struct {
	line, column      int
	kind, style       string
	formula, hasValue bool
	value             string
	struckRun         bool
}

// readMarkup reads the markup of a worksheet.
func readMarkup(book *excelize.File, name string) (*markup, error) {
	worksheet, sharedStrings, err := partsOf(book, name)
	if err != nil {
		return nil, err
	}
	struckStrings, err := struckSharedStrings(sharedStrings)
	if err != nil {
		return nil, err
	}
	m := &markup{unsaved: map[int][]int{}, struck: map[int]bool{}, flat: map[int]bool{}}
	struckStyle := struckStyles(book)
	var cell rawCell
	inValue := false
	err = eachToken(worksheet, func(token xml.Token) error {
		switch t := token.(type) {
		case xml.StartElement:
			inValue = t.Name.Local == "v" || t.Name.Local == "t"
			if t.Name.Local == "mergeCell" {
				return m.addMerge(attribute(t, "ref"))
			}
			err := cell.start(t)
			if t.Name.Local == "row" && isFlat(t) {
				m.flat[cell.line] = true
			}
			return err
		case xml.CharData:
			if inValue {
				cell.value = string(t)
			}
		case xml.EndElement:
			inValue = false
			if t.Name.Local == "c" {
				m.addCell(cell, cell.struckRun || struckStyle(cell.style) || cell.kind == "s" && struckStrings[cell.value])
			}
		}
		return nil
	})
	slices.SortStableFunc(m.merges, func(a, b merge) int { return cmp.Compare(a.top, b.top) })
	return m, err
}

// isFlat reports whether a row states a height at which nobody sees it.
func isFlat(row xml.StartElement) bool {
	const minPoints = 2
	height, err := strconv.ParseFloat(attribute(row, "ht"), 64)
	return err == nil && height < minPoints
}

// start reads a start tag. A row or a cell without a reference follows the one before it.
func (c *rawCell) start(t xml.StartElement) (err error) {
	switch t.Name.Local {
	case "row":
		c.line, c.column = c.line+1, 0
		if reference := attribute(t, "r"); reference != "" {
			c.line, err = strconv.Atoi(reference)
		}
	case "c":
		*c = rawCell{line: c.line, column: c.column + 1, kind: attribute(t, "t"), style: attribute(t, "s")}
		if reference := attribute(t, "r"); reference != "" {
			c.column, _, err = excelize.CellNameToCoordinates(reference)
		}
	case "f":
		c.formula = true
	case "v", "is":
		c.hasValue = true
	case "strike":
		c.struckRun = c.struckRun || isOn(t)
	}
	return err
}

func (m *markup) addCell(c rawCell, struck bool) {
	emptyString := c.hasValue && (c.kind == "str" || c.kind == "inlineStr")
	switch {
	case c.value != "" && struck:
		m.struck[c.line] = true
	case c.value == "" && c.formula && !emptyString:
		m.unsaved[c.line] = append(m.unsaved[c.line], c.column-1)
	}
}

func (m *markup) addMerge(reference string) error {
	from, to, _ := strings.Cut(reference, ":")
	left, top, fromErr := excelize.CellNameToCoordinates(from)
	right, bottom, toErr := excelize.CellNameToCoordinates(cmp.Or(to, from))
	if err := cmp.Or(fromErr, toErr); err != nil {
		return err
	}
	m.merges = append(m.merges, merge{top: top, bottom: bottom, left: left - 1, right: right - 1})
	return nil
}

// struckStyles returns a function that reports whether a style has a font that is struck through.
func struckStyles(book *excelize.File) func(id string) bool {
	known := map[string]bool{}
	return func(id string) bool {
		if _, ok := known[id]; !ok {
			number, _ := strconv.Atoi(id) // a cell without a style has the first
			style, err := book.GetStyle(number)
			known[id] = err == nil && style.Font != nil && style.Font.Strike
		}
		return known[id]
	}
}

// struckSharedStrings returns the indexes of the shared strings in which some text is struck through.
func struckSharedStrings(part []byte) (map[string]bool, error) {
	struck, index := map[string]bool{}, -1
	if !bytes.Contains(part, []byte("strike")) {
		return struck, nil
	}
	return struck, eachToken(part, func(token xml.Token) error {
		switch t, _ := token.(xml.StartElement); {
		case t.Name.Local == "si":
			index++
		case t.Name.Local == "strike" && isOn(t):
			struck[strconv.Itoa(index)] = true
		}
		return nil
	})
}

// partsOf returns the XML of a worksheet and that of the shared strings, which a workbook may lack.
func partsOf(book *excelize.File, name string) (worksheet, sharedStrings []byte, err error) {
	id := ""
	for _, sheet := range book.WorkBook.Sheets.Sheet {
		if sheet.Name == name {
			id = sheet.ID
		}
	}
	err = eachRelationship(book, "", func(_, kind, workbook string) error {
		if kind != "officeDocument" {
			return nil
		}
		return eachRelationship(book, workbook, func(partID, kind, target string) error {
			switch {
			case partID == id:
				worksheet = part(book, target)
			case kind == "sharedStrings":
				sharedStrings = part(book, target)
			}
			return nil
		})
	})
	if err == nil && worksheet == nil {
		err = errors.New("the worksheet has no part")
	}
	return worksheet, sharedStrings, err
}

// eachRelationship visits the parts that a part refers to. The source "" is the package itself.
func eachRelationship(book *excelize.File, source string, visit func(id, kind, target string) error) error {
	folder, file := path.Split(source)
	return eachToken(part(book, folder+"_rels/"+file+".rels"), func(token xml.Token) error {
		t, _ := token.(xml.StartElement)
		if t.Name.Local != "Relationship" {
			return nil
		}
		target, absolute := strings.CutPrefix(strings.ReplaceAll(attribute(t, "Target"), `\`, "/"), "/")
		if !absolute {
			target = path.Join(folder, target)
		}
		return visit(attribute(t, "Id"), path.Base(attribute(t, "Type")), target)
	})
}

// part returns the content of a part, or nil. The names of parts are not case-sensitive.
func part(book *excelize.File, name string) (content []byte) {
	for key, value := range book.Pkg.Range {
		if text, _ := key.(string); strings.EqualFold(text, name) {
			content, _ = value.([]byte)
		}
	}
	return content
}

// eachToken visits the tokens of a part that checkArchive has found to be well formed.
func eachToken(part []byte, visit func(xml.Token) error) error {
	decoder := filelimit.NewXMLDecoder(part)
	for {
		token, err := decoder.RawToken()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = visit(token)
		}
		if err != nil {
			return err
		}
	}
}

func attribute(t xml.StartElement, name string) string {
	for _, a := range t.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// isOn reports whether a switch of a font, such as <strike/>, is on.
func isOn(t xml.StartElement) bool {
	value := attribute(t, "val")
	return value != "0" && value != "false"
}
