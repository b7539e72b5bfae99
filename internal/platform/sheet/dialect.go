package sheet

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Dialect states how a table is stored. What it leaves out is detected.
type Dialect struct {
	// Encoding is a name such as windows-1250. It and Separator apply to CSV, and Sheet to a workbook.
	Encoding  string
	Separator rune
	Sheet     string
	// HeaderLine is the line of the header, from 1. With NoHeader it is the last line above the rows, and the header has empty cells.
	HeaderLine int
	NoHeader   bool
	// BareQuotes accepts a " within a field that does not begin with one, as in: Pipes 3" wide.
	BareQuotes bool
}

const maxHeaderLineNumber = 1000

// Validate returns an error if no table can have the dialect.
func (d Dialect) Validate() error {
	if _, err := htmlindex.Get(d.Encoding); d.Encoding != "" && err != nil {
		return fmt.Errorf("the encoding %.40q is unknown: use a name such as utf-8, windows-1250, iso-8859-2, gbk or shift_jis", d.Encoding)
	}
	if strings.ContainsRune("\"\r\n", d.Separator) || d.Separator == utf8.RuneError {
		return errors.New("the separator cannot be a quote or a line break")
	}
	if d.HeaderLine < 0 || d.HeaderLine > maxHeaderLineNumber {
		return fmt.Errorf("the line of the header is from 1 to %d", maxHeaderLineNumber)
	}
	return nil
}

// firstLine returns the line at which the table begins, or 0 if its header must be found.
func (d Dialect) firstLine() int {
	if d.NoHeader {
		return d.HeaderLine + 1
	}
	return d.HeaderLine
}

// begin passes the first row of a table to v, and reports whether reading goes on.
func (d Dialect) begin(v Visitor, format Format, first Row, above []Row) bool {
	if !d.NoHeader {
		return v.Header(format, first, above)
	}
	return v.Header(format, Row{Line: d.HeaderLine, Cells: make([]string, len(first.Cells))}, above) && v.Row(first)
}

// decode returns the text of a file. A byte order mark outranks the stated encoding, because a spreadsheet may have saved the file again.
func (d Dialect) decode(content []byte) (text string, guessed bool, problem *Error) {
	if d.Encoding == "" {
		return decode(content)
	}
	encoding, err := htmlindex.Get(d.Encoding)
	if err == nil {
		text, _, err = transform.String(unicode.BOMOverride(encoding.NewDecoder()), string(content))
	}
	if err != nil || strings.ContainsRune(text, utf8.RuneError) {
		return "", false, fileError(fmt.Sprintf("does not have the encoding %.40q", d.Encoding))
	}
	return text, false, nil
}
