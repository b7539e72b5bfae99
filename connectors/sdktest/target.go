package sdktest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

// Target is a double of what a connector calls. It counts what was done, and can be told to fail in the ways in which
// real systems and networks do.
type Target interface {
	// URL is where it is; "" for a double that is called in the same process.
	URL() string
	// Next says what becomes of the next requests that would change something, one after the other.
	Next(...Fault)
	// Silence makes questions about earlier requests fail until it is called with false.
	Silence(bool)
	// Seen is what happened so far.
	Seen() Seen
	// Close ends it.
	Close()
}

// Seen is what a target was asked for and did.
type Seen struct {
	Effects map[string]int // how often something was done, by idempotency key
	Sends   int            // requests that would change something, repeats included
	Blind   int            // of these, those sent again after an answer that was lost, before asking
	Asked   int            // questions about earlier requests
	Keys    []string       // all different keys of requests
	Heard   string         // what the requests said: header Authorization and bodies
}

// Total is how often anything was done.
func (s Seen) Total() (n int) {
	for _, times := range s.Effects {
		n += times
	}
	return n
}

// Fault is what goes wrong with a request that would change something.
type Fault struct {
	Kind FaultKind
	// Hook is called when the fault strikes: before the effect for LostRequest and Held, else after it.
	Hook func()
	// Release ends Held and Slow; nil is never, until the target is closed.
	Release <-chan struct{}
}

// FaultKind is a way to fail.
type FaultKind int

// The faults.
const (
	None        FaultKind = iota
	LostRequest           // nothing is done, the connection breaks
	LostAnswer            // it is done, the connection breaks
	Held                  // waits for Release, then it is done and answered
	Slow                  // it is done, the answer waits for Release
	WrongAnswer           // it is done, the answer is about something else
	Echo                  // nothing is done; an error 500 repeats the request's credentials and body
	Overtaken             // an earlier copy is executed now, and this one gets a 400 with a code that no connector knows
)

// API is how a target's protocol says what the double must know. Nil functions are those of [Payments].
type API struct {
	// Send recognises a request that would change something, and its idempotency key ("" when it names none).
	Send func(r *http.Request, body []byte) (key string, ok bool)
	// Ask recognises a question about an earlier request.
	Ask func(r *http.Request, body []byte) (key string, ok bool)
	// Done answers a request that was carried out, now or before.
	Done func(w http.ResponseWriter, key string)
	// Unknown answers a question about a key that was never used.
	Unknown func(w http.ResponseWriter, key string)
}

// Payments is the protocol of the kit's own target: POST /payments with the header Idempotency-Key does something once
// per key, GET /payments/{key} asks for it. Both answer {"id":"…","key":"…"}; an unknown key is 404.
func Payments() API {
	return API{
		Send: func(r *http.Request, _ []byte) (string, bool) {
			return r.Header.Get("Idempotency-Key"), r.Method == http.MethodPost && r.URL.Path == "/payments"
		},
		Ask: func(r *http.Request, _ []byte) (string, bool) {
			key, ok := strings.CutPrefix(r.URL.Path, "/payments/")
			return key, ok && r.Method == http.MethodGet
		},
		Done: func(w http.ResponseWriter, key string) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(map[string]string{"id": "p-" + key, "key": key}) // the caller is gone when this fails
		},
		Unknown: func(w http.ResponseWriter, _ string) { http.Error(w, "no such payment", http.StatusNotFound) },
	}
}

// anyRead is the default protocol for a read-only subject. It responds to any request as [Payments] does, with the last segment of the
// path as the key.
func anyRead() API {
	return API{Send: func(r *http.Request, _ []byte) (string, bool) { return path.Base(r.URL.Path), true }}
}

// NewTarget starts a target on a free port of the loopback interface.
func NewTarget(api API) (Target, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	standard := Payments()
	if api.Send == nil {
		api.Send = standard.Send
	}
	if api.Ask == nil {
		api.Ask = standard.Ask
	}
	if api.Done == nil {
		api.Done = standard.Done
	}
	if api.Unknown == nil {
		api.Unknown = standard.Unknown
	}
	t := &httpTarget{
		api: api, url: "http://" + listener.Addr().String(), closed: make(chan struct{}), served: make(chan error, 1),
		seen: Seen{Effects: map[string]int{}}, doubtful: map[string]bool{},
	}
	t.server = &http.Server{Handler: t, ReadHeaderTimeout: 10 * time.Second}
	go func() { t.served <- t.server.Serve(listener) }()
	return t, nil
}

