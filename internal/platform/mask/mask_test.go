package mask

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func masker(t testing.TB, o Options) *Masker {
	t.Helper()
	o.Key = []byte("k")
	m, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// shown is a text with every pseudonym written as <>.
func shown(text []byte) string {
	parts := strings.Split(string(text), pseudonymPrefix)
	for i := 1; i < len(parts); i++ {
		parts[i] = parts[i][16:]
	}
	return strings.Join(parts, "<>")
}

func TestWhatIsHiddenInRecords(t *testing.T) {
	m := masker(t, Options{})
	for _, c := range [][2]string{
		// fields, wherever they are
		{`{"partyIdentifier":"a","party_identifier":"","payer-msisdn":27710101999,"x":true}`, `{"partyIdentifier":"<>","party_identifier":"","payer-msisdn":"<>","x":true}`},
		{`{"complexName":{"a":["Ann",null,{"b":"Lee"}]},"transactionId":"27710101999"}`, `{"complexName":{"a":["<>",null,{"b":"<>"}]},"transactionId":"27710101999"}`},
		{
			`{"pairs":[{"key":"firstName","value":"Ann"},{"key":"colour","value":"red"}]}`,
			`{"pairs":[{"key":"firstName","value":"<>"},{"key":"colour","value":"red"}]}`,
		},
		{`{"inputName":"PIN","inputValue":"1234"}`, `{"inputName":"PIN","inputValue":"<>"}`},
		// variables: JSON in a string
		{`{"value":{"name":"msisdn","scopeKey":7,"value":"27710101999"}}`, `{"value":{"name":"msisdn","scopeKey":7,"value":"\"<>\""}}`},
		{`{"value":{"name":"to","scopeKey":7,"value":"\"27710101999\""}}`, `{"value":{"name":"to","scopeKey":7,"value":"\"<>\""}}`},
		{`{"value":{"name":"n","scopeKey":7,"value":"27710101999"}}`, `{"value":{"name":"n","scopeKey":7,"value":"\"<>\""}}`},
		{`{"value":{"name":"payer","scopeKey":7,"value":"{\"partyIdentifier\":\"2771\",\"amount\":\"10.50\"}"}}`, `{"value":{"name":"payer","scopeKey":7,"value":"{\"partyIdentifier\":\"<>\",\"amount\":\"10.50\"}"}}`},
		{`{"request":"{\"a\":\"{\\\"pin\\\":\\\"1234\\\"}\"}"}`, `{"request":"{\"a\":\"{\\\"pin\\\":\\\"<>\\\"}\"}"}`},
		// patterns
		{`{"m":"no +27 71 010 1999, nor 27710101999."}`, `{"m":"no <>, nor <>."}`},
		{`{"m":"card 4111 1111 1111 1111 or 4111111111111112"}`, `{"m":"card <> or 4111111111111112"}`},
		{`{"m":"GB82 WEST 1234 5698 7654 32, GB82WEST12345698765432 not GB83WEST12345698765432"}`, `{"m":"<>, <> not GB83WEST12345698765432"}`},
		{`{"m":"write to ann.lee@example.org now"}`, `{"m":"write to <> now"}`},
		{`{"m":"Authorization: Bearer abc.def-123 x"}`, `{"m":"Authorization: <> x"}`},
		{`{"m":"eyJhbGciOi.eyJzdWIi.c2ln!"}`, `{"m":"<>!"}`},
		// what only looks so
		{`{"id":"6f2d1c30-1234-4567-8901-123456789012","t":"1766082211000","k":"2251799813685249","amount":"1000000000","v":"12345678.90"}`, `{"id":"6f2d1c30-1234-4567-8901-123456789012","t":"1766082211000","k":"2251799813685249","amount":"1000000000","v":"12345678.90"}`},
		{`{"v":"1234567890.50","resource":"MTIzNDU2Nzg5MDEy 27710101999","e":"a@ b"}`, `{"v":"1234567890.50","resource":"MTIzNDU2Nzg5MDEy 27710101999","e":"a@ b"}`},
	} {
		if got := m.JSON([]byte(c[0])); shown(got) != c[1] {
			t.Errorf("%s\nbecame %s\nwant   %s", c[0], shown(got), c[1])
		}
	}
}

func TestPseudonymsJoinAndDependOnTheKey(t *testing.T) {
	m := masker(t, Options{})
	get := func(m *Masker, text string) (v map[string]string) {
		if err := json.Unmarshal(m.JSON([]byte(text)), &v); err != nil {
			t.Fatal(err)
		}
		return v
	}
	v := get(m, `{"msisdn":"+27 71 010 1999","m":"27710101999","email":"Ann@Example.org","other":"ann@example.org"}`)
	if v["msisdn"] != v["m"] || v["email"] != v["other"] || v["msisdn"] == v["email"] {
		t.Errorf("%v", v)
	}
	other, err := New(Options{Key: []byte("other")})
	if err != nil || get(other, `{"m":"27710101999"}`)["m"] == v["m"] {
		t.Errorf("another key gives the same pseudonym, %v", err)
	}
	if again := m.JSON(m.JSON([]byte(`{"msisdn":"1"}`))); !strings.Contains(string(m.JSON([]byte(`{"msisdn":"1"}`))), string(again)) {
		t.Errorf("masked twice it is %s", again)
	}
}

func TestSettingsOfMasks(t *testing.T) {
	m := masker(t, Options{Fields: []string{"colour"}, Patterns: []string{}})
	got := shown(m.JSON([]byte(`{"Colour":"red","msisdn":"1","m":"27710101999"}`)))
	if got != `{"Colour":"<>","msisdn":"<>","m":"27710101999"}` {
		t.Error(got)
	}
	if _, err := New(Options{Patterns: []string{"phone"}}); err == nil || !strings.Contains(err.Error(), "there are pan, iban") {
		t.Error(err)
	}
}

// canary is put into texts in many ways and never comes out.
const canary = "27713803912"

// drawn makes any JSON value, with canaries in it, and the same with each text that must go replaced.
func drawn(t *rapid.T, depth int) any {
	kind := rapid.IntRange(0, 7).Draw(t, "kind")
	if depth == 0 {
		kind %= 5
	}
	switch kind {
	case 0:
		return "é\"\\ <" + canary + "> \n"
	case 1:
		return rapid.String().Draw(t, "text")
	case 2:
		return rapid.Float64().Draw(t, "number")
	case 3:
		return nil
	case 4:
		return canary
	case 5:
		inner, _ := json.Marshal(drawn(t, depth-1))
		return string(inner)
	case 6:
		return []any{drawn(t, depth-1), drawn(t, depth-1)}
	}
	object := map[string]any{}
	for range rapid.IntRange(0, 4).Draw(t, "members") {
		object[rapid.SampledFrom([]string{"a", "msisdn", "name", "value", "scopeKey", "é\n", "pin"}).Draw(t, "name")] = drawn(t, depth-1)
	}
	if _, variable := object["scopeKey"]; variable && object["value"] == canary { // as JSON it is a number, which only its name could hide
		object["value"] = `"` + canary + `"`
	}
	return object
}

// Whatever the record, the result is JSON of the same shape, and no canary is in it.
func TestNoCanaryComesOut(t *testing.T) {
	m := masker(t, Options{})
	rapid.Check(t, func(t *rapid.T) {
		value := drawn(t, 4)
		text, err := json.Marshal(value)
		if err != nil {
			t.Skip()
		}
		before := string(text)
		out := m.JSON(text)
		var got, had any
		if err := json.Unmarshal(out, &got); err != nil {
			t.Fatalf("%s\nbecame %s: %v", text, out, err)
		}
		_ = json.Unmarshal(text, &had)
		if strings.Contains(string(out), canary) || string(text) != before {
			t.Fatalf("%s\nbecame %s", text, out)
		}
		if diff := cmp.Diff(shape(had), shape(got)); diff != "" {
			t.Fatalf("%s\nbecame %s\n%s", text, out, diff)
		}
	})
}

// shape is a value without its texts and numbers.
func shape(v any) any {
	switch v := v.(type) {
	case map[string]any:
		object := map[string]any{}
		for name, member := range v {
			if name == "é\n" || strings.HasPrefix(name, pseudonymPrefix) { // In a variable, such a key is masked.
				name = "no word"
			}
			object[name] = shape(member)
		}
		return object
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = shape(v[i])
		}
		return list
	case nil, bool:
		return v
	}
	return "scalar"
}

func FuzzJSON(f *testing.F) {
	f.Add(`{"value":{"name":"msisdn","scopeKey":7,"value":"{\"a\":[1,\"27710101999\"]}"}}`)
	f.Add(`"bearer`)
	f.Add(`{"a":"+`)
	m := masker(f, Options{})
	f.Fuzz(func(t *testing.T, text string) {
		out := m.JSON([]byte(text))
		if json.Valid([]byte(text)) && !json.Valid(out) {
			t.Errorf("%q became %q", text, out)
		}
	})
}
