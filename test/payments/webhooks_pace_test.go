//go:build integration || slow

package payments_test

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// startReceiver creates a webhook for committed payments. respond gets the number of each request, from 1.
func startReceiver(t *testing.T, fields string, respond func(n int32, w http.ResponseWriter, r *http.Request)) (*merchant, *atomic.Int32) {
	m, calls := &merchant{Process: dev.Start(t, ""), t: t}, &atomic.Int32{}
	receiver := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body
		respond(calls.Add(1), w, r)
	}))
	m.request = fmt.Sprintf(`{"url":%q,"types":["payment.committed"]%s}`, receiver.URL, fields)
	m.call("POST /v1/webhooks", "first", m.request, http.StatusCreated, &m.webhook)
	return m, calls
}

func (m *merchant) payMany(prefix string, count int) {
	for n := range count {
		m.pay(fmt.Sprint(prefix, n))
	}
	time.Sleep(2 * time.Second)
}

func TestAnEventThatHangsDelaysNoOther(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m, calls := startReceiver(t, "", func(n int32, _ http.ResponseWriter, r *http.Request) {
			if n == 1 {
				<-r.Context().Done()
			}
		})
		m.payMany("hangs", 1)
		if m.payMany("others", 40); calls.Load() != 41 {
			t.Errorf("%d of 40 events were sent while the first one hung", calls.Load()-1)
		}
	})
}

func TestA429PausesAllDeliveriesOfItsWebhook(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m, calls := startReceiver(t, "", func(n int32, w http.ResponseWriter, _ *http.Request) {
			if n == 1 {
				w.Header().Set("Retry-After", "10")
				w.WriteHeader(http.StatusTooManyRequests)
			}
		})
		m.payMany("rejected", 1)
		if m.payMany("others", 3); calls.Load() != 1 {
			t.Errorf("%d requests were sent during the pause", calls.Load()-1)
		}
		testkit.Eventually(t, "all events are delivered", func() bool { return calls.Load() == 5 })
	})
}

func TestA410StopsOnlyAWebhookThatIsSetTo(t *testing.T) {
	for fields, wantCalls := range map[string]int32{"": 2, `,"stopOnGone":true`: 1} {
		hubtest.Test(t, func(t *testing.T) {
			m, calls := startReceiver(t, fields, func(_ int32, w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusGone) })
			m.payMany("first", 1)
			m.payMany("second", 1)
			var list struct{ Items []struct{ Disabled bool } }
			m.call("GET /v1/webhooks", "", "", http.StatusOK, &list)
			if calls.Load() != wantCalls || list.Items[0].Disabled != (wantCalls == 1) {
				t.Errorf("with %q: %d requests, %+v", fields, calls.Load(), list.Items)
			}
			m.awaitLog("", "{[{410}]}")
		})
	}
}
