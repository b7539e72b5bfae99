package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/payhub/payhub/internal/platform/filelimit"
)

// maxHeaderLine bounds the lines that are tried as the header, so that the search takes constant time.
const maxHeaderLine = 32 << 10

// maxCells is the width of a spreadsheet, which may export all its empty columns.
const maxCells = 16_384

func (d Dialect) readCSV(content []byte, v Visitor) *Error {
	text, guessed, problem := d.decode(content)
	if problem != nil {
		return problem
	}
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	if strings.TrimSpace(text) == "" {
		return fileError("is empty: its first line names the columns")
	}
	if err := filelimit.NewBudget(maxRecords).AddLines(text); err != nil {
		return limitOrDamage(err)
	}
	separator, offset := d.findHeader(text, v)
	if separator == 0 {
		return ErrNoHeader
	}
	var above []Row
	skipped := 0
	for line := range strings.Lines(text[:offset]) {
		skipped++
		if cells := split(line, separator); trim(cells) {
			above = append(above, Row{Line: skipped, Cells: cells})
		}
	}
	if line := tooWide(text[offset:], separator); line > 0 {
		return &Error{fmt.Sprintf("line %d", skipped+line), fmt.Sprintf("has more than %d columns", maxCells)}
	}
	reader := newReader(text[offset:], separator)
	if reader.LazyQuotes = d.BareQuotes; d.BareQuotes {
		if err := checkQuotedFields(text[offset:], separator); err != nil {
			return syntaxError(err, skipped)
		}
	}
	format := Format{Separator: separator, GuessedEncoding: guessed}
	for header := true; ; header = false {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return syntaxError(err, skipped)
		}
		line, _ := reader.FieldPos(0)
		row := Row{Line: skipped + line, Cells: cells}
		if !trim(cells) {
			continue
		}
		if header && !d.begin(v, format, row, above) || !header && !v.Row(row) {
			return nil
		}
	}
}

// checkQuotedFields fails at a field in quotes that does not end. A lenient reader would put the following rows into it.
func checkQuotedFields(text string, separator rune) error {
	reader := newReader(text, separator)
	reader.ReuseRecord = true
	for {
		switch _, err := reader.Read(); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, csv.ErrBareQuote):
			return err
		}
	}
}

// tooWide returns the line in which a row exceeds maxCells, or 0. Package csv would allocate for every cell before it returns the row.
func tooWide(text string, separator rune) int {
	line, cells, quoted, isBare := 1, 1, false, false
	for _, c := range text {
		switch {
		case c == '"' && !isBare:
			quoted = !quoted
		case c == '\n' && quoted:
			line++
		case c == '\n':
			line, cells, isBare = line+1, 1, false
		case c == separator && !quoted:
			if cells, isBare = cells+1, false; cells > maxCells {
				return line
			}
		case !quoted && c != ' ':
			isBare = true
		}
	}
	return 0
}

func newReader(text string, separator rune) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.FieldsPerRecord = separator, -1
	reader.TrimLeadingSpace = separator != '\t' && separator != ' ' // it would swallow empty cells
	return reader
}

// findHeader returns the separator and the offset of the header line; the separator is 0 if there is no header.
func (d Dialect) findHeader(text string, v Visitor) (separator rune, offset int) {
	separators := []rune(",;\t|")
	if d.Separator != 0 {
		separators = []rune{d.Separator}
	}
	tried, number := 0, 0
	for line := range strings.Lines(text) {
		if number++; strings.TrimSpace(line) != "" && number >= d.firstLine() {
			if tried++; tried > MaxTitleRows+1 || len(line) > maxHeaderLine {
				break
			}
			if d.firstLine() > 0 {
				return widest(line, separators), offset
			}
			for _, separator := range separators {
				if cells := split(line, separator); trim(cells) && v.IsHeader(cells) {
					return separator, offset
				}
			}
		}
		offset += len(line)
	}
	return 0, 0
}

// widest returns the separator that divides a line into most cells. Of equal ones it is the last, because a comma may be a decimal mark.
func widest(line string, separators []rune) (best rune) {
	most := 0
	for _, separator := range separators {
		if cells := len(split(line, separator)); cells >= most {
			best, most = separator, cells
		}
	}
	return best
}

// split reads one line leniently: a title may have any quotes.
func split(line string, separator rune) []string {
	if strings.TrimSpace(line) == "" {
		return nil
	}
	reader := newReader(line, separator)
	reader.LazyQuotes = true
	cells, _ := reader.Read() // what cannot be read is not a header
	return cells
}

func syntaxError(err error, skipped int) *Error {
	var at *csv.ParseError
	if !errors.As(err, &at) {
		return fileError("cannot be read as CSV")
	}
	what := `has a field in quotes that does not end as it should: write each " within it twice`
	if errors.Is(err, csv.ErrBareQuote) {
		what = `has a " inside a field that does not begin with one: put the field into quotes and write each " within it twice`
	}
	return &Error{fmt.Sprintf("line %d, column %d", skipped+at.Line, at.Column), what + "; the rest of the file was not checked"}
}

// decode returns the text of UTF-8 or UTF-16 content, or with guessed set, of content that is plausible as Windows-1252.
func decode(content []byte) (text string, guessed bool, problem *Error) {
	if order, ok := utf16Order(content); ok {
		decoded, err := unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(content)
		if err != nil || bytes.ContainsRune(decoded, utf8.RuneError) || bytes.IndexByte(decoded, 0) >= 0 {
			return "", false, ErrEncoding
		}
		return string(decoded), false, nil
	}
	content, marked := bytes.CutPrefix(content, []byte("\ufeff"))
	if utf8.Valid(content) {
		return string(content), false, nil
	}
	if marked || !westernText(content) {
		return "", false, ErrEncoding
	}
	decoded, err := charmap.Windows1252.NewDecoder().Bytes(content)
	if err != nil || bytes.ContainsRune(decoded, utf8.RuneError) {
		return "", false, ErrEncoding
	}
	return string(decoded), true, nil
}

// utf16Order recognises UTF-16 by its byte-order mark, or by the zero bytes of its first two ASCII characters.
func utf16Order(b []byte) (order unicode.Endianness, ok bool) {
	switch {
	case len(b) < 4:
		return order, false
	case b[0] == 0xff && b[1] == 0xfe, b[1] == 0 && b[3] == 0:
		return unicode.LittleEndian, true
	case b[0] == 0xfe && b[1] == 0xff, b[0] == 0 && b[2] == 0:
		return unicode.BigEndian, true
	}
	return order, false
}

// westernText reports whether non-ASCII bytes occur as accents do: at most three in a row, and never as a UTF-8 sequence.
// Code pages of other scripts have long runs of them.
func westernText(content []byte) bool {
	run := 0
	for i, c := range content {
		if run++; c < utf8.RuneSelf {
			run = 0
			continue
		}
		if _, size := utf8.DecodeRune(content[i:]); size > 1 || run > 3 {
			return false
		}
	}
	return true
}
