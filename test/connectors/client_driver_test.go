//go:build integration || slow

package connectors

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"
)

// A driver is a program that calls one client library. It reads a command from each line of its input, and prints a line for each.

// clientCommand is a call of a library. Body is decoded into the library's own type, and Query has a list's parameters.
type clientCommand struct {
	Call    string            `json:"call"`
	ID      string            `json:"id"`
	Key     string            `json:"key"`
	Body    any               `json:"body"`
	Query   map[string]string `json:"query,omitempty"`
	Seconds int               `json:"seconds"`
	// Settings are those of a client for this command alone. It makes two attempts.
	Settings *clientSettings `json:"settings,omitempty"`
}

type clientSettings struct {
	URL       string `json:"url"`
	Key       string `json:"key"`
	TimeoutMs int    `json:"timeoutMs"`
}

// clientResult has the texts that the driver has read from the library's types: some fields of each object, or of the error.
type clientResult struct {
	Values []string
	Error  string
}

// fault handles one request in the proxy's place. hub passes a request on.
type fault func(w http.ResponseWriter, r *http.Request, hub http.Handler)

// seenRequest is one that has reached the proxy.
type seenRequest struct {
	key string
	at  time.Time
}

// faultyProxy gives its next requests one fault each.
type faultyProxy struct {
	hub http.Handler

	mu     sync.Mutex
	faults []fault
	seen   []seenRequest
}

func (p *faultyProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.seen = append(p.seen, seenRequest{r.Header.Get("Idempotency-Key"), time.Now()})
	var next fault
	if len(p.faults) > 0 {
		next, p.faults = p.faults[0], p.faults[1:]
	}
	p.mu.Unlock()
	if next == nil {
		p.hub.ServeHTTP(w, r)
		return
	}
	next(w, r, p.hub)
}

// reset returns the requests since the last call, and sets the next faults.
func (p *faultyProxy) reset(faults ...fault) []seenRequest {
	p.mu.Lock()
	defer p.mu.Unlock()
	seen := p.seen
	p.seen, p.faults = nil, slices.Clone(faults)
	return seen
}

func dropResponse(_ http.ResponseWriter, r *http.Request, hub http.Handler) {
	hub.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func dropKey(w http.ResponseWriter, r *http.Request, hub http.Handler) {
	r.Header.Del("Authorization")
	hub.ServeHTTP(w, r)
}

func dropPreference(w http.ResponseWriter, r *http.Request, hub http.Handler) {
	r.Header.Del("Prefer")
	hub.ServeHTTP(w, r)
}

// rejectWith responds as a gateway does: without the hub, and not in JSON.
func rejectWith(status int, retryAfter string) fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.Header().Set("Retry-After", retryAfter)
		http.Error(w, "<html>", status)
	}
}

// rejectInJSON responds as an API gateway does, whose errors have a code too.
func rejectInJSON(status int) fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"type":"about:blank","title":"No route","status":%d,"code":"not_found","detail":"no route"}`, status)
	}
}

// stall begins a response, and sends no more until the client gives up.
func stall(w http.ResponseWriter, r *http.Request, _ http.Handler) {
	_, _ = io.Copy(io.Discard, r.Body) // The server notices a closed connection only after the body.
	fmt.Fprint(w, `{"id":`)
	w.(http.Flusher).Flush()
	<-r.Context().Done()
}

// stayMute reads a request, and sends not even the headers of a response.
func stayMute(_ http.ResponseWriter, r *http.Request, _ http.Handler) {
	_, _ = io.Copy(io.Discard, r.Body) // The server notices a closed connection only after the body.
	<-r.Context().Done()
}

func rewrite(change func(body []byte) []byte) fault {
	return func(w http.ResponseWriter, r *http.Request, hub http.Handler) {
		r.Header.Del("Accept-Encoding")
		response := httptest.NewRecorder()
		hub.ServeHTTP(response, r)
		w.Header().Set("Content-Type", response.Header().Get("Content-Type"))
		w.WriteHeader(response.Code)
		_, _ = w.Write(change(response.Body.Bytes())) // The client's result shows a failure.
	}
}

var (
	truncate = rewrite(func(body []byte) []byte { return body[:len(body)/2] })
	// asLaterHub adds a field to each object that has an id, and gives the payment a kind that no release has.
	asLaterHub = rewrite(func(body []byte) []byte {
		body = bytes.ReplaceAll(body, []byte(`{"id":`), []byte(`{"addedLater":{"a":[1]},"id":`))
		return bytes.ReplaceAll(body, []byte(`"kind":"payout"`), []byte(`"kind":"barter"`))
	})
)

// driven is a running driver.
type driven struct {
	*testing.T
	// prefix makes the references of one language its own.
	prefix   string
	settings clientSettings
	proxy    *faultyProxy
	commands *json.Encoder
	results  *json.Decoder
}

func runClientCases(p project, language, hub, key string, command []string) {
	target, err := url.Parse(hub)
	if err != nil {
		p.Fatal(err)
	}
	proxy := &faultyProxy{hub: httputil.NewSingleHostReverseProxy(target)}
	server := httptest.NewUnstartedServer(proxy)
	server.Config.SetKeepAlivesEnabled(false) // Some HTTP clients repeat a request by themselves if its connection was an old one.
	server.Start()
	defer server.Close()

	driver := exec.CommandContext(p.Context(), command[0], command[1:]...)
	driver.Dir, driver.Env, driver.Stderr = p.dir, append(os.Environ(), "HUB_URL="+server.URL, "API_KEY="+key), p.Output()
	var input io.WriteCloser
	output, err := driver.StdoutPipe()
	if err == nil {
		input, err = driver.StdinPipe()
	}
	if err == nil {
		err = driver.Start()
	}
	if err != nil {
		p.Fatal(err)
	}
	commands, results := json.NewEncoder(input), json.NewDecoder(output)
	settings := clientSettings{URL: server.URL, Key: key, TimeoutMs: 30_000}
	for _, c := range clientCases {
		p.Run(c.name, func(t *testing.T) { c.run(driven{t, language + "-", settings, proxy, commands, results}) })
	}
	input.Close()
	if err := driver.Wait(); err != nil {
		p.Errorf("the driver ends with %v", err)
	}
}

// do runs a command whose first requests meet some faults. It returns the result, and the requests that the library has sent.
func (d driven) do(c clientCommand, faults ...fault) (result clientResult, sent []seenRequest) {
	d.Helper()
	d.proxy.reset(faults...)
	err := d.commands.Encode(c)
	if err == nil {
		err = d.results.Decode(&result)
	}
	if err != nil {
		d.Fatalf("%s: %v", c.Call, err)
	}
	return result, d.proxy.reset()
}
