package sdk_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

type in struct {
	Amount string `json:"amount"`
}

type out struct {
	Reference string `json:"reference"`
}

var quick = sdk.RetryBackoff(sdk.Backoff{Min: 2 * time.Millisecond, Max: 10 * time.Millisecond, Factor: 2})

func add(g *sdktest.Gateway) int64 {
	return g.Add(&gatewaypb.ActivatedJob{Type: "pay", Variables: `{"amount":"10.50","other":1}`})
}

// Each outcome becomes one command of the engine.
func TestOutcomes(t *testing.T) {
	onRejected := func(r sdk.Rejection) out { return out{"no:" + r.Code} }
	for _, c := range []struct {
		name    string
		handler sdk.Handler
		want    sdktest.End
	}{
		{
			"done",
			sdk.Handle("pay", always(sdk.Done(out{"r1"})), quick),
			sdktest.End{State: "completed", Variables: `{"reference":"r1"}`, Retries: 3, Delivered: 1},
		},
		{
			"rejected is a BPMN error",
			sdk.Handle("pay", always(sdk.RejectedWith[out](sdk.Rejection{Code: "NoFunds", Message: "too little", Variables: map[string]int{"missing": 3}})), quick),
			sdktest.End{State: "error", Code: "NoFunds", Message: "too little", Variables: `{"missing":3}`, Retries: 3, Delivered: 1},
		},
		{
			"rejected as an answer",
			sdk.HandleWith("pay", sdk.Handling[in, out]{Do: always(sdk.Rejected[out]("NoFunds", "")), OnRejected: onRejected}, quick),
			sdktest.End{State: "completed", Variables: `{"reference":"no:NoFunds"}`, Retries: 3, Delivered: 1},
		},
		{
			"not sent, until no retries are left",
			sdk.Handle("pay", always(sdk.NotSent[out](errors.New("busy"))), quick),
			sdktest.End{State: "incident", Message: "busy", Delivered: 3},
		},
		{
			"fatal at once",
			sdk.Handle("pay", always(sdk.Fatal[out](errors.New("no credentials"))), quick),
			sdktest.End{State: "incident", Message: "no credentials", Delivered: 1},
		},
		{
			"unknown as an answer",
			sdk.HandleResolving("pay", perhaps(cut), sdk.Resolving[in, out]{Do: perhaps(cut), OnUnknown: func(error) out { return out{"unknown"} }}, quick),
			sdktest.End{State: "completed", Variables: `{"reference":"unknown"}`, Retries: 3, Delivered: 1},
		},
		{
			"unknown, resolved",
			sdk.HandleResolving("pay", perhaps(sdk.Done(out{"found"})), sdk.Resolving[in, out]{Do: perhaps(cut)}, quick),
			sdktest.End{State: "completed", Variables: `{"reference":"found"}`, Retries: 3, Delivered: 1},
		},
		{
			"no outcome is a mistake",
			sdk.Handle("pay", always(nil), quick),
			sdktest.End{State: "incident", Message: "the handler returned no outcome; return Done, Rejected, NotSent, Unknown or Fatal", Delivered: 1},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			g, client := sdktest.NewGateway(t)
			sdktest.Run(t, client, c.handler)
			if got := g.Await(t, add(g), "completed", "error", "incident"); got != c.want {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
		})
	}
}

// Waiting for a limit is no failure: it costs no retry, however often. A question that was held back says nothing, so
// nothing is sent after it.
func TestBusyCostsNoRetry(t *testing.T) {
	busy := sdk.NotSent[out](&sdk.Busy{After: time.Millisecond, Cause: errors.New("breaker open")})
	var tries atomic.Int32
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
		if tries.Add(1) <= 5 {
			return busy
		}
		return sdk.Done(out{})
	}, quick))
	if end := g.Await(t, add(g), "completed", "incident"); end.State != "completed" || end.Retries != 3 {
		t.Errorf("%+v, want it done with all retries", end)
	}

	var sent, asked atomic.Int32
	g, client = sdktest.NewGateway(t)
	resolve := func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] {
		if asked.Add(1) <= 5 {
			return busy
		}
		return sdk.Done(out{"found"})
	}
	sdktest.Run(t, client, sdk.HandleResolving("pay", resolve, sdk.Resolving[in, out]{
		Do: func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] { sent.Add(1); return cut },
	}, quick))
	if end := g.Await(t, add(g), "completed", "incident"); end.State != "completed" || end.Retries != 3 || sent.Load() != 1 {
		t.Errorf("%+v, sent %d times; want it found with all retries, sent once", end, sent.Load())
	}
}

