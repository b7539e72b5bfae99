package fastjson_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/platform/fastjson"
)

func FuzzStringAgreesWithDecode(f *testing.F) {
	for _, text := range []string{``, `null`, `[]`, `"a\"\u00e9"`, `"plain"`, `""`, `"`, `"a" "b"`, `"\ud800"`, "\"\xff\""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		want, wantErr := fastjson.Decode[string]([]byte(text))
		if got, err := fastjson.String([]byte(text)); got != want || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%q: got the string %q and %v", text, got, err)
		}
	})
}
