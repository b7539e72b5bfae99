package ops

import (
	"context"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// of gives a field of a job, as the table has it.
func (j *Job) of(name string) any {
	state := "CREATED"
	if j.Error != "" {
		state = "FAILED"
	}
	return map[string]any{
		"jobKey": j.Key, "type": j.Type, "errorMessage": j.Error, "retries": int64(j.Retries), "deadline": j.Deadline, "state": state,
		"hasFailedWithRetriesLeft": j.Error != "" && j.Retries > 0, "tenantId": "<default>",
	}[name]
}

// drawTerm makes a term of any operator that goes with a field.
func drawTerm(t *rapid.T) Term {
	name := rapid.SampledFrom([]string{"jobKey", "type", "errorMessage", "retries", "deadline", "state", "hasFailedWithRetriesLeft", "tenantId"}).Draw(t, "field")
	f := jobFields[name]
	operators := []Operator{Equal, NotEqual, Exists, In, NotIn}
	switch f.is {
	case numbers:
		operators = append(operators, Greater, GreaterOrEqual, Less, LessOrEqual)
	case texts:
		operators = append(operators, Like)
	case flags:
		operators = operators[:2]
	}
	operator := rapid.SampledFrom(operators).Draw(t, "operator")
	value := func() any {
		switch {
		case f.is == flags || operator == Exists:
			return rapid.Bool().Draw(t, "value")
		case f.is == numbers:
			return rapid.Int64Range(0, 5).Draw(t, "value")
		case operator == Like:
			return rapid.StringMatching(`[aB%_!*?\\]{0,6}|<def*|c?eated`).Draw(t, "pattern")
		}
		return rapid.SampledFrom([]string{"", "a", "A", "ab", "%", "a_!", "CREATED", "FAILED", "<default>"}).Draw(t, "value")
	}
	term := Term{Field: name, Operator: operator, Values: []any{value()}}
	if operator == In || operator == NotIn {
		term.Values = nil
		for range rapid.IntRange(0, 3).Draw(t, "values") {
			term.Values = append(term.Values, value())
		}
	}
	return term
}

// What the database finds is what a look at each item finds, whatever the terms are.
func TestTermsInTheDatabaseAndInMemory(t *testing.T) {
	store, err := Open(context.Background(), newFile(t))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	c := NewChanges(1, 0)
	c.Progress = Progress{Position: 1, Timestamp: 1}
	names := []string{"", "a", "ab", "AB", "%", "a_!", `a\b`, "aBab"}
	for i := range int64(64) {
		c.Jobs[i+1] = &Job{InstanceKey: 1, Type: names[i%8], Error: names[i/8], Retries: int32(i % 3), Deadline: i % 5}
	}
	if err := store.Apply(context.Background(), c); err != nil {
		t.Fatal(err)
	}
	whole, err := store.Jobs(context.Background(), JobFilter{}, Page{Limit: 100, Sort: "jobKey", Ascending: true})
	if err != nil || len(whole.Items) != 64 {
		t.Fatal(len(whole.Items), err)
	}
	rapid.Check(t, func(t *rapid.T) {
		terms := Terms{All: rapid.SliceOfN(rapid.Custom(drawTerm), 0, 3).Draw(t, "all"), Any: rapid.SliceOfN(rapid.SliceOfN(rapid.Custom(drawTerm), 0, 2), 0, 2).Draw(t, "any")}
		found, err := NewFinder(store).Jobs(context.Background(), terms, Page{Limit: 100, Sort: "jobKey", Ascending: true, Total: true})
		if err != nil {
			t.Fatal(err)
		}
		var got, want []int64
		for i := range found.Items {
			got = append(got, found.Items[i].Key)
		}
		for i := range whole.Items {
			if terms.hold(func(field string) any { return whole.Items[i].of(field) }) {
				want = append(want, whole.Items[i].Key)
			}
		}
		if !slices.Equal(got, want) || found.Total != int64(len(want)) {
			t.Fatalf("%+v\ndatabase %v\nmemory   %v", terms, got, want)
		}
	})
}

// What goes into a table is never part of a statement, and what makes no sense is refused.
func TestTermsThatAreRefused(t *testing.T) {
	store, err := Open(context.Background(), newFile(t))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	for _, term := range []Term{
		{"1 = 1 OR type", Equal, []any{"a"}},
		{"type", "= 'a' OR", []any{"a"}},
		{"type", Equal, nil},
		{"type", Equal, []any{int64(1)}},
		{"jobKey", Equal, []any{"1"}},
		{"jobKey", Like, []any{int64(1)}},
		{"hasFailedWithRetriesLeft", Equal, []any{"true"}},
		{"type", Exists, []any{"a"}},
		{"hasFailedWithRetriesLeft", In, []any{true, false}},
	} {
		if _, err := NewFinder(store).Jobs(context.Background(), Terms{All: []Term{term}}, Page{}); err == nil || !strings.Contains(err.Error(), ErrFilter.Error()) {
			t.Errorf("%+v: %v", term, err)
		}
	}
	if _, err := NewFinder(store).Instances(t.Context(), Terms{}, Page{Sort: "errorMessage"}); err == nil {
		t.Error("sorted by a field with several values")
	}
}
