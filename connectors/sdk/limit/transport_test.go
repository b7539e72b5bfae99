package limit_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

type nothing struct{}

// A target that is down opens the breaker of its tenant: jobs wait in the engine without losing retries, the target is
// left alone but for one call now and then, and another tenant's is not touched.
func TestAnOpenBreakerCostsNoRetryAndIsPerTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var down atomic.Bool
		var calls atomic.Int32
		down.Store(true)
		transport := inMemory(func(w http.ResponseWriter, r *http.Request) {
			calls.Add(1)
			if down.Load() && r.URL.Query().Get("tenant") == "green" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
		client := &http.Client{Transport: limit.Transport(limit.New(limit.Same(limit.Limits{Failures: 2, Cooldown: 200 * time.Millisecond})), transport)}
		handler := sdk.Handle("ask", func(ctx context.Context, j sdk.Job[nothing]) sdk.Outcome[nothing] {
			tenant := j.Headers["tenant"]
			r, err := http.NewRequestWithContext(limit.ForTenant(ctx, tenant), http.MethodGet, "http://bank.invalid?tenant="+tenant, nil)
			if err != nil {
				return sdk.Fatal[nothing](err)
			}
			response, err := client.Do(r)
			if err != nil {
				return sdk.NotSent[nothing](err)
			}
			_ = response.Body.Close() // it is empty
			if response.StatusCode != http.StatusOK {
				return sdk.NotSent[nothing](errors.New(response.Status))
			}
			return sdk.Done(nothing{})
		}, sdk.MaxJobs(1), sdk.RetryBackoff(sdk.Backoff{Min: time.Millisecond, Max: 2 * time.Millisecond, Factor: 1}))
		g, gatewayClient := sdktest.NewGateway(t)
		sdktest.Run(t, gatewayClient, handler)

		green := g.Add(&gatewaypb.ActivatedJob{Type: "ask", CustomHeaders: `{"tenant":"green"}`, Retries: 10})
		time.Sleep(700 * time.Millisecond) // two calls open it, then three or four probes
		if end := g.End(green); end.Retries < 3 || end.State != "waiting" {
			t.Errorf("%+v, want it waiting with most of its ten retries", end)
		}
		if n := calls.Load(); n > 7 {
			t.Errorf("%d calls of a target whose breaker is open", n)
		}
		if end := g.Await(t, g.Add(&gatewaypb.ActivatedJob{Type: "ask", CustomHeaders: `{"tenant":"blue"}`}), "completed", "incident"); end.State != "completed" || end.Retries != 3 {
			t.Errorf("the other tenant's job is %+v", end)
		}
		down.Store(false)
		if end := g.Await(t, green, "completed", "incident"); end.State != "completed" {
			t.Errorf("%+v once the target is up", end)
		}
	})
}

// Were every call to wait for its turn, a job that needs more calls than the burst would begin again for ever.
func TestTheRateLetsAJobFinish(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	frozen := limit.Clock(func() time.Time { return time.Unix(1, 0) })
	client := &http.Client{Transport: limit.Transport(limit.New(limit.Same(limit.Limits{PerSecond: 1}), frozen), server.Client().Transport)}
	type report struct {
		Calls int
		After string
	}
	g, gatewayClient := sdktest.NewGateway(t)
	sdktest.Run(t, gatewayClient, sdk.Handle("call", func(ctx context.Context, _ sdk.Job[nothing]) sdk.Outcome[report] {
		for calls := 0; ; calls++ {
			r, _ := http.NewRequestWithContext(ctx, http.MethodGet, server.URL, nil)
			response, err := client.Do(r)
			if busy := (*sdk.Busy)(nil); errors.As(err, &busy) {
				return sdk.Done(report{calls, busy.After.String()})
			} else if err != nil {
				return sdk.Fatal[report](err)
			}
			_ = response.Body.Close() // it is empty
		}
	}))
	// The first job is not let go on without an end, and the next waits for all that it took.
	for _, want := range []string{`{"Calls":16,"After":"16s"}`, `{"Calls":0,"After":"16s"}`} {
		if end := g.Await(t, g.Add(&gatewaypb.ActivatedJob{Type: "call"}), "completed", "incident"); end.Variables != want {
			t.Errorf("%+v, want %s", end, want)
		}
	}
}

type answering struct{}

func (answering) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// A list of many pages is read to its end at the rate, and nobody waits without an end.
func TestPatientRequestsWaitForTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		get := func(limits limit.Limits, requests int) (took time.Duration, err error) {
			transport, began := limit.Transport(limit.New(limit.Same(limits)), answering{}), time.Now()
			for i := 0; i < requests && err == nil; i++ {
				_, err = transport.RoundTrip(httptest.NewRequestWithContext(limit.Patient(t.Context()), http.MethodGet, "http://bank", nil))
			}
			return time.Since(began), err
		}
		if took, err := get(limit.Limits{PerSecond: 2}, 41); err != nil || took != 20*time.Second {
			t.Errorf("41 requests at two a second: %v after %v", err, took)
		}
		if took, err := get(limit.Limits{PerSecond: 0.01}, 2); !errors.Is(err, limit.ErrRate) || took != 5*time.Second {
			t.Errorf("a turn that is far away: %v after %v", err, took)
		}
	})
}

// inMemory serves requests without a socket, so that a test can run on a fake clock.
type inMemory http.HandlerFunc

func (serve inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	serve(w, r)
	return w.Result(), nil
}
