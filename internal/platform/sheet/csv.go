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

func readCSV(content []byte, v Visitor) *Error {
	text, guessed, problem := decode(content)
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
	separator, offset := findHeader(text, v)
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
		if header && !v.Header(Format{separator, guessed}, row, above) || !header && !v.Row(row) {
			return nil
		}
	}
}

// tooWide returns the line in which a row exceeds maxCells, or 0. Package csv would allocate for every cell before it returns the row.
func tooWide(text string, separator rune) int {
	line, cells, quoted := 1, 1, false
	for _, c := range text {
		switch {
		case c == '"':
			quoted = !quoted
		case c == '\n' && quoted:
			line++
		case c == '\n':
			line, cells = line+1, 1
		case c == separator && !quoted:
			if cells++; cells > maxCells {
				return line
			}
		}
	}
	return 0
}

func newReader(text string, separator rune) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.FieldsPerRecord = separator, -1
	reader.TrimLeadingSpace = separator != '\t' // it would swallow empty cells
	return reader
}

// findHeader returns the separator and the offset of the header line; the separator is 0 if there is no header.
func findHeader(text string, v Visitor) (separator rune, offset int) {
	tried := 0
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			if tried++; tried > MaxTitleRows+1 || len(line) > maxHeaderLine {
				break
			}
			for _, separator := range ",;\t|" {
				if cells := split(line, separator); trim(cells) && v.IsHeader(cells) {
					return separator, offset
				}
			}
		}
		offset += len(line)
	}
	return 0, 0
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
	notUnicode := fileError("is not UTF-8: save it as CSV UTF-8")
	if order, ok := utf16Order(content); ok {
		decoded, err := unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(content)
		if err != nil || bytes.ContainsRune(decoded, utf8.RuneError) || bytes.IndexByte(decoded, 0) >= 0 {
			return "", false, notUnicode
		}
		return string(decoded), false, nil
	}
	content, marked := bytes.CutPrefix(content, []byte("\ufeff"))
	if utf8.Valid(content) {
		return string(content), false, nil
	}
	if marked || !westernText(content) {
		return "", false, notUnicode
	}
	decoded, err := charmap.Windows1252.NewDecoder().Bytes(content)
	if err != nil || bytes.ContainsRune(decoded, utf8.RuneError) {
		return "", false, notUnicode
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
