package amstest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"

	"github.com/payhub/payhub/adapters/ams"
)

// Fault is what goes wrong with one request that reserves or moves money.
type Fault string

// The faults.
const (
	// FaultCutBefore: the connection ends before anything is sent.
	FaultCutBefore Fault = "cut before it was sent"
	// FaultCutAfter: the request is carried out and its answer lost.
	FaultCutAfter Fault = "cut after it was sent"
	// FaultError: the request is carried out and answered with an error of the server.
	FaultError Fault = "5xx after the effect"
	// FaultSlow: the request is carried out and answered after the caller has given up.
	FaultSlow Fault = "answer past the deadline"
	// FaultLate: the request is on its way when its connection is lost, and arrives after what was sent behind it.
	FaultLate Fault = "overtaken by what came later"
)

// errCut is what a caller sees of a broken connection.
var errCut = errors.New("connection reset by the kit")

// Network is the way between an adapter and its system, on which the kit makes faults. The zero value makes none.
type Network struct {
	mu     sync.Mutex
	armed  Fault
	giveUp func() // cancels the caller that armed the fault
	late   []func()
	random *rand.Rand
	share  float64
	// response, while it is set, is sent in place of the system's.
	response atomic.Pointer[errorResponse]
}

// Storm makes faults at random on a share (0 to 1) of what follows, the same for the same seed and order; a share of zero ends it.
func (n *Network) Storm(seed uint64, share float64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.random, n.share = rand.New(rand.NewPCG(seed, 2)), share
}

var storm = []Fault{FaultCutBefore, FaultCutAfter, FaultError, FaultLate, FaultSlow}

// Arrive lets requests arrive that were overtaken.
func (n *Network) Arrive() { n.arrive() }

// Networked is a Subject whose system is reached over HTTP: its client sends through Around. The kit makes faults there; for any
// other subject it makes them between the caller and the System.
type Networked interface {
	Network() *Network
}

// arm makes the next request fail. FaultSlow calls giveUp, unless it is nil.
func (n *Network) arm(f Fault, giveUp func()) {
	n.mu.Lock()
	n.armed, n.giveUp = f, giveUp
	n.mu.Unlock()
}

// timeOut ends the caller's wait at once. A real deadline could also pass before the request, on a machine that stalls.
func (n *Network) timeOut() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.giveUp != nil {
		n.giveUp()
	}
	return context.DeadlineExceeded
}

func (n *Network) take() Fault {
	n.mu.Lock()
	defer n.mu.Unlock()
	f := n.armed
	n.armed = ""
	if f == "" && n.share > 0 && n.random.Float64() < n.share {
		f = storm[n.random.IntN(len(storm))]
	}
	return f
}

func (n *Network) postpone(send func()) {
	n.mu.Lock()
	n.late = append(n.late, send)
	n.mu.Unlock()
}

// arrive lets late requests arrive.
func (n *Network) arrive() {
	n.mu.Lock()
	late := n.late
	n.late = nil
	n.mu.Unlock()
	for _, send := range late {
		send()
	}
}

// Around makes the network's faults on every request through base that changes something: each that is not a GET and that
// changes does not rule out. Nil changes rules nothing out.
func (n *Network) Around(base http.RoundTripper, changes func(*http.Request) bool) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		read := r.Method == http.MethodGet || changes != nil && !changes(r)
		if response := n.response.Load(); response != nil && (response.reads || !read) {
			return response.to(r)
		}
		if read {
			return base.RoundTrip(r)
		}
		switch n.take() {
		case FaultCutBefore:
			if trace := httptrace.ContextClientTrace(r.Context()); trace != nil && trace.GetConn != nil {
				trace.GetConn(r.URL.Host) // A real transport reports its attempt to connect.
			}
			return nil, errors.Join(errCut, closeBody(r))
		case FaultCutAfter:
			answer, err := base.RoundTrip(r)
			return nil, errors.Join(errCut, err, discard(answer))
		case FaultError:
			answer, err := base.RoundTrip(r)
			if err != nil {
				return nil, err
			}
			if err := discard(answer); err != nil {
				return nil, err
			}
			return &http.Response{
				Status: "502 Bad Gateway", StatusCode: http.StatusBadGateway, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: r,
				Header: http.Header{"Content-Type": {"text/html"}}, Body: io.NopCloser(bytes.NewBufferString("<html>Bad Gateway</html>")),
			}, nil
		case FaultSlow:
			answer, err := base.RoundTrip(r.WithContext(context.WithoutCancel(r.Context())))
			return nil, errors.Join(n.timeOut(), err, discard(answer))
		case FaultLate:
			return nil, n.delay(base, r)
		default:
			return base.RoundTrip(r)
		}
	})
}

// delay keeps a request back. For its sender it was under way.
func (n *Network) delay(base http.RoundTripper, r *http.Request) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	copied := r.Clone(context.Background())
	copied.Body = io.NopCloser(bytes.NewReader(body))
	n.postpone(func() {
		answer, err := base.RoundTrip(copied)
		if err == nil {
			_ = discard(answer) // nobody waits for it
		}
	})
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{})
	}
	return errors.Join(errCut, r.Body.Close())
}

func closeBody(r *http.Request) error {
	if r.Body == nil {
		return nil
	}
	return r.Body.Close()
}

func discard(answer *http.Response) error {
	if answer == nil {
		return nil
	}
	_, err := io.Copy(io.Discard, answer.Body)
	return errors.Join(err, answer.Body.Close())
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// disturbed makes the network's faults between a caller and a System that has no network of its own.
type disturbed struct {
	ams.System
	network *Network
}

func (d disturbed) through(ctx context.Context, do func(context.Context) ams.Outcome[ams.Receipt]) ams.Outcome[ams.Receipt] {
	lost := func() ams.Outcome[ams.Receipt] { return ams.Unknown[ams.Receipt](errCut) }
	switch d.network.take() {
	case FaultCutBefore:
		return ams.NotSent[ams.Receipt](errCut)
	case FaultCutAfter, FaultError:
		do(ctx)
		return lost()
	case FaultSlow:
		do(context.WithoutCancel(ctx))
		return ams.Unknown[ams.Receipt](d.network.timeOut())
	case FaultLate:
		d.network.postpone(func() { do(context.WithoutCancel(ctx)) })
		return lost()
	default:
		return do(ctx)
	}
}

func (d disturbed) Hold(ctx context.Context, r ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return d.through(ctx, func(ctx context.Context) ams.Outcome[ams.Receipt] { return d.System.Hold(ctx, r) })
}

func (d disturbed) Book(ctx context.Context, r ams.BookRequest) ams.Outcome[ams.Receipt] {
	return d.through(ctx, func(ctx context.Context) ams.Outcome[ams.Receipt] { return d.System.Book(ctx, r) })
}

func (d disturbed) Release(ctx context.Context, r ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	return d.through(ctx, func(ctx context.Context) ams.Outcome[ams.Receipt] { return d.System.Release(ctx, r) })
}

func (d disturbed) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return d.through(ctx, func(ctx context.Context) ams.Outcome[ams.Receipt] { return d.System.Credit(ctx, r) })
}

func (d disturbed) Reverse(ctx context.Context, r ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return d.through(ctx, func(ctx context.Context) ams.Outcome[ams.Receipt] { return d.System.Reverse(ctx, r) })
}
