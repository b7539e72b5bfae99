package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
)

func TestTransferCreateUsesChannelOnlyWhereV1CannotServe(t *testing.T) {
	const v1, channel = "/v1/payments", "/channel/transfer"
	for name, c := range map[string]struct {
		read, v1, channel int // the statuses of the hub
		posts             []string
		want              string
	}{
		"a new payment":            {404, 201, 200, []string{v1}, "payment by-v1 accepted (idempotency key k)"},
		"a hub without /v1":        {404, 404, 200, []string{v1, channel}, "payment by-channel accepted"},
		"a hub on Zeebe":           {501, 503, 200, []string{channel}, "payment by-channel accepted"},
		"an unknown outcome":       {404, 503, 200, []string{v1}, "(HTTP 503)"},
		"a limited key's conflict": {403, 409, 403, []string{v1, channel}, "(HTTP 409)"},
	} {
		var mu sync.Mutex
		var posts []string
		hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				w.WriteHeader(c.read)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			posts = append(posts, r.URL.Path)
			w.WriteHeader(map[string]int{v1: c.v1, channel: c.channel}[r.URL.Path])
			fmt.Fprint(w, `{"id":"by-v1","transactionId":"by-channel"}`)
		}))
		r := payhub(nil, strings.Fields("payment create --id k --payer 1 --payee 2 --amount 1 --currency USD --http-address "+hub.URL)...)
		hub.Close()
		if !slices.Equal(posts, c.posts) || !strings.Contains(r.out+r.err, c.want) {
			t.Errorf("%s: posted to %v and printed %q, want %v and %q", name, posts, r.out+r.err, c.posts, c.want)
		}
	}
	http.DefaultClient.CloseIdleConnections()
}
