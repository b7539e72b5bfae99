package tidy

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
)

// figuresList names the constant behind each figure in the manual's tables of limits. Its first lines explain its format.
const figuresList = "test/tidy/figures.txt"

// noConstant stands in that list for a figure that the code does not have as a constant.
const noConstant = "-"

var (
	figure = regexp.MustCompile(`(\d+(?:[,.]\d+)*)(?: (KiB|MiB|GiB|million|ms|s|min|days|percent)\b)?`)
	// notProse matches code spans and the targets of links, whose digits are no figures.
	notProse = regexp.MustCompile("`[^`]*`|\\]\\([^)]*\\)")
	units    = map[string]int64{
		"": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "million": 1_000_000,
		"ms": int64(time.Millisecond), "s": int64(time.Second), "min": int64(time.Minute), "days": int64(24 * time.Hour),
	}
)

// checkFigures reports each figure in a listed table that differs from its constant, and each row with figures that the list lacks.
func checkFigures(h *House) (found []Offence) {
	if len(h.Packages) == 0 {
		return nil
	}
	for _, section := range strings.Split(h.read(figuresList), "\n[")[1:] {
		title, entries, _ := strings.Cut(section, "]\n")
		page, heading, _ := strings.Cut(title, "#")
		report := func(label, what string) {
			found = append(found, Offence{Where: page, Name: page + " " + label, What: fmt.Sprintf("the row %q %s", label, what)})
		}
		rows := tableFigures(h.read(page), heading)
		for entry := range strings.Lines(strings.TrimSpace(entries)) {
			label, names, _ := strings.Cut(entry, " | ")
			for _, difference := range h.compareFigures(rows[label], strings.Fields(names)) {
				report(label, difference)
			}
			delete(rows, label)
		}
		for _, label := range slices.Sorted(maps.Keys(rows)) {
			report(label, "has figures: name their constants in "+figuresList)
		}
	}
	return found
}

// tableFigures returns the figures in the second column of the tables under a heading, by the text of the first column.
func tableFigures(page, heading string) map[string][]string {
	_, section, _ := strings.Cut(page, "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	rows := map[string][]string{}
	for line := range strings.Lines(section) {
		cells := strings.Split(line, "|")
		if !strings.HasPrefix(line, "|") || len(cells) < 3 {
			continue
		}
		if figures := figure.FindAllString(notProse.ReplaceAllString(cells[2], ""), -1); figures != nil {
			rows[strings.TrimSpace(cells[1])] = figures
		}
	}
	return rows
}

func (h *House) compareFigures(figures, names []string) (differences []string) {
	if len(figures) != len(names) {
		return []string{fmt.Sprintf("has %d figures, and %s names %d constants", len(figures), figuresList, len(names))}
	}
	for i, name := range names {
		if name == noConstant {
			continue
		}
		switch value := h.constantValue(name); {
		case value == nil:
			differences = append(differences, fmt.Sprintf("depends on %s, which is no constant: correct %s", name, figuresList))
		case !constant.Compare(value, token.EQL, figureValue(figures[i])):
			differences = append(differences, fmt.Sprintf("says %s, but %s is %s", figures[i], name, value))
		}
	}
	return differences
}

// figureValue converts a figure such as "1.5 million" or "64 KiB" to a number. A duration is in nanoseconds.
func figureValue(text string) constant.Value {
	digits, unit, _ := strings.Cut(strings.ReplaceAll(text, ",", ""), " ")
	number, ok := new(big.Rat).SetString(digits)
	if !ok {
		return constant.MakeUnknown()
	}
	if unit == "percent" {
		return constant.Make(number.Quo(number, big.NewRat(100, 1)))
	}
	return constant.Make(number.Mul(number, big.NewRat(units[unit], 1)))
}

// constantValue returns the value of "folder.constant", or that of a field in a struct literal, "folder.variable.Field", or nil.
func (h *House) constantValue(name string) constant.Value {
	folder, member, _ := strings.Cut(name, ".")
	member, field, _ := strings.Cut(member, ".")
	i := slices.IndexFunc(h.Packages, func(p *Package) bool { return p.Path == folder })
	if i < 0 {
		return nil
	}
	p := h.Packages[i]
	object := p.Types.Scope().Lookup(member)
	if c, ok := object.(*types.Const); ok {
		return c.Val()
	}
	for _, initializer := range p.TypesInfo.InitOrder {
		if literal, ok := initializer.Rhs.(*ast.CompositeLit); ok && initializer.Lhs[0] == object {
			return fieldValue(p.TypesInfo, literal, field)
		}
	}
	return nil
}

func fieldValue(info *types.Info, literal *ast.CompositeLit, field string) constant.Value {
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(pair.Key) == field {
			return info.Types[pair.Value].Value
		}
	}
	return nil
}
