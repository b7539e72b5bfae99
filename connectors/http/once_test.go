package http_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// hasty serves http.request without long pauses between attempts.
func hasty() sdk.Handler {
	return http.Handlers(http.Options{Hosts: loopback})[0].
		With(sdk.RetryBackoff(sdk.Backoff{Min: time.Millisecond, Max: time.Millisecond, Factor: 1}))
}

// add makes a job whose key is 1-2; in its variables $ is the service's address.
func (s *service) add(g *sdktest.Gateway, variables, headers string) int64 {
	return g.Add(&gatewaypb.ActivatedJob{
		Type: http.JobType, Variables: strings.ReplaceAll(variables, "$", s.URL), CustomHeaders: headers, ProcessInstanceKey: 1, ElementInstanceKey: 2,
	})
}

func (s *service) posts() int {
	return len(slices.DeleteFunc(s.requests(), func(r string) bool { return !strings.HasPrefix(r, "POST") }))
}

func ended(t *testing.T, g *sdktest.Gateway, job int64) sdktest.End {
	t.Helper()
	return g.Await(t, job, "completed", "error", "incident")
}

func TestAPostIsNotRepeatedWhenAKeptConnectionBreaks(t *testing.T) {
	for name, more := range map[string]string{
		"with a body":        `,"body":{"amount":"10.50"}`,
		"without one":        ``,
		"the other header":   `,"idempotencyHeader":"x-idempotency-key"`,
		"a key of the model": `,"idempotencyHeader":"X-Job","headers":{"Idempotency-Key":"mine"}`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newService(t)
			s.lose = 1
			g, client := sdktest.NewGateway(t)
			defer sdktest.Run(t, client, hasty())()
			ended(t, g, g.Add(&gatewaypb.ActivatedJob{Type: http.JobType, Variables: `{"url":"` + s.URL + `"}`})) // its connection is kept
			if end := ended(t, g, s.add(g, `{"method":"POST","url":"$/pay"`+more+`}`, "")); end.State != "incident" || s.posts() != 1 {
				t.Errorf("%+v; the service got %v", end, s.requests())
			}
		})
	}
}

// The worker is killed when the service has carried the request out, and the job goes to another.
func TestAfterACrash(t *testing.T) {
	for name, c := range map[string]struct {
		more, state string
		posts       int
	}{
		"the status request is asked": {`,"statusRequest":{"url":"$/status/{{key}}"}`, "completed", 1},
		"or a person":                 {``, "incident", 1},
		"409 is no refusal":           {`,"idempotent":true`, "completed", 3},
	} {
		t.Run(name, func(t *testing.T) {
			g, err := sdktest.Serve("127.0.0.1:0", sdktest.WithoutStreams())
			if err != nil {
				t.Fatal(err)
			}
			defer g.Close()
			start := func(lease time.Duration) sdktest.Process {
				p, err := sdktest.InProcess(func(sdktest.Setup) []sdk.Handler {
					return []sdk.Handler{hasty().With(sdk.Lease(lease))}
				})(sdktest.Setup{Gateway: g.Address(), Log: io.Discard})
				if err != nil {
					t.Fatal(err)
				}
				return p
			}
			s, first, killed, posts := newService(t), start(time.Second), make(chan struct{}), 0
			defer first.Stop()
			s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
				if r.Method != nethttp.MethodPost {
					return false
				}
				switch posts++; posts {
				case 1:
					first.Kill()
					close(killed)
				case 2:
					w.WriteHeader(nethttp.StatusConflict)
				}
				return false
			}
			job := s.add(g, `{"method":"POST","url":"$/pay"`+c.more+`}`, "")
			<-killed
			defer start(time.Minute).Stop()
			if end := ended(t, g, job); end.State != c.state || s.posts() != c.posts {
				t.Errorf("%+v; the service got %v", end, s.requests())
			}
		})
	}
}

// The answer to the first request is lost, and a repeat is turned away while that one runs.
func TestARepeatThatIsTurnedAwayIsNoRefusal(t *testing.T) {
	const anyErrorIsARefusal = `{"errorExpression":"=if error != null then bpmnError(\"refused\", \"\") else null"}`
	for _, c := range []struct {
		answers []int // to one request after the other, the last to all that follow
		more    string
		state   string
	}{
		{[]int{504, 409, 200}, "", "completed"},
		{[]int{504, 425, 200}, "", "completed"},
		{[]int{504, 429, 409, 200}, "", "completed"},
		{[]int{504, 403}, "", "incident"},
		{[]int{504, 409}, "", "incident"},
		{[]int{504, 409}, `,"statusRequest":{"url":"$/status/{{key}}"}`, "completed"},
		{[]int{504, 422}, "", "incident"},
		{[]int{504, 422}, `,"statusRequest":{"url":"$/status/{{key}}"}`, "completed"},
		{[]int{409}, "", "error"},
	} {
		for _, headers := range []string{"", anyErrorIsARefusal} {
			t.Run(fmt.Sprint(c.answers), func(t *testing.T) {
				s, posts := newService(t), 0
				s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
					if r.Method == nethttp.MethodPost {
						w.WriteHeader(c.answers[min(posts, len(c.answers)-1)])
						posts++
					}
					return true
				}
				g, client := sdktest.NewGateway(t)
				defer sdktest.Run(t, client, hasty())()
				if end := ended(t, g, s.add(g, `{"method":"POST","url":"$/pay","idempotent":true`+c.more+`}`, headers)); end.State != c.state {
					t.Errorf("%+v, want %s; the service got %v", end, c.state, s.requests())
				}
			})
		}
	}
}

