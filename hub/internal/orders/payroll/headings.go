package payroll

import (
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/internal/platform/sheet"
)

const (
	maxExamples = 3
	maxHeading  = 200 // bytes
)

// Headings returns the cells of the row that names the columns of a sheet. Among the first rows, that is the first of the
// widest ones that have no number. A title has fewer cells, and a payment has an amount.
func Headings(content []byte) ([]string, *sheet.Error) {
	var finder headingFinder
	problem := sheet.Read(content, &finder) // It accepts no header, so that it sees every candidate.
	if finder.best == nil {
		return nil, problem
	}
	return finder.best, nil
}

// IsNumber reports whether a cell has digits and no letters, as an amount or a phone number has.
func IsNumber(cell string) bool {
	return strings.ContainsFunc(cell, unicode.IsDigit) && !strings.ContainsFunc(cell, unicode.IsLetter)
}

type headingFinder struct {
	sampler
	best  []string
	width int
}

// IsHeader implements sheet.Visitor.
func (f *headingFinder) IsHeader(cells []string) bool {
	width := 0
	for _, cell := range cells {
		if IsNumber(cell) || len(cell) > maxHeading {
			return false
		}
		if cell != "" {
			width++
		}
	}
	if width > max(f.width, 1) && width <= sheet.MaxColumns {
		f.best, f.width = slices.Clone(cells), width
	}
	return false
}

// Examples returns the first values below each of a sheet's headings that is not empty.
func Examples(content []byte, headings []string) (examples [][]string) {
	s := sampler{headings: headings}
	_ = sheet.Read(content, &s) // The upload reports what cannot be read.
	for i, heading := range headings {
		if heading == "" {
			continue
		}
		values := []string{}
		for _, row := range s.rows {
			if i < len(row) && row[i] != "" && len(row[i]) <= maxHeading {
				values = append(values, row[i])
			}
		}
		examples = append(examples, values)
	}
	return examples
}

// sampler keeps the first rows below some headings.
type sampler struct {
	headings []string
	rows     [][]string
}

// IsHeader implements sheet.Visitor.
func (s *sampler) IsHeader(cells []string) bool { return slices.Equal(cells, s.headings) }

// Header implements sheet.Visitor.
func (*sampler) Header(sheet.Format, sheet.Row, []sheet.Row) bool { return true }

// Row implements sheet.Visitor.
func (s *sampler) Row(row sheet.Row) bool {
	s.rows = append(s.rows, slices.Clone(row.Cells))
	return len(s.rows) < maxExamples
}

// Elsewhere implements sheet.Visitor.
func (*sampler) Elsewhere(string, bool, sheet.Row) bool { return false }
