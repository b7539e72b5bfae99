package jsonfield_test

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/internal/platform/jsonfield"
)

func TestMisfit(t *testing.T) {
	for text, want := range map[string]string{
		`{"key":1}`: "", `7`: "", `{"key":{}}`: "key", `{"key":"ten"}`: "key", `{"parties":[{"id":"a"},{"id":2}]}`: "parties.id",
	} {
		var into struct {
			Key     json.Number
			Parties []struct{ ID string }
		}
		if got := jsonfield.Misfit([]byte(text), &into); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
