package jsonbody

import (
	"bytes"
	"encoding/json"
	"testing"
)

// stored has bodies, and the bytes of which released versions have stored the hash.
var stored = map[string]string{
	ByteOrderMark + ` { "b" : [ {"d":1, "c":null} ], "B2":{}, "":[] }`: `{"":[],"B2":{},"b":[{"c":null,"d":1}]}`,
	`{"n":[1.10,-0,1E+3,1e-07,100000000000000000001,1e999]}`:           `{"n":[1.10,-0,1E+3,1e-07,100000000000000000001,1e999]}`,
	`{"s":"<>&\u003C\/\u0061\u00e9\ud83d\ude00"}`:                      `{"s":"\u003c\u003e\u0026\u003c/aé😀"}`,
	"{\"s\":\"\u2028\\u2029\\u007f\"}":                                 "{\"s\":\"\\u2028\\u2029\x7f\"}",
	`{"s":"\u0008\u000c\u000a\u001F\"\\"}`:                             `{"s":"\b\f\n\u001f\"\\"}`,
	`{"\udc00":"\ud800a"}`:                                             "{\"\ufffd\":\"\ufffda\"}",
	`{"a":1,"<":2,"=":3}`:                                              `{"\u003c":2,"=":3,"a":1}`,
	`{"x":{"\ud83d\ude00":1.0,"\uFB33":"<"}}`:                          "{\"x\":{\"\ufb33\":\"\\u003c\",\"😀\":1.0}}",
}

func TestTheCanonicalBytesAreThoseOfStoredHashes(t *testing.T) {
	for body, want := range stored {
		if got, err := Canonical([]byte(body)); err != nil || string(got) != want {
			t.Errorf("%s: got %s and %v, want %s", body, got, err, want)
		}
	}
}

func TestARejectionQuotesNoValue(t *testing.T) {
	for body, want := range map[string]string{
		" ":                        "is empty: it must be a JSON object",
		"{\"a\":\"\xff\"}":         "is not UTF-8",
		`{"a":secret}`:             "is not JSON: it has a syntax error at byte 5",
		`{"a":[1`:                  "is not complete JSON",
		`{"a":1,"a":1}`:            "has a key twice (at byte 10)",
		`{"a":{"b":1},"\u0041":2}`: "has a key twice (at byte 21)",
		`{"a":[{"é":1,"É":2}]}`:    "has a key twice (at byte 18)",
		`{} {}`:                    "has data after the JSON object",
		`["a","a"]`:                "is not a JSON object",
	} {
		if _, err := Canonical([]byte(body)); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
}

func FuzzCanonicalWritesWhatEncodingJSONDoes(f *testing.F) {
	for body := range stored {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := Canonical(body)
		if err != nil {
			return
		}
		decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(body, []byte(ByteOrderMark))))
		decoder.UseNumber()
		var object map[string]any
		if err := decoder.Decode(&object); err != nil {
			t.Fatal(err)
		}
		if want, err := json.Marshal(object); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got %s, want %s (%v)", body, got, want, err)
		}
	})
}
