package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// propose completes the layout of a table. It fails if the file has two readings, and names what the layout must state.
func propose(content []byte, options Options) (*plan, error) {
	p, err := findHeader(content, options)
	if err != nil {
		return nil, err
	}
	if p.Headings = nil; p.needsSameHeader() {
		p.Headings = slices.Clone(p.header.Cells)
	}
	p.isDeclared = len(p.Columns) > 0 || p.Headings != nil
	if err := p.proposeColumns(); err != nil {
		return nil, err
	}
	p.proposeWords()
	s := newSurvey(p, options)
	if problem := p.source.Read(content, s); problem != nil {
		return nil, problem
	}
	if err := s.conclude(); err != nil {
		return nil, err
	}
	if s.hasFees && p.Fees == "" {
		return p, p.proposeFees(content, options)
	}
	return p, nil
}

// doubt fails because a file has two readings. A saved layout may lack the statement, and keeps its usual reading with a warning.
func (p *plan) doubt(ambiguity, usual, flag string) error {
	if !p.isSaved {
		return fmt.Errorf("%s: state %s", ambiguity, flag)
	}
	p.warnings = append(p.warnings, fmt.Sprintf("%s, and the file was read as %s: save the layout with %s", ambiguity, usual, flag))
	return nil
}

func (p *plan) proposeColumns() error {
	cells, line := p.header.Cells, p.header.Line
	for _, name := range columnNames {
		i, found := p.at[name]
		_, isByPosition := p.positionOf(name, cells)
		switch {
		case !found && p.declares(name):
			return fmt.Errorf("line %d has no heading %q", line, p.Columns[name])
		case found && !isByPosition && slices.ContainsFunc(cells[i+1:], func(cell string) bool { return fold(cell) == fold(cells[i]) }):
			return fmt.Errorf("line %d has the heading %q twice: name one by its position, as in --column %s=#%d", line, cells[i], name, i+1)
		}
	}
	if !p.complete() {
		return errors.New("a table needs an amount, debit or credit, and an id or both a date and a description: name them with --column")
	}
	if p.has("id") && p.has("description") && p.at["id"] == p.at["description"] {
		delete(p.at, "id")
		if p.Reference != "" && !p.has("reference") {
			p.at["reference"] = p.at["description"]
		}
	}
	if p.Reference != "" && !p.has("id") && !p.has("reference") {
		return errors.New("the template of the reference needs a column: name it with --column reference=…")
	}
	if usual, hasUsual := (Layout{}).locate(cells).at["balance"]; hasUsual && p.has("balance") && p.at["balance"] != usual {
		p.hiddenBalance = cells[usual]
	}
	for i, cell := range cells { // A bare ID beside another id is often a row number.
		if fold(cell) != "id" && slices.Contains(headings["id"], fold(cell)) {
			p.furtherIDs = append(p.furtherIDs, i)
		}
	}
	return p.proposeStatusColumn()
}

// proposeStatusColumn takes any heading that may be the status, because without its status a failed row would count as settled.
func (p *plan) proposeStatusColumn() error {
	if p.has("status") || p.Columns["status"] == noColumn {
		return nil
	}
	cells, line := p.header.Cells, p.header.Line
	for i, cell := range cells {
		if !statusHeading.MatchString(fold(cell)) {
			continue
		}
		if p.has("status") {
			return fmt.Errorf("line %d: both %q and %q may be the status: name one with --column status=…", line, cells[p.at["status"]], cell)
		}
		p.at["status"] = i
	}
	switch {
	case p.has("status"):
	case len(p.Statuses) > 0:
		return errors.New("the layout has words for statuses: name their column with --column status=…")
	case p.has("id") && fold(cells[p.at["id"]]) == "hubtxnid":
		return fmt.Errorf("line %d has no heading status, and Mojaloop's reconciliation report lists failed transfers too", line)
	}
	return nil
}

// proposeWords adds the usual words to the layout's own. If that has direction marks, no other letter counts: D may be a deposit.
func (p *plan) proposeWords() {
	merge := func(own map[string]string, usual map[string][]string) map[string]string {
		words := map[string]string{}
		for meaning, list := range usual {
			for _, word := range list {
				if len(word) > 1 || len(own) == 0 {
					words[word] = meaning
				}
			}
		}
		for word, meaning := range own {
			words[lower(word)] = meaning
		}
		return words
	}
	p.Directions, p.Statuses = merge(p.Directions, directionWords), merge(p.Statuses, statusWords)
	var own []string
	for _, marks := range []*[]string{&p.Opening, &p.Closing, &p.Totals} {
		*marks = slices.Clone(*marks)
		for i, mark := range *marks {
			(*marks)[i] = lower(mark)
		}
		own = append(own, *marks...)
	}
	with := func(marks, usual []string) []string {
		isRedefined := func(word string) bool {
			return slices.ContainsFunc(own, func(mark string) bool { return strings.HasPrefix(mark, word) && !slices.Contains(marks, mark) })
		}
		return append(marks, slices.DeleteFunc(slices.Clone(usual), isRedefined)...)
	}
	p.Opening, p.Closing, p.Totals = with(p.Opening, openingWords), with(p.Closing, closingWords), with(p.Totals, totalWords)
}

// proposeFees reads the table both ways, and takes the reading that its balances, or those of earlier statements, confirm.
func (p *plan) proposeFees(content []byte, options Options) error {
	const agrees, continues = 2, 1
	scores, hasBalances := map[string]int{}, false
	for _, p.Fees = range []string{feesExtra, feesIncluded} {
		s, _ := newTable(p, options, func(Row) error { return nil }).read(content) // The last reading reports an error.
		hasBalances = hasBalances || len(s.Balances)+len(s.Unmoved) > 0
		scores[p.Fees] = -agrees * len(s.Discrepancies)
		if slices.ContainsFunc(s.Balances, func(b Balance) bool { return slices.Contains(options.Closings, b.Opening) }) {
			scores[p.Fees] += continues
		}
	}
	switch {
	case !hasBalances:
		p.Fees = ""
	case scores[feesExtra] > scores[feesIncluded]:
		p.Fees = feesExtra
	case scores[feesExtra] == scores[feesIncluded] && scores[feesIncluded] >= 0:
		return p.doubt("the balances do not show whether the amounts include the fees", feesIncluded, "--fees included or --fees extra")
	}
	return nil
}
