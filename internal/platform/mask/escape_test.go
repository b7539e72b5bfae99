package mask

import (
	"encoding/json"
	"testing"
)

// An audit stream's bytes must not depend on which path a string takes.
func FuzzEscapesAgreeWithEncodingJSON(f *testing.F) {
	for _, text := range []string{``, `a`, `{\"a\":\"\\\"\"}`, `\\`, `\\\`, `\n`, `\/`, `\u0041`, "<é\x7f>", "\xff", "\t", `"`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if got, want := quote(text), quoteAny(text); string(got) != string(want) {
			t.Errorf("%q is quoted as %s, want %s", text, got, want)
		}
		var want string
		isString := json.Unmarshal([]byte(`"`+string(text)+`"`), &want) == nil
		if got, ok := unescapeASCII(text); ok && isString && string(got) != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	})
}