// At a target that knows no keys, work that was done by a worker that was killed is found before it is sent again.
func TestAskFirst(t *testing.T) {
	always := func(in) bool { return true }
	var calls []string
	note := func(what string, o sdk.MaybeUnknown[out]) func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] {
		return func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] { calls = append(calls, what); return o }
	}
	g, client := sdktest.NewGateway(t)
	stop := sdktest.Run(t, client, sdk.HandleResolving("pay", note("ask", sdk.NotSent[out](errors.New("no trace"))), sdk.Resolving[in, out]{Do: note("send", sdk.Done(out{"new"})), AskFirst: always}, quick))
	g.Await(t, add(g), "completed")
	stop()
	g, client = sdktest.NewGateway(t) // the first may still hand a job to the worker that was stopped
	sdktest.Run(t, client, sdk.HandleResolving("pay", note("ask", sdk.Done(out{"old"})), sdk.Resolving[in, out]{Do: note("send", sdk.Done(out{"new"})), AskFirst: always}, quick))
	if end := g.Await(t, add(g), "completed"); end.Variables != `{"reference":"old"}` || strings.Join(calls, " ") != "ask send ask" {
		t.Errorf("%+v after %v", end, calls)
	}
}

var cut = sdk.Unknown[out](errors.New("cut"))

func perhaps(o sdk.MaybeUnknown[out]) func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] {
	return func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] { return o }
}

func always(o sdk.Outcome[out]) func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
	return func(context.Context, sdk.Job[in]) sdk.Outcome[out] { return o }
}

// A panic before anything is known about what was sent must not let the handler run again blindly.
func TestPanicIsAFailureOrAnUnknownOutcome(t *testing.T) {
	boom := func(context.Context, sdk.Job[in]) sdk.Outcome[out] { panic("boom") }
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.Handle("pay", boom, quick))
	if end := g.Await(t, add(g), "incident"); end.Message != "the handler panicked: boom" || end.Delivered != 3 {
		t.Errorf("%+v", end)
	}
	g, client = sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.HandleResolving("pay", perhaps(sdk.Done(out{"it had gone through"})), sdk.Resolving[in, out]{
		Do: func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] { panic("boom") },
	}, quick))
	if end := g.Await(t, add(g), "completed", "incident"); end.State != "completed" {
		t.Errorf("%+v", end)
	}
}

// While an outcome is unknown only the resolver runs, over deliveries and workers, until it says that nothing
// happened; then the same key is sent again.
func TestUnknownIsResolvedBeforeAnythingIsSentAgain(t *testing.T) {
	for name, options := range map[string][]sdktest.GatewayOption{"any": nil, "one that drops variables of failures": {sdktest.DroppingFailVariables()}} {
		t.Run(name, func(t *testing.T) { resolvedFirst(t, options...) })
	}
}

