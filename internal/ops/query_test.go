package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"pgregory.net/rapid"
)

// hideB masks every text that has a b in it.
type hideB struct{}

func (hideB) Field(_, value string) string {
	if strings.Contains(value, "b") {
		return "hidden"
	}
	return value
}

func (h hideB) Variable(name, value string) string { return h.Field(name, value) }

// newFile is opstest.NewFile, which this package cannot import.
var newFile = testkit.Template("operations.db", func(file string) error {
	store, err := Open(context.Background(), file)
	if err != nil {
		return err
	}
	return store.Close()
})

func storeWith(t *testing.T, address string, fill func(*Changes)) *Store {
	t.Helper()
	store, err := Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	c := NewChanges(1, 0)
	c.Progress = Progress{Position: 1, Timestamp: 1}
	fill(c)
	if err := store.Apply(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return store
}

func TestSearches(t *testing.T) {
	checkSearches(t, func() string { return newFile(t) })
}

func checkSearches(t *testing.T, address func() string) {
	t.Run("pages", func(t *testing.T) { checkPages(t, address()) })
	t.Run("cursors", func(t *testing.T) { checkCursors(t, address()) })
	t.Run("spellings", func(t *testing.T) { checkSpellings(t, address()) })
	t.Run("filters", func(t *testing.T) { checkFilters(t, address()) })
}

// checkPages reads every page of a random sort order in both directions, and compares with sorting the masked items in memory.
func checkPages(t *testing.T, address string) {
	names := []string{"", "a", "ab", "c", "b"}
	var jobs []Job
	finder := NewFinder(storeWith(t, address, func(c *Changes) {
		for i := range int64(30) {
			job := Job{Key: i + 1, InstanceKey: 1, Type: names[i%5], Error: names[i/6], Retries: int32(i % 3), Deadline: i % 4}
			jobs, c.Jobs[job.Key] = append(jobs, job), &job
		}
	}))
	order := rapid.Custom(func(t *rapid.T) Order {
		fields := []string{"type", "errorMessage", "retries", "deadline", "state", "hasFailedWithRetriesLeft"}
		return Order{rapid.SampledFrom(fields).Draw(t, "field"), rapid.Bool().Draw(t, "descending")}
	})
	keysOf := func(jobs []Job) (keys []int64) {
		for _, j := range jobs {
			keys = append(keys, j.Key)
		}
		return keys
	}
	rapid.Check(t, func(r *rapid.T) {
		orders := rapid.SliceOfN(order, 1, 4).Draw(r, "orders")
		terms := Terms{Then: orders[1:]}
		if rapid.Bool().Draw(r, "masked") {
			terms.Mask = hideB{}
		}
		want, _ := sortedPage(jobs, jobFields, orders, Page{}, func(j *Job, field string) any {
			if text, ok := j.of(field).(string); ok && terms.Mask != nil {
				return terms.Mask.Field(field, text)
			}
			return j.of(field)
		}, "jobKey")
		var got, previous []int64
		for p := (Page{Limit: 7, Sort: orders[0].Field, Ascending: !orders[0].Descending}); ; {
			page, err := finder.Jobs(t.Context(), terms, p)
			if err != nil {
				r.Fatal(err)
			}
			if p.After, p.Before = "", page.First; previous != nil {
				if back, err := finder.Jobs(t.Context(), terms, p); err != nil || !slices.Equal(keysOf(back.Items), previous) {
					r.Fatalf("the page before is %v, want %v (%v)", keysOf(back.Items), previous, err)
				}
			}
			previous = keysOf(page.Items)
			got, p.After, p.Before = append(got, previous...), page.Next, ""
			if page.Next == "" {
				break
			}
		}
		if !slices.Equal(got, keysOf(want.Items)) {
			r.Fatalf("got %v, want %v", got, keysOf(want.Items))
		}
	})
}

// threeInstances has instance 100, which has ended, instance 200 at a task with an incident, and instance 300, which 200 has called.
func threeInstances(c *Changes) {
	c.Definitions = []Definition{{Key: 1, ProcessID: "p", Name: "Pay", VersionTag: "v1", XML: `<definitions><process id="p">
		<startEvent id="s"><extensionElements><formDefinition formId="f"/></extensionElements></startEvent>
		<userTask id="t" name="Check"/></process></definitions>`}, {Key: 2, ProcessID: "q"}}
	for key, i := range map[int64]*Instance{
		100: {ProcessID: "p", DefinitionKey: 1, Tags: []string{"red", "blue"}, BusinessID: "ab"},
		200: {ProcessID: "p", DefinitionKey: 1, Tags: []string{"red"}, BusinessID: "ac"},
		300: {ProcessID: "q", DefinitionKey: 2, ParentKey: 200},
	} {
		change := &InstanceChange{New: i}
		c.Instances[key] = change
		change.Add(key, Event{Kind: Set, Key: key + 1, ScopeKey: key, Name: "order", Value: jsonText("old")})
		change.Add(key, Event{Kind: Set, Key: key + 1, ScopeKey: key, Name: "order", Value: jsonText(i.BusinessID)})
		if key == 300 {
			continue
		}
		change.Add(key, Event{Kind: Entered, At: 1, Key: key + 2, ScopeKey: key, ElementID: "t", Type: "USER_TASK"})
		change.Add(key, Event{Kind: Set, Key: key + 3, ScopeKey: key + 2, Name: "local", Value: fmt.Append(nil, key)})
		c.Tasks.Attributes[key+4] = &UserTask{
			Key: key + 4, InstanceKey: key, ElementKey: key + 2, DefinitionKey: 1, ElementID: "t", CandidateUsers: []string{i.BusinessID},
		}
	}
	c.Instances[100].State = Completed
	c.Instances[100].Add(100, Event{Kind: Left, At: 2, Key: 102})
	c.Elements[202] = &Element{Step: Step{ElementID: "t", ScopeKey: 200}, InstanceKey: 200, DefinitionKey: 1}
	c.Incidents[205] = &Incident{InstanceKey: 200, ElementKey: 202, Error: "no card", CreatedAt: 1}
	c.Incidents[305] = &Incident{InstanceKey: 300, Error: "no bank", CreatedAt: 1}
	c.Models.Correlations = []Correlation{{MessageKey: 9, InstanceKey: 100, Name: "paid", CorrelationKey: "ab"}}
	c.Models.Deletions = []Deletion{{Key: 2, At: 5}}
}

// keys returns the keys of a search's items.
func keys[T any](key func(T) int64) func(List[T], error) ([]int64, error) {
	return func(l List[T], err error) (all []int64, _ error) {
		for _, item := range l.Items {
			all = append(all, key(item))
		}
		slices.Sort(all)
		return all, err
	}
}

func checkFilters(t *testing.T, address string) {
	f, ctx := NewFinder(storeWith(t, address, threeInstances)), t.Context()
	incidentKeys := keys(func(i Incident) int64 { return i.Key })
	searches := map[string]func(Terms) ([]int64, error){
		"instances": func(t Terms) ([]int64, error) {
			return keys(func(i Instance) int64 { return i.Key })(f.Instances(ctx, t, Page{}))
		},
		"elements": func(t Terms) ([]int64, error) {
			return keys(func(e Element) int64 { return e.Key })(f.Elements(ctx, t, Page{}))
		},
		"variables": func(t Terms) ([]int64, error) {
			return keys(func(v Variable) int64 { return v.Key })(f.Variables(ctx, t, Page{}))
		},
		"tasks": func(t Terms) ([]int64, error) {
			return keys(func(u UserTask) int64 { return u.Key })(f.UserTasks(ctx, t, Page{}))
		},
		"definitions": func(t Terms) ([]int64, error) {
			return keys(func(d Definition) int64 { return d.Key })(f.Definitions(ctx, t, Page{}))
		},
		"incidents": func(t Terms) ([]int64, error) { return incidentKeys(f.Incidents(ctx, t, Page{})) },
		"tree":      func(t Terms) ([]int64, error) { return incidentKeys(f.CallTreeIncidents(ctx, 200, t, Page{})) },
		"correlations": func(t Terms) ([]int64, error) {
			return keys(func(c Correlation) int64 { return c.MessageKey })(f.Correlations(ctx, t, Page{}))
		},
	}
	is := func(field string, operator Operator, values ...any) Term { return Term{field, operator, values} }
	for _, c := range []struct {
		search       string
		terms        []Term
		want, masked string // the keys without a mask, and with hideB
	}{
		{"instances", []Term{is("variables.order", Equal, `"ab"`)}, "[100]", "[]"},
		{"instances", []Term{is("variables.order", Equal, `"old"`)}, "[]", "[]"},
		{"instances", []Term{is("variables.order", Like, `"a*`)}, "[100 200]", "[200]"},
		{"instances", []Term{is("variables.order", NotEqual, `"ab"`)}, "[200 300]", "[100 200 300]"},
		{"instances", []Term{is("variables.local", Exists, false)}, "[300]", "[300]"},
		{"instances", []Term{is("variables.local", In, "200", "300"), is("variables.order", Exists, true)}, "[200]", "[200]"},
		{"instances", []Term{is("elementId", Equal, "t")}, "[100 200]", "[100 200]"},
		{"instances", []Term{is("elementId", Like, "?"), is("elementInstanceState", Equal, "COMPLETED")}, "[100]", "[100]"},
		{"instances", []Term{is("elementId", Equal, "t"), is("elementInstanceState", Equal, "ACTIVE")}, "[200]", "[200]"},
		{"instances", []Term{is("elementId", Equal, "t"), is("hasElementInstanceIncident", Equal, false)}, "[100]", "[100]"},
		{"instances", []Term{is("errorMessage", Like, "no *")}, "[200 300]", "[200]"},
		{"instances", []Term{is("errorMessage", NotEqual, "no bank")}, "[100 200]", "[100 200 300]"},
		{"instances", []Term{is("incidentErrorHashCode", Equal, int64(2051561787))}, "[300]", "[]"},
		{"instances", []Term{is("tags", Equal, "red"), is("tags", Equal, "blue")}, "[100]", "[]"},
		{"instances", []Term{is("tags", Equal, "RED")}, "[]", "[]"},
		{"instances", []Term{is("businessId", Greater, "a")}, "[100 200]", "[100 200]"},
		{"instances", []Term{is("businessId", Less, "ac")}, "[100]", "[]"},
		{"instances", []Term{is("processDefinitionName", In, "Pay", "q")}, "[100 200 300]", "[100 200 300]"},
		{"instances", []Term{is("processDefinitionVersionTag", Exists, false)}, "[300]", "[300]"},
		{"elements", []Term{is("elementName", Equal, "Check")}, "[102 202]", "[102 202]"},
		{"elements", []Term{is("elementName", Equal, "Check"), is("state", Equal, "ACTIVE")}, "[202]", "[202]"},
		{"elements", []Term{is("incidentKey", Equal, int64(205))}, "[202]", "[202]"},
		{"elements", []Term{is("elementInstanceScopeKey", Equal, int64(100))}, "[102]", "[102]"},
		{"variables", []Term{is("name", Equal, "order"), is("value", In, `"ab"`, `"ac"`)}, "[101 201]", "[201]"},
		{"variables", []Term{is("value", Equal, "100"), is("isTruncated", Equal, false)}, "[103]", "[103]"},
		{"tasks", []Term{is("name", Equal, "Check"), is("localVariables.local", Equal, "200")}, "[204]", "[204]"},
		{"tasks", []Term{is("processInstanceVariables.local", Equal, "200")}, "[]", "[]"},
		{"tasks", []Term{is("processInstanceVariables.order", Equal, `"ab"`)}, "[104]", "[]"},
		{"tasks", []Term{is("candidateUser", Like, "a*")}, "[104 204]", "[204]"},
		{"definitions", []Term{is("hasStartForm", Equal, true), is("state", Equal, "ACTIVE")}, "[1]", "[1]"},
		{"definitions", []Term{is("hasStartForm", Equal, false)}, "[]", "[]"},
		{"definitions", []Term{is("state", Equal, "DELETED")}, "[2]", "[2]"},
		{"definitions", []Term{is("isDeleted", Equal, false), is("isLatestVersion", Equal, true)}, "[1]", "[1]"},
		{"incidents", []Term{is("errorMessage", Like, "*bank")}, "[305]", "[]"},
		{"tree", []Term{is("state", Equal, "ACTIVE")}, "[205 305]", "[205 305]"},
		{"correlations", []Term{is("correlationKey", Equal, "ab"), is("processDefinitionKey", Equal, int64(1))}, "[9]", "[]"},
	} {
		for i, want := range []string{c.want, c.masked} {
			mask := []Masker{nil, hideB{}}[i]
			for _, terms := range []Terms{{All: c.terms, Mask: mask}, {Any: [][]Term{c.terms}, Mask: mask}} {
				if got, err := searches[c.search](terms); err != nil || fmt.Sprint(got) != want {
					t.Errorf("%s %+v: %v, want %s (%v)", c.search, terms, got, want, err)
				}
			}
		}
	}
}

func TestASearchHoldsABoundedAmountInMemory(t *testing.T) {
	value := jsonText(strings.Repeat("x", 1<<20))
	f := NewFinder(storeWith(t, newFile(t), func(c *Changes) {
		for key := int64(10); key < 10*(mostHeldBytes>>20+3); key += 10 {
			c.Instances[key] = &InstanceChange{New: &Instance{ProcessID: "p"}}
			c.Instances[key].Add(key, Event{Kind: Set, Key: key + 1, ScopeKey: key, Name: "large", Value: value})
		}
	}))
	if _, err := f.Variables(t.Context(), Terms{}, Page{}); !errors.Is(err, ErrTooMuch) {
		t.Errorf("got %v, want ErrTooMuch", err)
	}
}

func TestShorteningKeepsEverySequenceFlow(t *testing.T) {
	store := storeWith(t, newFile(t), func(c *Changes) {
		change, id := &InstanceChange{New: &Instance{ProcessID: "p"}}, strings.Repeat("again", 200)
		c.Instances[1] = change
		change.Add(1, Event{Kind: Taken, ElementID: "in"})
		for range 2 * mostHistory / len(id) {
			change.Add(1, Event{Kind: Taken, ElementID: id})
		}
		change.Add(1, Event{Kind: Taken, ElementID: "out"})
	})
	flows, err := NewFinder(store).SequenceFlows(t.Context(), 1)
	if err != nil || len(flows) != 3 || flows[0] != "in" || flows[2] != "out" {
		t.Errorf("%.20q, %v", flows, err)
	}
	var size int
	err = store.one(t.Context(), "SELECT length("+wholeHistory+") FROM histories", nil, func(r row) error { return r.Scan(&size) })
	if err != nil || size > mostHistory {
		t.Errorf("the history has %d bytes, %v", size, err)
	}
}
