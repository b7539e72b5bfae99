package fastjson_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
	"github.com/payhub/payhub/internal/testkit"
)

type inner struct {
	Name string `json:"name,omitempty"`
}

// shadowing has a name twice, of which encoding/json takes the outer one.
type shadowing struct {
	inner
	Name int64 `json:"name"`
}

// rare has the fields that need the rarer rules of encoding/json.
type rare struct {
	inner
	Shadowing shadowing
	Quoted    struct {
		Key int64 `json:"key,string"`
	}
	Pointed struct{ *payment.Place }
	Skipped string         `json:"-"`
	Time    time.Time      `json:"time,omitzero"`
	Never   inner          `json:"never,omitempty"`
	Empty   []string       `json:"empty,omitzero"`
	Next    *rare          `json:"$next,omitempty"`
	Number  json.Number    `json:"number,omitempty"`
	Ratio   float64        `json:"ratio,omitempty"`
	Counts  map[string]int `json:"counts,omitempty"`
	Bytes   []byte
}

var texts = []string{"", "USD", "12", "a<b>&c", "Zoë\u2028", "\"\\\n\x7f", "\xff", "word"[:0]}

// fill sets about half of a value's fields.
func fill(random *rand.Rand, v reflect.Value, depth int) {
	if depth > 8 || depth > 0 && random.IntN(3) == 0 {
		return
	}
	if v.Kind() == reflect.Struct {
		for i := range v.NumField() {
			fill(random, v.Field(i), depth+1)
		}
	}
	switch {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(random.Int64N(5) - 1)
	case v.CanFloat():
		v.SetFloat([]float64{0.5, math.Copysign(0, -1), math.NaN()}[random.IntN(3)])
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString(texts[random.IntN(len(texts))])
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(random, v.Elem(), depth+1)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), random.IntN(3), 2))
		for i := range v.Len() {
			fill(random, v.Index(i), depth+1)
		}
	}
}

func encodesAsStandard[T any](t *testing.T) {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(testkit.Seed(t)), 0))
	encoded := 0
	for range 300 {
		v := new(T)
		fill(random, reflect.ValueOf(v).Elem(), 0)
		want, wantErr := json.Marshal(v)
		got, err := fastjson.Encode(v)
		if !bytes.Equal(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Fatalf("got\n%s and %v, want\n%s and %v", got, err, want, wantErr)
		}
		if err == nil {
			encoded++
		}
	}
	if encoded < 30 {
		t.Errorf("only %d values of %T had a JSON form", encoded, *new(T))
	}
}

func TestEncodeAgreesWithEncodingJSON(t *testing.T) {
	encodesAsStandard[payment.Payment](t)
	encodesAsStandard[rare](t)
}

func BenchmarkEncode(b *testing.B) {
	p := payment.Fold([]payment.Entry{{Sequence: 1, Kind: record.JournalClient, Name: payment.EntryTerms, Variables: []byte(encodedTerms)}})
	for name, encode := range map[string]func() ([]byte, error){
		"Encode":        func() ([]byte, error) { return fastjson.Encode(p) },
		"encoding-json": func() ([]byte, error) { return json.Marshal(p) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := encode(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func FuzzMembersAndElementsAgreeWithEncodingJSON(f *testing.F) {
	for _, text := range []string{
		encodedTerms, encodedReport, ``, `{}`, `[]`, `null`, `"{"`, ` { "a" : [ 1 , {"b":"]}"} ] , "c\"" : "\\" , "" : null } `,
		`[1,"a,\\\"",[[]],{},-1e3 ]`, `{"a":1,"a":2}`, `{"a`, `{"a":"\`, `{"`, `[,`, `{:}`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		members, wantMembers := map[string]json.RawMessage{}, map[string]json.RawMessage{}
		for name, value := range fastjson.Members([]byte(text)) {
			unescaped, _ := fastjson.Decode[string]([]byte(`"` + string(name) + `"`))
			members[unescaped] = value
		}
		var elements, wantElements []json.RawMessage
		for value := range fastjson.Elements([]byte(text)) {
			elements = append(elements, value)
		}
		if !json.Valid([]byte(text)) {
			return // It must only not panic.
		}
		_ = json.Unmarshal([]byte(text), &wantMembers) // Another kind of value has none.
		_ = json.Unmarshal([]byte(text), &wantElements)
		if fmt.Sprintf("%q %q", members, elements) != fmt.Sprintf("%q %q", wantMembers, wantElements) {
			t.Errorf("%s: got %q and %q", text, members, elements)
		}
	})
}
