package tidy

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
)

// namespacesList declares each namespace of idempotency keys and bound keys, with its retention and what a restore does to it.
const namespacesList = "test/tidy/namespaces.txt"

// checkNamespaces reports each namespace of keys that the table lacks, and each row whose namespace no code uses.
func checkNamespaces(h *House) (found []Offence) {
	if len(h.Packages) == 0 {
		return nil
	}
	used, listed := h.usedNamespaces(), h.listedNamespaces()
	for _, name := range slices.Sorted(maps.Keys(used)) {
		if !slices.Contains(listed, name) {
			what := fmt.Sprintf("the namespace %q needs a row in %s, with its retention and its recovery", name, namespacesList)
			found = append(found, Offence{Where: h.at(used[name]), Name: name, What: what})
		}
	}
	for _, name := range listed {
		if _, ok := used[name]; !ok {
			found = append(found, Offence{Where: namespacesList, Name: name, What: fmt.Sprintf("no code uses the namespace %q: remove it", name)})
		}
	}
	return found
}

// namespaceRow matches a row in which all four cells are filled.
var namespaceRow = regexp.MustCompile("(?m)^\\| (`[^|]+`)( \\| [^|]+){3} \\|$")

func (h *House) listedNamespaces() (names []string) {
	for _, row := range namespaceRow.FindAllStringSubmatch(h.read(namespacesList), -1) {
		for _, name := range codeSpan.FindAllStringSubmatch(row[1], -1) {
			names = append(names, name[1])
		}
	}
	return names
}

// usedNamespaces returns the strings that can reach the field API of a key or an alias, each with a place where it is used.
func (h *House) usedNamespaces() map[string]token.Pos {
	t := tracer{sources: map[types.Object][]source{}, visited: map[types.Object]bool{}, found: map[string]token.Pos{}}
	var fields []types.Object
	for _, p := range h.Packages {
		if within(p.Path, "test") || within(p.Path, "internal/sim") || within(p.Path, "engine/internal/sim") {
			continue
		}
		for _, f := range p.Files {
			ast.Inspect(f.Syntax, func(n ast.Node) bool {
				t.collect(p.TypesInfo, n)
				return true
			})
		}
		for _, name := range []string{"OnceKey", "Alias"} {
			if key := p.Types.Scope().Lookup(name); key != nil {
				field, _, _ := types.LookupFieldOrMethod(key.Type(), true, p.Types, "API")
				fields = append(fields, field)
			}
		}
	}
	for _, field := range fields {
		t.follow(field)
	}
	return t.found
}
