package await

import (
	"net/http"
	"testing"
	"time"
)

func TestPreferred(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"wait=5":                       5 * time.Second,
		`respond-async, WAIT = "2"`:    2 * time.Second,
		"wait=5; mode=quick":           5 * time.Second,
		"return=minimal; wait=5":       0,
		"wait=86400":                   longest,
		"wait=99999999999999999999999": longest,
		"wait=-1":                      0,
		"wait=soon":                    0,
	} {
		if got := Preferred(http.Header{"Prefer": {header}}); got != want {
			t.Errorf("%s: got %v, want %v", header, got, want)
		}
	}
}
