package ops

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Terms say what items of a list must be, for callers that compare fields by operators. All hold; where Any has groups, all
// terms of one of them hold too.
type Terms struct {
	All []Term
	Any [][]Term
	// Then continues the sort order of the page where its first field is equal.
	Then []Order
	// Mask shows values as the caller sees them; nil shows them as they are. Filters and sorts use the shown values, so that they
	// reveal nothing that a response hides.
	Mask Masker

	// scope has all items that match, and says how to find them.
	scope condition
}

// Order is a field to sort by.
type Order struct {
	Field      string
	Descending bool
}

// Masker returns values as a caller sees them.
type Masker interface {
	// Field masks the value of a field of a response.
	Field(name, value string) string
	// Variable masks the JSON text of a variable.
	Variable(name, value string) string
}

// Term is a demand on a field, which is named as the engine's REST API names it: startDate, processInstanceKey. A term on a variable
// has the filter's field, a dot and the variable's name: variables.orderId.
type Term struct {
	Field    string
	Operator Operator
	// Values is one value, or as many as In and NotIn have: string, int64 or bool, as the field is.
	Values []any
}

// Operator is how a field is compared.
type Operator string

// The operators. Like has a pattern in which * stands for any text, ? for one character, and \ takes the next one as it is;
// letters match in any case. A field without a value is not Exists, is NotEqual to everything, and neither more nor less.
const (
	Equal          Operator = "$eq"
	NotEqual       Operator = "$neq"
	Exists         Operator = "$exists"
	In             Operator = "$in"
	NotIn          Operator = "$notIn"
	Like           Operator = "$like"
	Greater        Operator = "$gt"
	GreaterOrEqual Operator = "$gte"
	Less           Operator = "$lt"
	LessOrEqual    Operator = "$lte"
)

// comparisons are the operators that SQL has.
var comparisons = map[Operator]string{Equal: " = ", NotEqual: " <> ", Greater: " > ", GreaterOrEqual: " >= ", Less: " < ", LessOrEqual: " <= "}

// field is what a term compares in a table.
type field struct {
	// column is a column, or an expression of some; of a flag it is a condition.
	column string
	is     fieldKind
	// states are the values of a field that has few, each with the condition it stands for.
	states []state
	// always is the value of a field that all items have in common. It has no column.
	always any
	// none is how the column writes a missing value, unless as 0 or an empty text.
	none string
	// optional sorts the items without a value last in both directions. It is for numbers.
	optional bool
	// parts serve a sort by the field, if no single index does.
	parts []part
	// list is set for a field with several values, whose column is in another table.
	list *sublist
	// masked is the field's name in responses, if it holds data that a Masker may hide.
	masked string
	// model computes the value from the BPMN model. The column is then an expression made by elementOf.
	model func(o *outline, elementID string) any
	// derive computes the value from the masked text of the column.
	derive func(text string) any
	// related is set for a field that is not about the item's own row.
	related *relation
}

// sublist is the rows of a table that belong to items. key is the column with the item's key.
type sublist struct{ key, table, where string }

// relation evaluates all terms of a group on its fields together. scope selects the items that can still match.
type relation struct {
	resolve func(ctx context.Context, q *query, scope condition, terms []Term) (condition, error)
	// named fields are followed by a dot and a name.
	named bool
}

// state is a value of a field, and what rows have it.
type state struct{ name, where string }

type fieldKind uint8

const (
	numbers fieldKind = iota // 0 is none
	texts                    // "" is none
	flags
)

// fields are those of a list, by name.
type fields map[string]field

// of finds the field that a term or an order names.
func (f fields) of(name string) (field, error) {
	name, _, named := strings.Cut(name, ".")
	found, ok := f[name]
	if !ok || named != (found.related != nil && found.related.named) {
		return found, fmt.Errorf("%w: unknown field %q; the fields are %s", ErrFilter, name,
			strings.Join(slices.Sorted(maps.Keys(f)), ", "))
	}
	return found, nil
}

// check validates terms and a sort order.
func (f fields) check(t Terms, orders []Order) error {
	for _, term := range slices.Concat(t.All, slices.Concat(t.Any...)) {
		field, err := f.of(term.Field)
		if err != nil {
			return err
		}
		if err := term.check(field.is); err != nil {
			return err
		}
	}
	for _, o := range orders {
		field, err := f.of(o.Field)
		if err != nil {
			return err
		}
		if field.list != nil || field.related != nil {
			return fmt.Errorf("%w: %s has several values and cannot be sorted by", ErrFilter, o.Field)
		}
	}
	return nil
}

// orders is the whole sort order of a page. It is empty for the list's own order.
func (t Terms) orders(p Page) []Order {
	if p.Sort == "" {
		return nil
	}
	return append([]Order{{p.Sort, !p.Ascending}}, t.Then...)
}

// check refuses an operator or values that do not go with the field.
func (t Term) check(is fieldKind) error {
	fits := len(t.Values) == 1
	switch t.Operator {
	case In, NotIn:
		fits = is != flags
	case Like:
		fits = fits && is == texts
	case Exists:
		fits, is = fits && is != flags, flags // its value says whether
	default:
		fits = fits && comparisons[t.Operator] != "" && (is != flags || t.Operator == Equal || t.Operator == NotEqual)
	}
	for _, value := range t.Values {
		var as fieldKind
		switch value.(type) {
		case int64:
			as = numbers
		case string:
			as = texts
		case bool:
			as = flags
		default:
			fits = false
		}
		fits = fits && as == is
	}
	if !fits {
		return fmt.Errorf("%w: the condition %s %s %v is not supported", ErrFilter, t.Field, t.Operator, t.Values)
	}
	return nil
}