type httpTarget struct {
	api    API
	url    string
	server *http.Server
	closed chan struct{}
	served chan error

	mu       sync.Mutex
	faults   []Fault
	silent   bool
	seen     Seen
	doubtful map[string]bool // keys whose last answer is lost, and nobody has asked since
}

func (t *httpTarget) URL() string { return t.url }

func (t *httpTarget) Next(faults ...Fault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.faults = append(t.faults, faults...)
}

func (t *httpTarget) Silence(silent bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.silent = silent
}

func (t *httpTarget) Seen() Seen {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.seen
	s.Effects, s.Keys = maps.Clone(s.Effects), slices.Clone(s.Keys)
	return s
}

func (t *httpTarget) Close() {
	close(t.closed)
	_ = t.server.Close() // what is under way breaks, as it should
	<-t.served
}

// ServeHTTP implements http.Handler.
func (t *httpTarget) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(io.LimitReader(r.Body, 1<<20))
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	t.mu.Lock()
	t.seen.Heard += r.Header.Get("Authorization") + "\n" + string(body) + "\n"
	t.mu.Unlock()
	if key, ok := t.api.Send(r, body); ok {
		t.send(w, r, key, body)
		return
	}
	if key, ok := t.api.Ask(r, body); ok {
		t.ask(w, key)
		return
	}
	http.NotFound(w, r)
}

func (t *httpTarget) ask(w http.ResponseWriter, key string) {
	t.mu.Lock()
	t.seen.Asked++
	silent, done := t.silent, t.seen.Effects[key] > 0
	if !silent {
		delete(t.doubtful, key)
	}
	t.mu.Unlock()
	switch {
	case silent:
		panic(http.ErrAbortHandler)
	case done:
		t.api.Done(w, key)
	default:
		t.api.Unknown(w, key)
	}
}

func (t *httpTarget) send(w http.ResponseWriter, r *http.Request, key string, body []byte) {
	fault := t.arrive(key)
	switch fault.Kind {
	case LostRequest:
		fault.strike()
		panic(http.ErrAbortHandler)
	case Held:
		fault.strike()
		t.wait(fault.Release)
	case Echo:
		fault.strike()
		http.Error(w, fmt.Sprintf("cannot: %s %s", r.Header.Get("Authorization"), body), http.StatusInternalServerError)
		return
	}
	key = t.effect(key)
	switch fault.Kind {
	case LostAnswer:
		fault.strike()
		panic(http.ErrAbortHandler)
	case Slow:
		fault.strike()
		t.wait(fault.Release)
	case Overtaken:
		fault.strike()
		http.Error(w, `{"code":"kit.unlisted","errorCode":"kit.unlisted"}`, http.StatusBadRequest)
		return
	case WrongAnswer:
		fault.strike()
		t.api.Done(w, "of-somebody-else")
		return
	}
	t.api.Done(w, key)
}

// arrive counts a request and takes its fault.
func (t *httpTarget) arrive(key string) (fault Fault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.seen.Sends++
	if t.doubtful[key] {
		t.seen.Blind++
	}
	if name := cmp.Or(key, "(none)"); !slices.Contains(t.seen.Keys, name) {
		t.seen.Keys = append(t.seen.Keys, name)
	}
	if len(t.faults) > 0 {
		fault, t.faults = t.faults[0], t.faults[1:]
	}
	switch fault.Kind { // from now on: a question that overtakes the effect is asked all the same
	case LostAnswer, Slow, WrongAnswer:
		t.doubtful[key] = true
	}
	return fault
}

// effect does it, once per key; without a key, each time. It gives the key under which it is known.
func (t *httpTarget) effect(key string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if key == "" {
		key = fmt.Sprintf("without-key-%d", t.seen.Sends)
	}
	if t.seen.Effects[key] == 0 {
		t.seen.Effects[key] = 1
	}
	return key
}

func (t *httpTarget) wait(release <-chan struct{}) {
	select {
	case <-release:
	case <-t.closed:
		panic(http.ErrAbortHandler)
	}
}

func (f Fault) strike() {
	if f.Hook != nil {
		f.Hook()
	}
}
