package ops

import (
	"fmt"
	"slices"
	"testing"
)

func checkSpellings(t *testing.T, address string) {
	cases := []struct {
		stored   string
		operator Operator
		wanted   string
		found    bool
	}{
		{`"\u002B254700000111"`, Equal, `"+254700000111"`, true},
		{`"Thi\u00e8s"`, Equal, `"Thiès"`, true},
		{`"Thiès"`, Equal, `"Thi\u00E8s"`, true},
		{`"INV\/2026\/17"`, Equal, `"INV/2026/17"`, true},
		{`"A\u0026B"`, In, `"A&B"`, true},
		{`"A&B"`, Equal, `"A\u0026B"`, true},
		{`"a\"b"`, Equal, `"a\u0022b"`, true},
		{`"\ud83d\ude00"`, Equal, `"😀"`, true},
		{`"Thi\u00e8s"`, NotEqual, `"Thiès"`, false},
		{`{"town":"Thi\u00e8s"}`, Like, `*thiès*`, true},
		{`"\\u0041"`, Equal, `"A"`, false},
		{`{"b": [1.0], "a": "\u0041"}`, Equal, `{"a":"A","b":[1]}`, true},
		{`10.50`, Equal, `10.5`, true},
		{`10.50`, Like, `10.50`, true},
		{`-1.25E7`, Equal, `-12500000`, true},
		{`0.0`, Equal, `0`, true},
		{`true`, Equal, `true`, true},
		{`100`, Equal, `10`, false},
		{`10`, Equal, `"10"`, false},
		{`9007199254740993`, In, `9007199254740992`, false},
	}
	finder := NewFinder(storeWith(t, address, func(c *Changes) {
		for i, row := range cases {
			key := int64(100 * (i + 1))
			c.Instances[key] = &InstanceChange{New: &Instance{ProcessID: "p"}}
			c.Instances[key].Add(key, Event{Kind: Set, Key: key + 1, ScopeKey: key, Name: fmt.Sprint("v", i), Value: []byte(row.stored)})
		}
	}))
	for i, c := range cases {
		name, values := fmt.Sprint("v", i), []any{c.wanted}
		variables, err := finder.Variables(t.Context(), Terms{All: []Term{{"name", Equal, []any{name}}, {"value", c.operator, values}}}, Page{})
		if err != nil || (len(variables.Items) == 1) != c.found {
			t.Errorf("%s %s %s finds %d variables: %v", c.stored, c.operator, c.wanted, len(variables.Items), err)
		}
		instances, err := finder.Instances(t.Context(), Terms{All: []Term{{"variables." + name, c.operator, values}}}, Page{})
		if err != nil || (len(instances.Items) == 1) != c.found {
			t.Errorf("%s %s %s finds %d instances: %v", c.stored, c.operator, c.wanted, len(instances.Items), err)
		}
	}
}

// checkCursors pages through a result that is sorted in memory.
func checkCursors(t *testing.T, address string) {
	finder := NewFinder(storeWith(t, address, func(c *Changes) {
		for key := int64(1); key <= 6; key++ {
			c.Jobs[key] = &Job{Key: key, InstanceKey: 1, Type: "a"}
		}
	}))
	read := func(p Page, gone ...any) (keys []int64, cursor string) {
		p.Sort, p.Ascending = "type", true
		page, err := finder.Jobs(t.Context(), Terms{All: []Term{{"jobKey", NotIn, gone}}, Mask: hideB{}}, p)
		if err != nil {
			t.Fatal(err)
		}
		for _, job := range page.Items {
			keys = append(keys, job.Key)
		}
		return keys, page.Last
	}
	_, first := read(Page{Limit: 1})
	_, second := read(Page{Limit: 2})
	for _, c := range []struct {
		name string
		page Page
		gone []any
		want []int64
	}{
		{"after a page that has gone", Page{Limit: 2, After: second}, []any{int64(1), int64(2)}, []int64{3, 4}},
		{"before an item that has gone", Page{Limit: 2, Before: second}, []any{int64(2)}, []int64{1}},
		{"before the second item", Page{Limit: 2, Before: second}, nil, []int64{1}},
		{"before the first item", Page{Limit: 2, Before: first}, nil, nil},
	} {
		if got, _ := read(c.page, c.gone...); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
