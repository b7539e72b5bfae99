package feel

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

type variables map[string]Value

func (v variables) Lookup(name string) (Value, bool) {
	value, ok := v[name]
	return value, ok
}

func evaluated(t *testing.T, env *Env, source string, scope variables) Value {
	t.Helper()
	p, err := Parse(source, Camunda)
	if err != nil {
		t.Fatal(err)
	}
	v, err := p.Eval(env, scope)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestANullNamesItsFunctionAndFieldButNoValue(t *testing.T) {
	for source, want := range map[string]string{
		`duration(text)`:         "function 'duration': it has no result for 'text', which is a string",
		`date(order.day)`:        "function 'date': it has no result for 'order.day', which is a string",
		`time(text)`:             "function 'time'",
		`date and time(text+"")`: "function 'date and time': it has no result for its first argument",
		`get value(order, "x")`:  "function 'get value': it has no result for 'order', which is a context",
		`[text][2]`:              "The list has no item at the position",
	} {
		var observed []string
		env := &Env{Observe: func(_ string, w Warning) { observed = append(observed, w.MessageWithValues()) }}
		v := evaluated(t, env, source, variables{"text": String("5 days"), "order": NewContext(Entry{Key: "day", Value: String("5 days")})})
		if message := env.AppendWarnings(""); !v.IsNull() || !strings.Contains(message, want) || strings.Contains(message, "5 days") {
			t.Errorf("%s is %s: %s, want %s", source, v, message, want)
		}
		if len(observed) != 1 || source == `duration(text)` && !strings.HasSuffix(observed[0], `'"5 days"'`) {
			t.Errorf("%s: observed %q", source, observed)
		}
	}
}

func TestStoredTemporalValuesReadBackEqual(t *testing.T) {
	zones := []*time.Location{time.UTC, time.FixedZone("Local", 3*3600)}
	for _, name := range []string{"Africa/Nairobi", "Europe/Berlin", "America/St_Johns", "Australia/Lord_Howe", "Etc/GMT+5"} {
		rules, _ := loadZone(name)
		zones = append(zones, rules)
	}
	// Berlin's clocks show 02:30 at both of the first two instants. In 1890 offsets had seconds.
	for _, instant := range []string{"2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z", "2027-01-04T10:00:00.123Z", "1890-01-01T00:00:00Z"} {
		at, _ := time.Parse(time.RFC3339, instant)
		for _, zone := range zones {
			env := &Env{Now: at.UnixMilli(), Zone: zone}
			for _, c := range [][2]string{
				{`now()`, "date and time"},
				{`today()`, "date"},
				{`time(now())`, "time"},
				{`date and time(today())`, "date and time"},
				{`now() - @"2027-01-04T10:00:00.5Z"`, "duration"},
				{`years and months duration(today(), @"2026-01-01")`, "duration"},
			} {
				v := evaluated(t, env, c[0], nil)
				scope := variables{"value": v, "stored": FromValidJSON(v.AppendJSON(nil))}
				same := evaluated(t, env, fmt.Sprintf(`%[1]s(stored) = value and string(%[1]s(stored)) = string(value)`, c[1]), scope)
				if equal, _ := same.AsBool(); !equal {
					t.Errorf("%s at %s in %s is stored as %s, and reads back otherwise", c[0], instant, zone, scope["stored"])
				}
			}
		}
	}
	released := `date and time("2027-01-04T13:00:00+03:00[Local]") = @"2027-01-04T13:00:00+03:00"`
	if equal, _ := evaluated(t, &Env{}, released, nil).AsBool(); !equal {
		t.Errorf("%s is not true", released)
	}
}

func TestReadsAreThePathsIntoTheScope(t *testing.T) {
	p, err := Parse(`a.b = "x" and (some c in d satisfies c.e) and f[g = h.i and item.j]`, Camunda)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range p.Reads() {
		got = append(got, strings.Join(r.Path, ".")+"="+r.ComparedWith.String())
	}
	if want := []string{`a.b="x"`, "a.b=null", "a=null", "d=null", "f=null", "h.i=null"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
