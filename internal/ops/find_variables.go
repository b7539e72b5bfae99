package ops

import (
	"context"
	"slices"
	"strings"
)

var variableFields = fields{
	"variableKey": {}, "scopeKey": {}, "processInstanceKey": {}, "name": {is: texts}, "value": {is: texts}, "tenantId": tenant,
	"isTruncated": {is: flags, always: false},
}

// variableIdentity is the order of variables that a sort leaves equal.
var variableIdentity = []string{"processInstanceKey", "scopeKey", "name", "variableKey"}

// canonicalValue is the field that byValue puts in the place of value. Callers cannot name it.
const canonicalValue = "canonicalValue"

// byValue makes the terms that compare a variable's whole value independent of its spelling.
func byValue(t Terms) Terms {
	rewrite := func(terms []Term) (rewritten []Term) {
		for _, term := range terms {
			if term.Field == "value" && term.exact() && term.Operator != Exists {
				term.Field, term.Values = canonicalValue, slices.Clone(term.Values)
				for i, value := range term.Values {
					term.Values[i] = canonicalJSON(value.(string))
				}
			}
			rewritten = append(rewritten, term)
		}
		return rewritten
	}
	t.All, t.Any = rewrite(t.All), slices.Clone(t.Any)
	for i, group := range t.Any {
		t.Any[i] = rewrite(group)
	}
	return t
}

// variableField returns a function that gives a field of a variable as the caller sees it. mask may be nil.
func variableField(mask Masker) func(*Variable, string) any {
	shown := func(v *Variable) string {
		if mask == nil {
			return string(v.Value)
		}
		return mask.Variable(v.Name, string(v.Value))
	}
	return func(v *Variable, field string) any {
		switch field {
		case "variableKey":
			return v.Key
		case "scopeKey":
			return v.ScopeKey
		case "processInstanceKey":
			return v.InstanceKey
		case "name":
			if mask == nil {
				return v.Name
			}
			return mask.Field("name", v.Name)
		case "value":
			return unescapedJSON(shown(v))
		case canonicalValue:
			return canonicalJSON(shown(v))
		}
		return variableFields[field].always
	}
}

// mayHaveVariable selects the histories in which a variable can match the terms of byValue. A pseudonym is not in the history,
// so a search for one finds nothing.
func mayHaveVariable(t Terms) (s sieve) {
	prefix := "\t"
	if name, ok := t.equal("name").(string); ok {
		prefix += string(jsonText(name)) + "\t"
		s.needles = [][]string{{prefix}}
	}
	value, _ := t.equal(canonicalValue).(string)
	switch {
	case value == "", value[0] == '{', value[0] == '[':
	case strings.Contains("-0123456789", value[:1]): // every spelling of a number has its significant digits
		s.digits, _, _ = strings.Cut(strings.TrimPrefix(value, "-"), "e")
	default: // every other spelling of a string has one of these two escapes
		s.needles = append(s.needles, []string{prefix + value + "\n", `\u`, `\/`})
	}
	return s
}

// Variables lists the variables that match the terms, with their latest values.
func (f Finder) Variables(ctx context.Context, t Terms, p Page) (List[Variable], error) {
	if err := variableFields.check(t, t.orders(p)); err != nil {
		return List[Variable]{}, err
	}
	scope, err := f.store.instanceScope(ctx, t, "scopeKey", "variableKey")
	if err != nil {
		return List[Variable]{}, err
	}
	var found []Variable
	var held budget
	t, of := byValue(t), variableField(t.Mask)
	err = f.store.eachHistory(ctx, scope, mayHaveVariable(t), func(owner historyOwner, events []Event) error {
		for _, v := range variablesOf(events, owner.key) {
			if !t.hold(func(field string) any { return of(&v, field) }) {
				continue
			}
			if len(found) > 0 && found[0].InstanceKey != owner.key { // one instance can always be listed
				if err := held.take(len(v.Name) + len(v.Value)); err != nil {
					return err
				}
			}
			v.ElementID = strings.Clone(v.ElementID) // it is a part of the history's text
			found = append(found, v)
		}
		return nil
	})
	if err != nil {
		return List[Variable]{}, err
	}
	return sortedPage(found, variableFields, t.orders(p), p, of, variableIdentity...)
}

