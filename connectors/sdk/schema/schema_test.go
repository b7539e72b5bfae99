package schema_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/payhub/payhub/connectors/sdk/schema"
)

type party struct {
	Type string `json:"partyIdType" required:"true" enum:"MSISDN,IBAN"`
	ID   string `json:"partyIdentifier" required:"true" pattern:"^[0-9A-Z]+$" max:"34" doc:"digits and letters"`
}

type embedded struct {
	Reference string `json:"reference" format:"uuid"`
}

type tree struct {
	Name     string          `json:"name" required:"true"`
	Children []tree          `json:"children"`
	By       map[string]tree `json:"by"`
}

type everything struct {
	embedded
	Payee   party             `json:"payee" required:"true" label:"Payee"`
	Count   int               `json:"count" min:"1" max:"3"`
	Share   json.Number       `json:"share" min:"0.5"`
	Tags    []string          `json:"tags" max:"2" enum:"a,b"`
	Day     string            `json:"day" format:"date"`
	At      time.Time         `json:"at"`
	Labels  map[string]string `json:"labels"`
	On      bool              `json:"on" default:"true"`
	Token   string            `json:"token" secret:"true"`
	Raw     json.RawMessage   `json:"raw"`
	Tree    *tree             `json:"tree"`
	Skipped string            `json:"-"`
	hidden  string
}

