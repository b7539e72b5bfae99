//go:build integration || slow

package rails

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// watchFor puts a server in front of a rail's provider. It returns the rail's new settings, and whether a request has had a text.
func watchFor(t *testing.T, text, rail string, provider http.Handler) (string, *atomic.Bool) {
	var seen atomic.Bool
	front := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil && strings.Contains(string(body), text) {
			seen.Store(true)
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		provider.ServeHTTP(w, r)
	}))
	return regexp.MustCompile(`url: "[^"]*"`).ReplaceAllString(rail, fmt.Sprintf("url: %q", front.URL)), &seen
}

func TestWalletProvidersGetAPlainDescription(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		daraja, mpesa := mpesaRail(t, 1000, "")
		mpesa, atMPESA := watchFor(t, `"Remarks":"Paie d aout 7"`, mpesa, daraja)
		momo, mtn := mtnRail(t, 1000, "")
		mtn, atMTN := watchFor(t, `"payeeNote":"Paie d aout 7"`, mtn, momo)
		h := startKenya(t, 1000, mpesa+", "+mtn, "")
		for rail, seen := range map[string]*atomic.Bool{"mpesa": atMPESA, "mtn": atMTN} {
			h.await(h.Begin(rail, wageBody(rail, "254700000000", 10, `,"note":"Paie d'août #7"`)), "COMMITTED")
			if !seen.Load() {
				t.Errorf("%s did not get the description", rail)
			}
		}
	})
}
