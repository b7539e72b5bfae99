package fieldlint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/engine/feel"
)

// scope is what an expression can read.
type scope struct {
	known variables
	// closed says why there are no other variables. It is empty if there may be.
	closed string
	// hasFacts is true if no result from outside the model can replace a known variable.
	hasFacts bool
	// isOwn reports whether the model sets a variable itself, which then may have any value. It may be nil.
	isOwn func(name string) bool
}

// problems lists the reads that cannot do what their author means.
func (s scope) problems(reads []feel.Read) (found []string) {
	for _, r := range reads {
		if problem := s.problem(r); problem != "" && !slices.Contains(found, problem) {
			found = append(found, problem)
		}
	}
	return found
}

func (s scope) problem(r feel.Read) string {
	shape := s.known[r.Path[0]]
	switch {
	case shape == nil && s.closed == "", s.isOwn != nil && s.isOwn(r.Path[0]):
		return ""
	case shape == nil:
		return fmt.Sprintf("%s is always null, because %s", r.Path[0], s.closed)
	}
	for i := 1; i < len(r.Path); i++ {
		parent, path := strings.Join(r.Path[:i], "."), strings.Join(r.Path[:i+1], ".")
		if kind := kindOf(shape); kind != "" && kind != "context" {
			return fmt.Sprintf("%s is always null, because %s is a %s", path, parent, kind)
		}
		if shape == noFees {
			return fmt.Sprintf("%s is always null, because no fees hook runs before this one", path)
		}
		fields := fieldsOf(shape)
		if len(fields) == 0 { // a list, a map or any value
			return ""
		}
		if shape = fields[r.Path[i]]; shape == nil {
			return fmt.Sprintf("%s is always null, because %s has only %s", path, parent, strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
		}
	}
	return comparisonProblem(strings.Join(r.Path, "."), shape, r)
}

func comparisonProblem(path string, shape *schema.Schema, r feel.Read) string {
	kind := kindOf(shape)
	other := map[feel.Kind]string{feel.KindString: "string", feel.KindNumber: "number", feel.KindBoolean: "boolean"}[r.ComparedWith.Kind()]
	text, _ := r.ComparedWith.AsString()
	isAmount := kind == "string" && strings.HasSuffix(path, ".amount")
	switch {
	case kind == "" || other == "":
		return ""
	case isAmount && (other == "number" || r.Ordered):
		return fmt.Sprintf("%s is a string, so this comparison is null or wrong: compare number(%[1]s) with a number", path)
	case kind != other:
		return fmt.Sprintf("%s is a %s, so its comparison with a %s is null", path, kind, other)
	case len(shape.Enum) > 0 && !shape.IgnoreCase && other == "string" && !slices.Contains(shape.Enum, text):
		return fmt.Sprintf("%s is never %q, but one of %s", path, text, strings.Join(shape.Enum, ", "))
	}
	return ""
}

// kindOf returns FEEL's name for a type; empty for a list or any value.
func kindOf(s *schema.Schema) string {
	return map[string]string{"string": "string", "integer": "number", "number": "number", "boolean": "boolean", "object": "context"}[s.Type]
}
