package sheet

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/internal/platform/filelimit"
)

const (
	// maxRecords bounds the elements that are kept in memory, such as styles, shared strings and merges.
	maxRecords = 1_500_000
	// maxFormat bounds a number format in bytes, because its text is repeated in each cell. Spreadsheets allow 255 characters.
	maxFormat = 1 << 10
)

// streamedElements are those of a worksheet that are read one row at a time.
var streamedElements = []string{"row", "c", "v", "f", "is", "t"}

// scanner measures a workbook before the library opens it.
type scanner struct {
	budget *filelimit.Budget
	// longNumbers are collected here because the library's row iterator does not tell numbers from text.
	longNumbers map[string]bool
	// sizes has the bytes of each shared string, and uses the number of its cells. The library copies the string for each.
	sizes []int
	uses  map[int]int

	inWorksheet, inStrings bool
	// cells counts those of the current row. kind and value are those of the current cell.
	cells int
	kind  string
	value []byte
}

// checkArchive applies the limits, and checks that all XML is well formed. The library's row iterator ends without an
// error at malformed XML, which would drop the remaining rows.
func checkArchive(content []byte, longNumbers map[string]bool) *Error {
	s := scanner{budget: filelimit.NewBudget(maxRecords), longNumbers: longNumbers, uses: map[int]int{}}
	err := s.scan(content)
	if err == nil {
		return nil
	}
	return limitOrDamage(err)
}

func limitOrDamage(err error) *Error {
	if exceeded, ok := errors.AsType[filelimit.Exceeded](err); ok {
		return fileError(string(exceeded))
	}
	return errDamaged
}

func (s *scanner) scan(content []byte) error {
	archive, err := filelimit.OpenZip(content)
	if err != nil {
		return err
	}
	for _, part := range archive.File {
		text, err := filelimit.Unpack(part)
		if err != nil {
			return err
		}
		name := strings.ToLower(strings.ReplaceAll(part.Name, `\`, "/"))
		s.inWorksheet, s.inStrings = strings.HasPrefix(name, "xl/worksheets/"), name == "xl/sharedstrings.xml"
		if s.inStrings { // Of two such parts, the library reads the last.
			s.sizes = nil
		}
		err = s.budget.ScanXML(text, s.visit)
		_, isExceeded := errors.AsType[filelimit.Exceeded](err)
		isXML := strings.HasSuffix(name, ".xml") || s.inWorksheet && !strings.HasSuffix(name, ".bin")
		if isExceeded || err != nil && isXML {
			return err
		}
	}
	total := 0
	for index, size := range s.sizes {
		total += size * s.uses[index]
	}
	if total > filelimit.MaxUnpacked {
		return filelimit.ErrUnpacked
	}
	return nil
}

func (s *scanner) visit(token xml.Token, depth int) error {
	switch t := token.(type) {
	case xml.StartElement:
		return s.start(t, depth)
	case xml.CharData:
		switch {
		case s.inStrings && len(s.sizes) > 0:
			s.sizes[len(s.sizes)-1] += len(t)
		case s.kind == "s":
			s.value = append(s.value, t...)
		case s.kind == "n" && len(t) > significantDigits:
			s.longNumbers[string(t)] = true
		}
	case xml.EndElement:
		if t.Name.Local == "v" && s.kind == "s" {
			index, _ := strconv.Atoi(strings.TrimSpace(string(s.value))) // The library also takes an invalid index for 0.
			s.uses[min(max(index, 0), maxRecords)]++
		}
		if t.Name.Local == "c" {
			s.kind = ""
		}
	}
	return nil
}

func (s *scanner) start(t xml.StartElement, depth int) error {
	s.value = s.value[:0]
	switch name := t.Name.Local; {
	case name == "si" && s.inStrings && depth == 2:
		s.sizes = append(s.sizes, 0)
	case name == "numFmt" && len(attribute(t, "formatCode")) > maxFormat:
		return filelimit.Exceeded(fmt.Sprintf("has a number format of more than %d bytes", maxFormat))
	case name == "row":
		s.cells = 0
	case name == "c":
		s.kind = cmp.Or(attribute(t, "t"), "n")
		if s.cells++; s.inWorksheet && s.cells > maxCells {
			return filelimit.Exceeded(fmt.Sprintf("has a row with more than %d columns", MaxColumns))
		}
	}
	if s.inWorksheet && slices.Contains(streamedElements, t.Name.Local) {
		return nil
	}
	return s.budget.AddRecords(1)
}