// sql writes the term as a condition.
func (t Term) sql(f field) (text string, args []any) {
	if f.always != nil {
		return map[bool]string{true: "1 = 1", false: "1 = 0"}[t.holds(f.always)], nil
	}
	if f.list != nil {
		return t.inList(f)
	}
	if f.states != nil {
		return t.oneOf(f.states), nil
	}
	if f.is == flags {
		if t.holds(true) {
			return "(" + f.column + ")", nil
		}
		return "NOT (" + f.column + ")", nil
	}
	none := "''"
	if f.is == numbers {
		none = cmp.Or(f.none, "0")
	}
	switch t.Operator {
	case Exists:
		if t.Values[0] == true {
			return f.column + " <> " + none, nil
		}
		return f.column + " = " + none, nil
	case In, NotIn:
		if len(t.Values) == 0 {
			return map[Operator]string{In: "1 = 0", NotIn: "1 = 1"}[t.Operator], nil
		}
		not := map[Operator]string{In: "", NotIn: " NOT"}[t.Operator]
		return f.column + not + " IN (?" + strings.Repeat(", ?", len(t.Values)-1) + ")", t.Values
	case Like:
		return "lower(" + f.column + ") LIKE lower(?) ESCAPE '!'", []any{likePattern(t.Values[0].(string))}
	case Equal, NotEqual:
		if t.Operator == Equal && t.Values[0] != "" && t.Values[0] != int64(0) {
			break // with the condition of indexes that leave out rows without a value
		}
		return f.column + comparisons[t.Operator] + "?", t.Values
	}
	hasValue := f.column + " <> " + none
	if number, _ := t.Values[0].(int64); number > 0 && t.Operator != Less && t.Operator != LessOrEqual {
		hasValue = f.column + " > " + none // The partial indexes of numbers have this form.
	}
	return "(" + f.column + comparisons[t.Operator] + "? AND " + hasValue + ")", t.Values
}

// positive returns the opposite of a negative term. On a field with several values, a negative term holds if no value matches that.
func (t Term) positive() (_ Term, negated bool) {
	switch {
	case t.Operator == NotEqual:
		t.Operator = Equal
	case t.Operator == NotIn:
		t.Operator = In
	case t.Operator == Exists && t.Values[0] == false:
		t.Values = []any{true}
	default:
		return t, false
	}
	return t, true
}

// inList writes a term on a field with several values.
func (t Term) inList(f field) (text string, args []any) {
	t, negated := t.positive()
	in := " IN ("
	if negated {
		in = " NOT IN ("
	}
	text, args = t.sql(field{column: f.column, is: f.is})
	return "key" + in + "SELECT " + f.list.key + " FROM " + f.list.table + " WHERE " + f.list.where + " AND " + text + ")", args
}

// oneOf writes a term on a field with few values: each is compared here.
func (t Term) oneOf(states []state) string {
	var fit []string
	for _, state := range states {
		if t.holds(state.name) {
			fit = append(fit, state.where)
		}
	}
	switch len(fit) {
	case 0:
		return "1 = 0"
	case 1:
		return fit[0] // as an index says it
	}
	return "(" + strings.Join(fit, " OR ") + ")"
}

// likePattern is the pattern as SQL has it, with ! before what is meant as it is.
func likePattern(pattern string) string {
	var b strings.Builder
	escaped := false
	for _, r := range pattern {
		switch {
		case escaped || r != '*' && r != '?' && r != '\\':
			if r == '%' || r == '_' || r == '!' {
				b.WriteByte('!')
			}
			b.WriteRune(r)
			escaped = false
		case r == '\\':
			escaped = true
		case r == '*':
			b.WriteByte('%')
		default:
			b.WriteByte('_')
		}
	}
	return b.String()
}

// hold tells whether an item in memory fits. value gives its fields.
func (t Terms) hold(value func(field string) any) bool {
	all := func(terms []Term) bool {
		return !slices.ContainsFunc(terms, func(t Term) bool { return !t.holds(value(t.Field)) })
	}
	return all(t.All) && (len(t.Any) == 0 || slices.ContainsFunc(t.Any, all))
}

// holds compares a value: string, int64 or bool.
func (t Term) holds(value any) bool {
	none := value == "" || value == int64(0)
	switch t.Operator {
	case Exists:
		return t.Values[0] == !none
	case In:
		return slices.Contains(t.Values, value)
	case NotIn:
		return !slices.Contains(t.Values, value)
	case Like:
		text, ok := value.(string)
		return ok && like([]rune(strings.ToLower(t.Values[0].(string))), []rune(strings.ToLower(text)))
	case Equal:
		return value == t.Values[0]
	case NotEqual:
		return value != t.Values[0]
	}
	order := compare(value, t.Values[0])
	return !none && map[Operator]bool{Greater: order > 0, GreaterOrEqual: order >= 0, Less: order < 0, LessOrEqual: order <= 0}[t.Operator]
}

// like matches a text with a pattern. It goes back to the last * only, so that no pattern takes long.
func like(pattern, text []rune) bool {
	p, from, star := 0, 0, -1
	for i := 0; i < len(text); {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, from, p = p, i, p+1
			continue
		case p < len(pattern) && pattern[p] == '?':
			p, i = p+1, i+1
			continue
		case p+1 < len(pattern) && pattern[p] == '\\' && pattern[p+1] == text[i]:
			p, i = p+2, i+1
			continue
		case p < len(pattern) && pattern[p] != '\\' && pattern[p] == text[i]:
			p, i = p+1, i+1
			continue
		case star < 0:
			return false
		}
		from++
		p, i = star+1, from
	}
	for p < len(pattern) && (pattern[p] == '*' || pattern[p] == '\\' && p+1 == len(pattern)) {
		p++
	}
	return p == len(pattern)
}
