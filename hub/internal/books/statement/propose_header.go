package statement

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"github.com/payhub/payhub/internal/platform/sheet"
)

// finder looks for the header of a table with some layouts. It implements sheet.Visitor.
type finder struct {
	// own is the caller's layout, which is used unless a saved one fits. It is nil in another dialect than its own.
	own   *Layout
	saved []Layout
	found *plan
}

// findHeader returns a plan with the header and the layout: the caller's, or else the saved one that names most of the header's cells.
func findHeader(content []byte, options Options) (*plan, error) {
	own := options.Layout
	own.Headings = nil
	dialects, finders := []sheet.Dialect{own.dialect()}, map[sheet.Dialect]*finder{own.dialect(): {own: &own}}
	for _, saved := range options.Saved {
		if len(own.Directions) > 0 {
			saved.Directions = nil
		}
		l := Overlay(saved, own)
		if len(own.Columns) > 0 || l.NoHeader { // Nothing in a file without a header shows whose it is.
			continue
		}
		if finders[l.dialect()] == nil {
			dialects, finders[l.dialect()] = append(dialects, l.dialect()), &finder{}
		}
		finders[l.dialect()].saved = append(finders[l.dialect()].saved, l)
	}
	var best *plan
	var problem *sheet.Error
	rank := func(p *plan) int {
		return slices.IndexFunc(options.Saved, func(l Layout) bool { return l.Name == p.Name })
	}
	for _, d := range dialects {
		problem = cmp.Or(problem, d.Read(content, finders[d]))
		if p := finders[d].found; p != nil && (best == nil || cmp.Or(p.detail()-best.detail(), rank(best)-rank(p)) > 0) {
			best = p
		}
	}
	switch {
	case best != nil:
		return best, nil
	case problem == sheet.ErrEncoding:
		return nil, errors.New("the file is not UTF-8: name its encoding, as in --encoding windows-1251")
	case problem == nil, problem == sheet.ErrNoHeader:
		return nil, fmt.Errorf("no row has the headings of an id (%s) and an amount (%s): name the file's own headings, "+
			"as in --column id=Ref, or a date and a description in place of the id; see --encoding, --header-line and --no-header",
			cmp.Or(own.Columns["id"], "such as Transfer ID"), cmp.Or(own.Columns["amount"], "such as Amount, or Debit and Credit"))
	}
	return nil, problem
}

// LayoutFor returns the name of the saved layout that a table would be read with, or "".
func LayoutFor(content []byte, saved []Layout) string {
	if p, err := findHeader(content, Options{Saved: saved}); err == nil {
		return p.Name
	}
	return ""
}

// detail measures how much of a header a layout names.
func (l Layout) detail() int { return len(l.Columns) + len(l.Headings) }

func (f *finder) layoutFor(cells []string) *Layout {
	best := f.own
	for i, saved := range f.saved {
		if (best == nil || saved.detail() > best.detail()) && saved.fits(cells) {
			best = &f.saved[i]
		}
	}
	return best
}

func (f *finder) IsHeader(cells []string) bool {
	l := f.layoutFor(cells)
	return l != nil && l.isHeader(cells)
}

func (f *finder) Header(format sheet.Format, header sheet.Row, _ []sheet.Row) bool {
	if l := f.layoutFor(header.Cells); l != nil {
		p := &plan{Layout: *l, columns: l.locate(header.Cells), source: l.dialect(), header: header, provider: formatOf(header.Cells)}
		p.source.Separator, p.source.Sheet, p.source.HeaderLine = format.Separator, format.Sheet, header.Line
		for _, i := range p.at {
			p.header.Cells = append(p.header.Cells, make([]string, max(i+1-len(p.header.Cells), 0))...)
		}
		p.isSaved, f.found = l != f.own, p
	}
	return false
}

func (*finder) Row(sheet.Row) bool                     { return false }
func (*finder) Elsewhere(string, bool, sheet.Row) bool { return false }

func (l Layout) declares(column string) bool {
	return l.Columns[column] != "" && l.Columns[column] != noColumn
}

// position matches a column that is declared by its number.
var position = regexp.MustCompile(`^#([1-9]\d{0,3})$`)