func resolvedFirst(t *testing.T, options ...sdktest.GatewayOption) {
	var mu sync.Mutex
	var calls []string
	note := func(s string) int { mu.Lock(); defer mu.Unlock(); calls = append(calls, s); return len(calls) }
	ask := func(_ context.Context, j sdk.Job[in]) sdk.MaybeUnknown[out] {
		if note("ask "+j.IdempotencyKey) < 6 {
			return sdk.Unknown[out](errors.New("no answer"))
		}
		return sdk.NotSent[out](errors.New("no trace of it"))
	}
	handler := sdk.HandleResolving("pay", ask, sdk.Resolving[in, out]{
		Do: func(_ context.Context, j sdk.Job[in]) sdk.MaybeUnknown[out] {
			if note("send "+j.IdempotencyKey) == 1 {
				return cut
			}
			return sdk.Done(out{"ok"})
		},
		Key: func(i in) string { return "t1:" + i.Amount },
	}, quick, sdk.ResolveAttempts(2))
	g, client := sdktest.NewGateway(t, options...)
	sdktest.Run(t, client, handler)
	key := g.Add(&gatewaypb.ActivatedJob{Type: "pay", Variables: `{"amount":"10.50"}`, Retries: 9})
	g.Await(t, key, "completed")
	want := "send, ask, ask, ask, ask, ask, send"
	if got := strings.ReplaceAll(strings.Join(calls, ", "), " t1:10.50", ""); got != want {
		t.Errorf("calls %s, want %s (all with one key)", got, want)
	}
}

func TestAttemptsAreCountedAndTheKeyStays(t *testing.T) {
	var attempts []int
	keys := map[string]bool{}
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.Handle("pay", func(_ context.Context, j sdk.Job[in]) sdk.Outcome[out] {
		attempts, keys[j.IdempotencyKey] = append(attempts, j.Attempt), true
		if j.Attempt < 3 {
			return sdk.NotSentFor[out](errors.New("busy"), time.Millisecond)
		}
		return sdk.Done(out{})
	}))
	g.Await(t, add(g), "completed")
	if len(attempts) != 3 || attempts[2] != 3 || len(keys) != 1 {
		t.Errorf("attempts %v with keys %v", attempts, keys)
	}
}

func TestInputThatDoesNotFitIsABPMNError(t *testing.T) {
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.Handle("pay", always(sdk.Done(out{}))))
	key := g.Add(&gatewaypb.ActivatedJob{Type: "pay", Variables: `{"amount":27713803912}`})
	end := g.Await(t, key, "error")
	if end.Code != sdk.CodeInvalidInput || end.Message != "/amount: must be a string, and is a number" || end.Variables != `{"invalidInput":[{"path":"/amount","reason":"must be a string, and is a number"}]}` {
		t.Errorf("%+v", end)
	}
}

// What waited before the worker came is not on the stream; what comes later is not waited for by a poll.
func TestBacklogAndNewJobsWithAndWithoutStreams(t *testing.T) {
	for name, options := range map[string][]sdktest.GatewayOption{"streams": nil, "no streams": {sdktest.WithoutStreams()}} {
		t.Run(name, func(t *testing.T) {
			g, client := sdktest.NewGateway(t, options...)
			var keys []int64
			for range 100 {
				keys = append(keys, add(g))
			}
			sdktest.Run(t, client, sdk.Handle("pay", always(sdk.Done(out{}))))
			for range 100 {
				keys = append(keys, add(g))
			}
			for _, k := range keys {
				if end := g.Await(t, k, "completed"); end.Delivered != 1 {
					t.Errorf("job %d: %+v", k, end)
				}
			}
		})
	}
}

func TestCapacityIsABound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running, most atomic.Int32
		g, client := sdktest.NewGateway(t)
		sdktest.Run(t, client, sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
			n := running.Add(1)
			for m := most.Load(); n > m && !most.CompareAndSwap(m, n); m = most.Load() {
			}
			time.Sleep(2 * time.Millisecond)
			running.Add(-1)
			return sdk.Done(out{})
		}, sdk.MaxJobs(3)))
		var keys []int64
		for range 60 {
			keys = append(keys, add(g))
		}
		for _, k := range keys {
			g.Await(t, k, "completed")
		}
		if most.Load() != 3 {
			t.Errorf("at most %d ran at the same time, want 3", most.Load())
		}
	})
}