// VisibleVariables lists the variables that an element instance sees and that match the terms.
func (f Finder) VisibleVariables(ctx context.Context, instance, element int64, t Terms, p Page) (List[Variable], error) {
	if err := variableFields.check(t, t.orders(p)); err != nil {
		return List[Variable]{}, err
	}
	events, err := f.store.History(ctx, instance)
	if err != nil {
		return List[Variable]{}, err
	}
	parents := map[int64]int64{}
	for _, step := range stepsOf(events) {
		parents[step.Key] = step.ScopeKey
	}
	var scopes []int64
	for scope := element; scope > 0 && scope != instance; scope = parents[scope] {
		scopes = append(scopes, scope)
	}
	var visible []Variable
	variables, seen := variablesOf(events, instance), map[string]bool{}
	for _, scope := range append(scopes, instance) {
		for _, v := range variables {
			if v.ScopeKey == scope && !seen[v.Name] {
				seen[v.Name], visible = true, append(visible, v)
			}
		}
	}
	t, of := byValue(t), variableField(t.Mask)
	visible = slices.DeleteFunc(visible, func(v Variable) bool { return !t.hold(func(field string) any { return of(&v, field) }) })
	return sortedPage(visible, variableFields, t.orders(p), p, of, variableIdentity...)
}

// variableTest is a term on a named variable of an item.
type variableTest struct {
	Terms
	// absent reverses the test: no variable may match.
	absent bool
}

func variableTestOf(t Term) variableTest {
	_, name, _ := strings.Cut(t.Field, ".")
	test := variableTest{Terms: Terms{All: []Term{{"name", Equal, []any{name}}}}}
	if t.Operator == Exists {
		test.absent = t.Values[0] == false
	} else {
		test.All = append(test.All, Term{"value", t.Operator, t.Values})
	}
	return test
}

// hasVariables is the relation of items to the variables of their instances. instance and scope are expressions over an item's row;
// a scope of 0 stands for every scope of the instance.
func hasVariables(instance, scope string) *relation {
	resolve := func(ctx context.Context, q *query, within condition, terms []Term) (c condition, _ error) {
		for _, t := range terms {
			test := variableTestOf(t)
			keys, err := q.keysWithVariable(ctx, within.and(c), instance+" AS item_instance, "+scope+" AS item_scope", test.Terms)
			if err != nil {
				return c, err
			}
			c = c.and(q.amongOrNot(keys, test.absent))
		}
		return c, nil
	}
	return &relation{resolve: resolve, named: true}
}

// keysWithVariable returns the keys of the items that have a variable that matches the terms.
func (q *query) keysWithVariable(ctx context.Context, within condition, columns string, t Terms) (keys []int64, err error) {
	t = byValue(t)
	wanted := mayHaveVariable(t)
	needles := wanted.condition()
	items := "SELECT " + q.key + " AS item, " + columns + " FROM " + q.table + within.sql()
	text := "SELECT item, item_instance, item_scope, " + wholeHistory + " FROM (" + items + ") AS items " +
		"JOIN histories ON instance_key = item_instance" + needles.sql() + " ORDER BY item_instance"
	var held budget
	var last int64
	var scopes map[int64]bool // those of the last instance that have a matching variable
	of := variableField(q.mask)
	err = q.store.each(ctx, text, slices.Concat(within.args, needles.args), func(r row) error {
		var key, instance, scope int64
		var history string
		if err := r.Scan(&key, &instance, &scope, (*historyText)(&history)); err != nil || !wanted.passes(history) {
			return err
		}
		if instance != last {
			last, scopes = instance, map[int64]bool{}
			for _, v := range variablesOf(readHistory(history, instance), instance) {
				if t.hold(func(field string) any { return of(&v, field) }) {
					scopes[0], scopes[v.ScopeKey] = true, true
				}
			}
		}
		if !scopes[scope] {
			return nil
		}
		keys = append(keys, key)
		return held.take(0)
	})
	return keys, err
}