// positionOf returns the index of a column that is declared by its position. A heading of that very text comes first.
func (l Layout) positionOf(name string, header []string) (i int, isDeclared bool) {
	m := position.FindStringSubmatch(l.Columns[name])
	if m == nil || slices.Contains(header, m[0]) {
		return 0, false
	}
	number, _ := strconv.Atoi(m[1]) // It has matched digits.
	return number - 1, true
}

func (l Layout) hasPositions() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(l.Columns)), position.MatchString)
}

// needsSameHeader reports whether the layout says more than headings do, so that it could misread another bank's file.
func (l Layout) needsSameHeader() bool {
	return l.hasPositions() || l.Reference != "" || l.End != "" || len(l.Ignore) > 0 || !reflect.ValueOf(l.Notation).IsZero()
}

// isHeader reports whether a row names the columns. Any wide row has the declared positions, so a header must also have no number.
func (l Layout) isHeader(cells []string) bool {
	if !l.hasPositions() {
		return l.locate(cells).complete()
	}
	filled := filledCells(sheet.Row{Cells: cells})
	isMostlyFilled := 2*len(filled) > len(cells)
	return isMostlyFilled && l.hasColumns(cells) && !slices.ContainsFunc(filled, plainNumber.MatchString)
}

// complete reports whether there are enough columns for a statement.
func (c columns) complete() bool {
	named := c.has("id") || c.has("reference") || c.has("description") && c.has("date")
	return named && (c.has("amount") || c.has("debit") || c.has("credit"))
}

var headingCurrency = regexp.MustCompile(`^(.+?)[ (\[]+([A-Z]{3}|(?i:kshs?))[)\]]?$`)

// splitHeading returns the folded name and the currency of a heading such as "Paid In (KES)", or else two empty strings.
func splitHeading(cell string) (name, currency string) {
	m := headingCurrency.FindStringSubmatch(cell)
	switch {
	case m == nil:
	case isCurrency(m[2]):
		return fold(m[1]), m[2]
	case lower(m[2]) == "ksh", lower(m[2]) == "kshs": // M-PESA writes the Kenyan shilling so.
		return fold(m[1]), "KES"
	}
	return "", ""
}

// locate finds the columns among the cells of a row. A heading of the layout replaces the usual ones.
func (l Layout) locate(cells []string) columns {
	c := columns{at: map[string]int{}}
	folded, bare := make([]string, len(cells)), make([]string, len(cells))
	for i, cell := range cells {
		folded[i] = fold(cell)
		if name, currency := splitHeading(cell); currency != "" {
			bare[i], c.currency = name, currency
		}
	}
	for name, usual := range headings {
		if i, isDeclared := l.positionOf(name, cells); isDeclared {
			if i < len(cells) || l.HeaderLine > 0 || l.NoHeader { // The rows may be wider than a header at a stated line.
				c.at[name] = i
			}
			continue
		}
		if own := l.Columns[name]; own == noColumn {
			continue
		} else if own != "" {
			usual = []string{fold(own)}
		}
		for _, heading := range usual {
			if i := max(slices.Index(folded, heading), slices.Index(bare, heading)); i >= 0 {
				c.at[name] = i
				break
			}
		}
	}
	// Debit and credit columns say more than an amount beside them.
	twoColumns := c.has("debit") && c.has("credit") && !l.declares("amount") || l.declares("debit") || l.declares("credit")
	if c.has("amount") && !twoColumns {
		delete(c.at, "debit")
		delete(c.at, "credit")
	} else {
		delete(c.at, "amount")
	}
	return c
}

// fits reports whether a saved layout is that of a header.
func (l Layout) fits(cells []string) bool {
	if len(l.Headings) > 0 && !slices.Equal(foldHeadings(l.Headings), foldHeadings(cells)) {
		return false
	}
	return l.hasColumns(cells)
}

// foldHeadings leaves out the empty cells that a spreadsheet may add at the end.
func foldHeadings(cells []string) (folded []string) {
	for _, cell := range cells {
		folded = append(folded, fold(cell))
	}
	for len(folded) > 0 && folded[len(folded)-1] == "" {
		folded = folded[:len(folded)-1]
	}
	return folded
}

// hasColumns reports whether a header has every column of the layout.
func (l Layout) hasColumns(cells []string) bool {
	c := l.locate(cells)
	isMissing := func(name string) bool { return l.declares(name) && !c.has(name) }
	return c.complete() && !slices.ContainsFunc(slices.Collect(maps.Keys(l.Columns)), isMissing)
}