func TestSchemaOfAStruct(t *testing.T) {
	got, err := json.MarshalIndent(schema.For[everything](), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("testdata/everything.json")
	if err != nil || string(got) != strings.TrimSpace(string(want)) {
		t.Errorf("%v; testdata/everything.json differs from\n%s", err, got)
	}
	_ = everything{}.hidden
}

func TestCheckNamesEveryPlaceAndNoValue(t *testing.T) {
	const good = `"payee":{"partyIdType":"IBAN","partyIdentifier":"DE1"}`
	for _, c := range []struct{ text, want string }{
		{`{` + good + `}`, ""},
		{`{` + good + `,"count":null,"tags":null,"tree":null,"unknown":[1]}`, ""},
		{`{` + good + `,"tree":{"name":"a","children":[{"name":"b","children":null}],"by":{"x/y":{"name":"c"}}}}`, ""},
		{`{`, "the value is not JSON"},
		{`[]`, "the value must be an object, and is a list"},
		{`{}`, "/payee: is required"},
		{`{"payee":{"partyIdType":null,"partyIdentifier":"x y"}}`, "/payee/partyIdType: is required; /payee/partyIdentifier: must match ^[0-9A-Z]+$"},
		{`{"payee":{"partyIdType":"EMAIL","partyIdentifier":"` + strings.Repeat("1", 35) + `"}}`, "/payee/partyIdType: must be one of MSISDN, IBAN; /payee/partyIdentifier: must have at most 34 characters"},
		{`{` + good + `,"count":0}`, "/count: must be at least 1"},
		{`{` + good + `,"count":1e400}`, "/count: must be a whole number"},
		{`{` + good + `,"count":2.0}`, "/count: must be a whole number"},
		{`{` + good + `,"count":1e999999999,"share":1e-999999999}`, "/count: must be a whole number; /share: must be at least 0.5"},
		{`{` + good + `,"share":0.49999999999999999999999}`, "/share: must be at least 0.5"},
		{`{` + good + `,"count":"2","share":0.4}`, "/count: must be a whole number, and is a string; /share: must be at least 0.5"},
		{`{` + good + `,"tags":["a","c","b"]}`, "/tags: must have at most 2 items; /tags/1: must be one of a, b"},
		{`{` + good + `,"day":"2030-02-30","at":"yesterday","reference":"1"}`, "/reference: must be a uuid; /day: must be a date; /at: must be a date-time"},
		{`{` + good + `,"labels":{"a/b~c":1,"on":"x"},"on":1}`, "/labels/a~1b~0c: must be a string, and is a number; /on: must be true or false, and is a number"},
		{`{` + good + `,"tree":{"children":[{"name":1},3]}}`, "/tree/name: is required; /tree/children/0/name: must be a string, and is a number; /tree/children/1: must be an object, and is a number"},
	} {
		if got := schema.For[everything]().Check([]byte(c.text)).Error(); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}

func TestAnEnumMayIgnoreCase(t *testing.T) {
	s := schema.For[struct {
		Method string `json:"method" enum:"GET,POST" ignoreCase:"true"`
	}]()
	for method, want := range map[string]string{`"post"`: "", `"Get"`: "", `null`: "", `"posts"`: "/method: must be one of GET, POST"} {
		if got := s.Check([]byte(`{"method":` + method + `}`)).Error(); got != want {
			t.Errorf("%s: got %q, want %q", method, got, want)
		}
	}
}

func BenchmarkCheck(b *testing.B) {
	v, err := schema.For[everything]().Compile()
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		v.Check([]byte(`{"payee":{"partyIdType":"IBAN","partyIdentifier":"DE1"},"count":2,"day":"2030-01-30","labels":{"a":"b"}}`))
	}
}

// Whatever encoding/json writes of a value without constraints fits its schema, and what it refuses to read does not.
func TestCheckAgreesWithEncodingJSON(t *testing.T) {
	type plain struct {
		S string         `json:"s"`
		I int            `json:"i"`
		B *bool          `json:"b"`
		L []string       `json:"l"`
		M map[string]int `json:"m"`
	}
	s := schema.For[plain]()
	value := rapid.SampledFrom([]string{`1`, `"x"`, `true`, `null`, `[]`, `["x"]`, `[1]`, `{}`, `{"k":1}`, `{"k":"v"}`})
	rapid.Check(t, func(t *rapid.T) {
		members := make([]string, 0, 5)
		for _, name := range []string{"s", "i", "b", "l", "m"} {
			if rapid.Bool().Draw(t, "has "+name) {
				members = append(members, `"`+name+`":`+value.Draw(t, name))
			}
		}
		text := []byte("{" + strings.Join(members, ",") + "}")
		var into plain
		problems := s.Check(text)
		if err := json.Unmarshal(text, &into); (err != nil) != (len(problems) > 0) {
			t.Fatalf("%s: encoding/json says %v, the schema %v", text, err, problems)
		}
	})
}

// What is constrained is read twice: once to check it.
func TestOnlyWhatGoTypesTakeIsConstrained(t *testing.T) {
	type innate struct {
		At    time.Time `json:"at"`
		Count uint      `json:"count"`
	}
	if schema.For[innate]().Constrained() {
		t.Error("encoding/json refuses what is no time and a negative count itself")
	}
	for what, s := range map[string]*schema.Schema{
		"a text that is a time": schema.For[struct {
			At string `json:"at" format:"date-time"`
		}](),
		"a count with an end": schema.For[struct {
			Count uint `json:"count" max:"3"`
		}](),
		"times that are needed": schema.For[struct {
			At time.Time `json:"at" required:"true"`
		}](),
		"counts with an end": schema.For[struct {
			Counts []uint `json:"counts" enum:"1,2"`
		}](),
	} {
		if !s.Constrained() {
			t.Errorf("%s: nothing checks it", what)
		}
	}
}

func FuzzCheckNeverPanics(f *testing.F) {
	f.Add([]byte(`{"payee":{"partyIdType":"IBAN"},"tree":{"children":[{}]}}`))
	s := schema.For[everything]()
	f.Fuzz(func(t *testing.T, text []byte) { s.Check(text) })
}

func TestTagsThatCannotBeMeantPanic(t *testing.T) {
	defer func() {
		if r := recover(); r == nil || !strings.Contains(r.(string), "field A") {
			t.Errorf("%v", r)
		}
	}()
	schema.For[struct {
		A string `pattern:"("`
	}]()
}

func TestBreaking(t *testing.T) {
	type before struct {
		A string `json:"a" enum:"x,y"`
		B int    `json:"b"`
		C string `json:"c"`
	}
	type after struct {
		A string `json:"a" enum:"x,z"`
		B string `json:"b"`
		D string `json:"d" required:"true"`
	}
	for _, c := range []struct {
		got  []string
		want string
	}{
		{schema.BreaksCallers(schema.For[before](), schema.For[before]()), ""},
		{schema.BreaksCallers(schema.For[before](), schema.For[after]()), "/a: no longer accepts y|/b: was integer and is string|/d: is required now"},
		{schema.BreaksReaders(schema.For[before](), schema.For[after]()), "/a: may be z now|/b: was integer and is string|/c: is gone"},
	} {
		if got := strings.Join(c.got, "|"); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

// What is written can be read again: the same text, the same judgement of values.
func TestParseReadsWhatIsWritten(t *testing.T) {
	text, err := json.Marshal(schema.For[everything]())
	if err != nil {
		t.Fatal(err)
	}
	read, err := schema.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	again, err := json.Marshal(read)
	if err != nil || string(again) != string(text) {
		t.Errorf("%v; read and written again:\n%s\nwas\n%s", err, again, text)
	}
	bad := []byte(`{"payee":{"partyIdType":"EMAIL"},"count":9,"tree":{"children":[{"name":1}]}}`)
	if got, want := read.Check(bad).Error(), schema.For[everything]().Check(bad).Error(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, wrong := range []string{``, `[]`, `{"oneOf":[]}`, `{"type":["string","number"]}`, `{"$ref":"#/$defs/x"}`, `{"properties":[]}`, `{"pattern":"("}`, `{"$defs":{"x":{"$ref":"#/$defs/x"}}}`} {
		if s, err := schema.Parse([]byte(wrong)); err == nil {
			t.Errorf("%s was taken for %+v", wrong, s)
		}
	}
}

func FuzzParse(f *testing.F) {
	text, err := json.Marshal(schema.For[everything]())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text)
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := schema.Parse(text)
		if err != nil {
			return
		}
		s.Check([]byte(`{"a":[{}],"payee":{}}`))
		schema.BreaksCallers(s, s)
		if _, err := json.Marshal(s); err != nil {
			t.Errorf("%s cannot be written again: %v", text, err)
		}
	})
}
