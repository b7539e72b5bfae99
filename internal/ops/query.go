package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// query turns terms into SQL. What SQL cannot compare, it evaluates on the rows that the other terms leave, and replaces by their keys.
type query struct {
	store      *Store
	table, key string
	fields     fields
	mask       Masker
}

// find reads one page of the items that match the terms.
func find[T any](ctx context.Context, s *Store, l listing[T], f fields, t Terms, p Page) (List[T], error) {
	orders := t.orders(p)
	if _, own := f[p.Sort]; !own && len(t.Then) == 0 { // the listing has further orders
		orders = nil
	}
	if err := f.check(t, orders); err != nil {
		return List[T]{}, err
	}
	q := &query{store: s, table: l.table, key: l.key, fields: f, mask: t.Mask}
	t, err := q.split(ctx, l.groupings, t, orders)
	if err != nil {
		return List[T]{}, err
	}
	c, err := q.where(ctx, t)
	c.walk, c.parts = t.scope.walk, t.scope.parts
	switch {
	case err != nil:
		return List[T]{}, err
	case len(orders) == 0:
		return list(ctx, s, l, c, p)
	case slices.ContainsFunc(orders, func(o Order) bool { return q.computes(f[o.Field]) }):
		return listComputed(ctx, q, l, c, p, orders)
	}
	var by []sortKey
	for _, o := range orders {
		if f[o.Field].always == nil {
			by = append(by, f[o.Field].sortKey(o.Descending))
		}
	}
	if len(by) == 0 {
		by = []sortKey{{order{column: l.key}, orders[0].Descending}}
	}
	return listBy(ctx, s, l, c, p, by)
}

func (f field) sortKey(descending bool) sortKey {
	by := order{f.column, f.is == texts && f.states == nil}
	switch {
	case f.always != nil:
		by = order{column: "0"}
	case f.is == flags && f.model == nil:
		by.column = "CASE WHEN " + f.column + " THEN 1 ELSE 0 END"
	case f.optional && !descending:
		by.column = fmt.Sprintf("CASE %[1]s WHEN 0 THEN %[2]d ELSE %[1]s END", f.column, math.MaxInt64)
	}
	return sortKey{by, descending}
}

// and returns the conjunction of two conditions, and changes neither.
func (c condition) and(other condition) condition {
	return condition{text: slices.Concat(c.text, other.text), args: slices.Concat(c.args, other.args)}
}

// where translates terms that fields.check has accepted.
func (q *query) where(ctx context.Context, t Terms) (condition, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*askTime) // each computed term is a query of its own
	defer cancel()
	all, err := q.group(ctx, t.scope, t.All)
	all = all.and(t.scope)
	if err != nil || len(t.Any) == 0 {
		return all, err
	}
	var either condition
	for _, terms := range t.Any {
		group, err := q.group(ctx, all, terms)
		if err != nil || len(group.text) == 0 { // an empty group matches every item
			return all, err
		}
		either.where("("+strings.Join(group.text, " AND ")+")", group.args...)
	}
	all.where("("+strings.Join(either.text, " OR ")+")", either.args...)
	return all, nil
}

// group translates terms that must all hold. outer is known to hold too, and only narrows what is read.
func (q *query) group(ctx context.Context, outer condition, terms []Term) (c condition, err error) {
	var computed []Term
	var relations []*relation
	related := map[*relation][]Term{}
	for _, t := range terms {
		f, _ := q.fields.of(t.Field) // checked
		switch {
		case f.related != nil:
			if related[f.related] == nil {
				relations = append(relations, f.related)
			}
			related[f.related] = append(related[f.related], t)
		case f.model != nil, f.derive != nil, q.computes(f) && !t.exact():
			computed = append(computed, t)
		default:
			text, args := q.visible(t, f).sql(f)
			c.where(text, args...)
		}
	}
	for _, t := range computed {
		negated := false
		if q.fields[t.Field].list != nil {
			t, negated = t.positive()
		}
		keys, err := q.computedKeys(ctx, outer.and(c), t)
		if err != nil {
			return c, err
		}
		c = c.and(q.amongOrNot(keys, negated))
	}
	for _, r := range relations {
		resolved, err := r.resolve(ctx, q, outer.and(c), related[r])
		if err != nil {
			return c, err
		}
		c = c.and(resolved)
	}
	return c, nil
}

// computes reports whether the value that the caller sees may differ from the field's column.
func (q *query) computes(f field) bool {
	masked := f.masked != "" && q.mask != nil
	return masked || f.model != nil || f.derive != nil
}

// exact reports whether a term compares whole values only.
func (t Term) exact() bool {
	return slices.Contains([]Operator{Equal, NotEqual, In, NotIn, Exists}, t.Operator)
}

// visible removes the values that the caller would see masked from an exact term, because no visible value equals them.
func (q *query) visible(t Term, f field) Term {
	if !q.computes(f) || t.Operator == Exists {
		return t
	}
	shown := slices.DeleteFunc(slices.Clone(t.Values), func(v any) bool { return q.mask.Field(f.masked, v.(string)) != v })
	if len(shown) == len(t.Values) {
		return t
	}
	if _, negated := t.positive(); negated {
		return Term{t.Field, NotIn, shown}
	}
	return Term{t.Field, In, shown}
}

// among selects the items with some keys.
func (q *query) among(keys []int64) (c condition) {
	if len(keys) == 0 {
		c.where(noRows)
		return c
	}
	list, _ := json.Marshal(keys) // numbers cannot fail
	if q.store.server {
		c.where(q.key+" IN (SELECT value::bigint FROM json_array_elements_text(?::json))", string(list))
	} else {
		c.where(q.key+" IN (SELECT value FROM json_each(?))", string(list))
	}
	return c
}

// amongOrNot is among or, if negated, its opposite.
func (q *query) amongOrNot(keys []int64, negated bool) condition {
	c := q.among(keys)
	if negated {
		c.text[0] = "NOT (" + c.text[0] + ")"
	}
	return c
}

// renamedTerms keeps the terms whose field is in names, under their new names.
func renamedTerms(terms []Term, names map[string]string) (kept []Term) {
	for _, t := range terms {
		if name, ok := names[t.Field]; ok {
			kept = append(kept, Term{name, t.Operator, t.Values})
		}
	}
	return kept
}

// with returns the fields of both.
func (f fields) with(more fields) fields {
	all := maps.Clone(f)
	maps.Copy(all, more)
	return all
}