func TestNothingIsSentThatTheEngineDoesNotKnowOf(t *testing.T) {
	s := newService(t)
	g, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, hasty())()
	g.Fail("SetVariables", codes.PermissionDenied)
	job := s.add(g, `{"method":"POST","url":"$/pay"}`, "")
	if end := ended(t, g, job); end.State != "incident" || s.posts() != 0 {
		t.Fatalf("%+v; the service got %v", end, s.requests())
	}
	g.Fail("SetVariables", codes.OK)
	g.Retry(job, 1)
	if end := ended(t, g, job); end.State != "completed" || s.posts() != 1 {
		t.Errorf("%+v; the service got %v", end, s.requests())
	}
}

// A request that surely did nothing leaves no doubt behind, also where a gateway drops the variables of a failure.
func TestWhatWasNotTakenIsSentAgain(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
		if len(s.seen) == 1 {
			w.WriteHeader(nethttp.StatusTooManyRequests)
		}
		return true
	}
	g, client := sdktest.NewGateway(t, sdktest.DroppingFailVariables())
	defer sdktest.Run(t, client, hasty())()
	if end := ended(t, g, s.add(g, `{"method":"POST","url":"$/pay"}`, "")); end.State != "completed" || s.posts() != 2 {
		t.Errorf("%+v; the service got %v", end, s.requests())
	}
}

// withClaims connects to a test gateway and adds what a payhub engine has beyond Zeebe: keys that can be claimed once.
func withClaims(t *testing.T) (*sdktest.Gateway, *sdk.Client) {
	t.Helper()
	g, err := sdktest.Serve("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var claimed sync.Map
	client, err := sdk.Dial(g.Address(), sdk.WithLongPoll(300*time.Millisecond), sdk.WithGRPC(grpc.WithChainUnaryInterceptor(
		func(ctx context.Context, method string, request, reply any, c *grpc.ClientConn, next grpc.UnaryInvoker, o ...grpc.CallOption) error {
			bind, ok := request.(*enginepb.BindRequest)
			if !ok {
				return next(ctx, method, request, reply, c, o...)
			}
			_, taken := claimed.LoadOrStore(bind.Key.Key, true)
			reply.(*enginepb.BindResponse).Bound = !taken
			return nil
		})))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(client.Close(), g.Close()); err != nil {
			t.Error(err)
		}
	})
	return g, client
}

// A proxy times out while the service still works on the request, which the status request does not show yet.
func TestNotFoundDoesNotAllowASecondPost(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
		if r.Method == nethttp.MethodPost {
			w.WriteHeader(nethttp.StatusGatewayTimeout)
		}
		return r.Method == nethttp.MethodPost
	}
	g, client := withClaims(t)
	defer sdktest.Run(t, client, hasty())()
	job := s.add(g, `{"method":"POST","url":"$/pay","statusRequest":{"url":"$/status/{{key}}"}}`, "")
	for i, reset := range []string{`null`, `{"cleared":2}`, `{"cleared":3}`} {
		if end := ended(t, g, job); end.State != "incident" || s.posts() != i+1 || !strings.Contains(end.Message, "payhubAttempt to "+reset) {
			t.Fatalf("%+v; the service got %v", end, s.requests())
		}
		// The operator follows the incident's message.
		if _, err := g.SetVariables(t.Context(), &gatewaypb.SetVariablesRequest{
			ElementInstanceKey: 2, Local: true, Variables: `{"payhubAttempt":` + reset + `}`,
		}); err != nil {
			t.Fatal(err)
		}
		g.Retry(job, 2)
	}
	ended(t, g, job)
}

// roundTrip is a function as a transport.
type roundTrip func(*nethttp.Request) (*nethttp.Response, error)

func (f roundTrip) RoundTrip(r *nethttp.Request) (*nethttp.Response, error) { return f(r) }

// The first worker stalls after its status request, and resumes when a second one has sent the request.
func TestAWorkerThatLostItsLeaseDoesNotSend(t *testing.T) {
	s, stalled, resume := newService(t), make(chan struct{}), make(chan struct{})
	var calls atomic.Int32
	transport := roundTrip(func(r *nethttp.Request) (*nethttp.Response, error) {
		response, err := s.Client().Transport.RoundTrip(r)
		if calls.Add(1) == 1 {
			close(stalled)
			<-resume
		}
		return response, err
	})
	g, client := withClaims(t)
	stop := sdktest.Run(t, client, http.Handlers(http.Options{Hosts: []string{"*"}, Transport: transport})[0])
	job := s.add(g, `{"method":"POST","url":"$/pay","statusRequest":{"url":"$/status/{{key}}"}}`, "")
	<-stalled
	g.Expire(job)
	end := ended(t, g, job)
	close(resume)
	stop() // waits for the first worker
	if end.State != "completed" || s.posts() != 1 {
		t.Errorf("%+v; the service got %v", end, s.requests())
	}
}

func TestAPostWithAKnownOutcomeCanBeRetried(t *testing.T) {
	const retry = `{"errorExpression":"=if error != null then jobError(\"again\", {}, 2, duration(\"PT0.001S\")) else null"}`
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
		w.WriteHeader([]int{429, 423, 200}[min(len(s.seen), 3)-1])
		return true
	}
	g, client := withClaims(t)
	defer sdktest.Run(t, client, hasty())()
	if end := ended(t, g, s.add(g, `{"method":"POST","url":"$/pay"}`, retry)); end.State != "completed" || s.posts() != 3 {
		t.Errorf("%+v; the service got %v", end, s.requests())
	}
}
