package wire_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/wire"
)

func TestTooManyRequestsIsNotSentForAsLongAsItSays(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "7")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer s.Close()
	_, err := wire.Call(t.Context(), s.Client(), wire.Request{Method: http.MethodPost, URL: s.URL})
	if busy := (*sdk.Busy)(nil); !wire.IsNotSent(err) || !errors.As(err, &busy) || busy.After != 7*time.Second {
		t.Errorf("%v, want it not sent and busy for 7 s", err)
	}
}
