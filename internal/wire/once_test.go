package wire_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/internal/wire"
)

// The answer to a hidden repeat would be taken for the answer to the only request.
func TestACommandIsSentOnceWhenAKeptConnectionBreaks(t *testing.T) {
	var got atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Idempotency-Key") == "k" && got.Add(1) == 2 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer s.Close()
	command := wire.Request{Method: http.MethodPost, URL: s.URL, Header: http.Header{"Idempotency-Key": {"k"}}, Body: 1}
	if _, err := wire.Call(t.Context(), s.Client(), command); err != nil {
		t.Fatal(err)
	}
	if _, err := wire.Call(t.Context(), s.Client(), command); err == nil || wire.IsNotSent(err) || got.Load() != 2 {
		t.Errorf("%v after %d requests, want an open outcome after 2", err, got.Load())
	}
}
