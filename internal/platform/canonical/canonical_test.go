package canonical

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestJSON(t *testing.T) {
	for _, c := range []struct{ name, in, want string }{
		{"members are sorted at every depth", `{"b":[{"d":1,"c":2}],"a":{"z":null,"y":true}}`, `{"a":{"y":true,"z":null},"b":[{"c":2,"d":1}]}`},
		{"white space goes", " { \"a\" : [ 1 , 2 ] }\n", `{"a":[1,2]}`},
		{"nothing is escaped for HTML", `{"a":"<b> & \u003c"}`, `{"a":"<b> & <"}`},
		{"line separators stay raw", `{"a":"\u2028\u2029"}`, "{\"a\":\"\u2028\u2029\"}"},
		{"control characters", `"\u0000\u001f\b\t\n\f\r\"\\\/"`, `"\u0000\u001f\b\t\n\f\r\"\\/"`},
		{"DEL stays raw", "\"\u007f\"", "\"\u007f\""},
		{"numbers keep their text", `[1.10,100000000000000000001,1e3,-0]`, `[1.10,100000000000000000001,1e3,-0]`},
		{"members are ordered by UTF-16 units", "{\"\uFB33\":1,\"\U0001F600\":2,\"\u20ac\":3}", "{\"\u20ac\":3,\"\U0001F600\":2,\"\uFB33\":1}"},
		{"the empty name comes first", `{"a":1,"":2}`, `{"":2,"a":1}`},
		{"of two members with one name the last counts", `{"a":1,"a":2}`, `{"a":2}`},
		{"a duplicate may be nested and escaped", `[{"b":"<\u2028","a":9,"\u0061":1.0}]`, "[{\"a\":1.0,\"b\":\"<\u2028\"}]"},
		{"invalid UTF-8 is replaced", "\"\xff\xed\xa0\x80\\ud800\"", `"` + strings.Repeat("\ufffd", 5) + `"`},
		{"names that differ in invalid bytes are duplicates", "{\"\xff\":2,\"\xfe\":1}", "{\"\ufffd\":1}"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := JSON([]byte(c.in))
			if err != nil || string(got) != c.want {
				t.Fatalf("JSON(%s) = %s, %v; want %s", c.in, got, err, c.want)
			}
		})
	}
	for _, bad := range []string{"", "{", "{} {}", "{}x", `{"a":1,"a":2}x`, `{"a":01}`, "nul"} {
		if got, err := JSON([]byte(bad)); err == nil {
			t.Errorf("JSON(%q) = %s, want an error", bad, got)
		}
	}
	if _, err := JSON(make(chan int)); err == nil {
		t.Error("a channel is no JSON")
	}
	got, err := JSON(struct {
		B string `json:"b"`
		A int    `json:"a"`
	}{"<", 1})
	if err != nil || string(got) != `{"a":1,"b":"<"}` {
		t.Errorf("a struct: %s, %v", got, err)
	}
}

// twin does the same in the obvious slow way: encoding/json per value, with what it escapes too much taken back.
func twin(t *testing.T, value any) string {
	switch v := value.(type) {
	case map[string]any:
		names := make([]string, 0, len(v))
		for name := range v {
			names = append(names, name)
		}
		slices.SortFunc(names, func(a, b string) int { return slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b))) })
		members := make([]string, 0, len(v))
		for _, name := range names {
			members = append(members, twin(t, name)+":"+twin(t, v[name]))
		}
		return "{" + strings.Join(members, ",") + "}"
	case []any:
		elements := make([]string, 0, len(v))
		for _, e := range v {
			elements = append(elements, twin(t, e))
		}
		return "[" + strings.Join(elements, ",") + "]"
	case json.Number:
		return v.String()
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		t.Fatal(err)
	}
	text := strings.TrimSuffix(out.String(), "\n")
	// A backslash that is itself escaped must not be taken for the start of an escape.
	const mark = "\x00"
	text = strings.ReplaceAll(text, `\\`, mark)
	text = strings.NewReplacer(`\u2028`, "\u2028", `\u2029`, "\u2029").Replace(text)
	return strings.ReplaceAll(text, mark, `\\`)
}

func FuzzJSON(f *testing.F) {
	for _, seed := range []string{`{"b":[1,{"z":"\u2028<","a":null}],"a":"\\u2028"}`, `[1.0,-0,1e999]`, `"\ud800"`, `{"\uFB33":1,"\ud83d\ude00":2}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		got, err := JSON(raw)
		if (err == nil) != json.Valid(raw) {
			t.Fatalf("JSON(%q): %v, but json.Valid says %v", raw, err, json.Valid(raw))
		}
		if err != nil {
			return
		}
		decoder := json.NewDecoder(bytes.NewReader(raw))
		decoder.UseNumber()
		var value any
		if err := decoder.Decode(&value); err != nil {
			t.Fatal(err)
		}
		if want := twin(t, value); string(got) != want {
			t.Fatalf("JSON(%q)\n got %q\nwant %q", raw, got, want)
		}
		again, err := JSON(got)
		if err != nil || !bytes.Equal(again, got) {
			t.Fatalf("the canonical form of %q is not its own canonical form: %q, %v", got, again, err)
		}
	})
}