func TestLeaseOfALongHandlerIsExtended(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, client := sdktest.NewGateway(t)
		sdktest.Run(t, client, sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
			time.Sleep(350 * time.Millisecond)
			return sdk.Done(out{})
		}, sdk.Lease(100*time.Millisecond)))
		if end := g.Await(t, add(g), "completed"); end.Delivered != 1 || end.Extended < 2 {
			t.Errorf("%+v, want one delivery", end)
		}
	})
}

func TestHandlerThatHangsLosesItsLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, client := sdktest.NewGateway(t)
		var runs atomic.Int32
		sdktest.Run(t, client, sdk.Handle("pay", func(ctx context.Context, _ sdk.Job[in]) sdk.Outcome[out] {
			if runs.Add(1) > 1 {
				return sdk.Done(out{})
			}
			<-ctx.Done()
			time.Sleep(400 * time.Millisecond) // ignores the end of its time
			return sdk.Done(out{})
		}, sdk.Lease(100*time.Millisecond), sdk.Timeout(50*time.Millisecond)))
		if end := g.Await(t, add(g), "completed"); end.Delivered != 2 {
			t.Errorf("%+v, want a second delivery", end)
		}
	})
}

// An outcome is reported again while the gateway cannot be reached: losing it would run the handler twice.
func TestReportSurvivesAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, client := sdktest.NewGateway(t)
		g.Fail("CompleteJob", codes.Unavailable)
		var runs atomic.Int32
		sdktest.Run(t, client, sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
			runs.Add(1)
			return sdk.Done(out{})
		}))
		key := add(g)
		time.Sleep(60 * time.Millisecond)
		g.Fail("CompleteJob", codes.OK)
		g.Await(t, key, "completed")
		if runs.Load() != 1 {
			t.Errorf("the handler ran %d times", runs.Load())
		}
	})
}

// Stopping lets what runs finish and loses nothing of what waits.
func TestGracefulStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, client := sdktest.NewGateway(t)
		began := make(chan struct{}, 10)
		stop := sdktest.Run(t, client, sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
			began <- struct{}{}
			time.Sleep(100 * time.Millisecond)
			return sdk.Done(out{})
		}, sdk.MaxJobs(2)))
		keys := []int64{add(g), add(g), add(g), add(g), add(g)}
		<-began
		<-began
		time.Sleep(20 * time.Millisecond) // the others are on the stream by now, unread
		stop()
		completed := 0
		for _, k := range keys {
			switch end := g.End(k); end.State {
			case "completed":
				completed++
			case "activatable":
				if end.Retries != 3 {
					t.Errorf("job %d was handed back as %+v, want no retry spent", k, end)
				}
			default:
				t.Errorf("job %d is %+v after the stop, want it done or handed back", k, end)
			}
		}
		if completed < 2 {
			t.Errorf("%d jobs completed, want at least the two that ran", completed)
		}
		sdktest.Run(t, client, sdk.Handle("pay", always(sdk.Done(out{}))))
		for _, k := range keys {
			g.Await(t, k, "completed")
		}
	})
}

func TestStopGivesUpOnAHandlerThatIgnoresItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, client := sdktest.NewGateway(t)
		release, began := make(chan struct{}), make(chan struct{})
		worker := client.NewWorker([]sdk.Handler{sdk.Handle("pay", func(context.Context, sdk.Job[in]) sdk.Outcome[out] {
			close(began)
			<-release
			return sdk.Done(out{})
		})}, sdk.DrainTimeout(10*time.Millisecond), sdk.Logger(slog.New(slog.DiscardHandler)))
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- worker.Run(ctx) }()
		key := add(g)
		<-began
		cancel()
		if err := <-ended; !errors.Is(err, sdk.ErrDrain) {
			t.Errorf("got %v, want ErrDrain", err)
		}
		close(release)
		g.Await(t, key, "completed")
	})
}

func TestTwoHandlersForOneTypeAreRefused(t *testing.T) {
	_, client := sdktest.NewGateway(t)
	h := sdk.Handle("pay", always(sdk.Done(out{})))
	if err := client.NewWorker([]sdk.Handler{h, h}).Run(t.Context()); err == nil {
		t.Error("no error")
	}
}
