//go:build integration || slow

package rails

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	samplebank "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// replica is one life of the scaffold's stateless adapter. After a kill it sends nothing more, and its callers get no response.
type replica struct {
	life context.Context
	kill context.CancelFunc
	core string
}

func startReplica(t *testing.T, core string) *replica {
	life, kill := context.WithCancel(t.Context())
	return &replica{life, kill, core}
}

// RoundTrip takes a moment before it calls the core, so that some kills come first.
func (r *replica) RoundTrip(request *http.Request) (*http.Response, error) {
	time.Sleep(100 * time.Millisecond)
	if err := r.life.Err(); err != nil {
		return nil, err
	}
	return http.DefaultTransport.RoundTrip(request.WithContext(r.life))
}

func (r *replica) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	adapter := samplebank.Remote{URL: r.core, Client: &http.Client{Transport: r}}
	samplebank.Stateless(samplebank.Handler(adapter, false)).ServeHTTP(w, request)
	if r.life.Err() != nil {
		panic(http.ErrAbortHandler)
	}
}

// slowly posts each write although its caller is gone, and some only after the hub's timeout. orphans counts the former.
func slowly(core http.Handler, orphans *atomic.Int64) http.HandlerFunc {
	var writes atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(body))
			time.Sleep(300 * time.Millisecond)
			if writes.Add(1)%40 == 0 {
				time.Sleep(20 * time.Second)
			}
			if r.Context().Err() != nil {
				orphans.Add(1)
				w = httptest.NewRecorder()
			}
		}
		core.ServeHTTP(w, r)
	}
}

func TestTwoStatelessReplicasAreKilledUnderLoad(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var orphans, requests, writes atomic.Int64
		var replicas [2]atomic.Pointer[replica]
		f := newForgetful(func(int, samplebank.Operation) string { return "" })
		core := hubtest.NewServer(t, slowly(f, &orphans)).URL
		for i := range replicas {
			replicas[i].Store(startReplica(t, core))
		}
		h, pay := startStateless(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			chosen := &replicas[requests.Add(1)%2]
			if r.Method == http.MethodPost {
				// The first kill comes before this write has reached the core, and the second one after. Both hit other requests too.
				after, kills := map[int64]time.Duration{10: 50 * time.Millisecond, 20: 250 * time.Millisecond}[writes.Add(1)%30]
				if kills {
					time.AfterFunc(after, func() { chosen.Swap(startReplica(t, core)).kill() })
				}
			}
			chosen.Load().ServeHTTP(w, r)
		}))

		var ids []string
		for i := range 60 {
			ids = append(ids, pay(fmt.Sprint(2+i%2)))
			time.Sleep(100 * time.Millisecond)
		}
		resent := 0
		for range 5 { // A payment can lose several of its requests.
			time.Sleep(2 * time.Minute)
			for _, id := range ids {
				if h.Show(id).Code() == "IN_DOUBT" {
					h.run("transfer", "decide", id, "resend", "--reason", "the core has no trace of it")
					resent++
				}
			}
		}
		for _, id := range ids {
			h.await(id, "COMMITTED")
		}
		f.expectAccount(t, "1", "40.0000")
		f.expectAccount(t, "2", "130.0000")
		f.expectAccount(t, "3", "130.0000")
		f.expectEachPostedOnce(t)
		t.Logf("of %d writes, %d were lost before the core, and %d after it", writes.Load(), resent, orphans.Load())
		if resent == 0 || orphans.Load() == 0 {
			t.Error("the kills must lose both requests and responses")
		}
	})
}
