// Package cassette records what a connector says over HTTP and plays it back, so that a job can be tried again without
// its target. A cassette is a JSON file that people can read and change. It holds no header of a request, no cookie, and
// no secret that it was told of; bodies are kept as they are, so that a cassette made with real customers is as personal
// as they are.
package cassette

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/payhub/payhub/connectors/sdk/secret"
)

// Tape is the content of a cassette.
type Tape struct {
	Version   int        `json:"version"` // 1
	Exchanges []Exchange `json:"exchanges"`
}

// Exchange is one request and its answer. Requests are told apart by method, path with query, and body; the host may be
// another when it is played.
type Exchange struct {
	Method   string `json:"method"`
	Path     string `json:"path"`
	Body     string `json:"body,omitempty"`
	Response Answer `json:"response"`
}

// Answer is what came back: an answer, or why there is none.
type Answer struct {
	Status  int                 `json:"status,omitempty"`
	Headers map[string][]string `json:"headers,omitempty"`
	Body    string              `json:"body,omitempty"`
	Error   string              `json:"error,omitempty"`
}

// Environment variables that a connector's process is told by what to do; see [FromEnv].
const (
	EnvRecord = "PAYHUB_CASSETTE_RECORD"
	EnvReplay = "PAYHUB_CASSETTE_REPLAY"
)

// FromEnv is next, with a recorder in front when PAYHUB_CASSETTE_RECORD names a file, or a player of the file that
// PAYHUB_CASSETTE_REPLAY names. Nil is http.DefaultTransport.
func FromEnv(next http.RoundTripper, seen *secret.Redactor) (http.RoundTripper, error) {
	if next == nil {
		next = http.DefaultTransport
	}
	if file := os.Getenv(EnvReplay); file != "" {
		return Play(file)
	}
	if file := os.Getenv(EnvRecord); file != "" {
		return Record(file, next, seen), nil
	}
	return next, nil
}

// Record passes requests on and writes the cassette anew after each exchange. What the redactor knows is taken out.
func Record(file string, next http.RoundTripper, seen *secret.Redactor) http.RoundTripper {
	return &recorder{file: file, next: next, seen: seen, tape: Tape{Version: 1}}
}

type recorder struct {
	file string
	next http.RoundTripper
	seen *secret.Redactor
	mu   sync.Mutex
	tape Tape
}

// RoundTrip implements http.RoundTripper.
func (r *recorder) RoundTrip(request *http.Request) (*http.Response, error) {
	exchange, request, err := read(request)
	if err != nil {
		return nil, err
	}
	response, err := r.next.RoundTrip(request)
	if err != nil {
		exchange.Response.Error = err.Error()
		return nil, errors.Join(err, r.keep(exchange))
	}
	body, err := io.ReadAll(response.Body)
	if closed := response.Body.Close(); err == nil {
		err = closed
	}
	if err != nil {
		exchange.Response.Error = err.Error()
		return nil, errors.Join(err, r.keep(exchange))
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	headers := maps.Clone(response.Header)
	for _, name := range []string{"Set-Cookie", "Date", "Content-Length"} {
		delete(headers, name)
	}
	exchange.Response = Answer{Status: response.StatusCode, Headers: headers, Body: string(body)}
	return response, r.keep(exchange)
}

func (r *recorder) keep(e Exchange) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !utf8.ValidString(e.Body) || !utf8.ValidString(e.Response.Body) {
		return fmt.Errorf("cassette: %s %s has a body that is not text", e.Method, e.Path)
	}
	r.tape.Exchanges = append(r.tape.Exchanges, e)
	text, err := json.MarshalIndent(r.tape, "", "  ")
	if err != nil {
		return fmt.Errorf("cassette: %w", err)
	}
	if err := os.WriteFile(r.file, append([]byte(r.seen.Redact(string(text))), '\n'), 0o600); err != nil {
		return fmt.Errorf("cassette: %w", err)
	}
	return nil
}

// read takes a request's body without taking it away.
func read(request *http.Request) (Exchange, *http.Request, error) {
	e := Exchange{Method: request.Method, Path: request.URL.RequestURI()}
	if request.Body == nil {
		return e, request, nil
	}
	body, err := io.ReadAll(request.Body)
	_ = request.Body.Close() // it was read, or cannot be
	if err != nil {
		return e, nil, fmt.Errorf("cassette: the request's body: %w", err)
	}
	e.Body = string(body)
	request = request.Clone(request.Context())
	request.Body = io.NopCloser(bytes.NewReader(body))
	return e, request, nil
}

// ErrNotRecorded means that a cassette has no answer to a request, or gave all that it has.
var ErrNotRecorded = errors.New("the cassette has no response to this request")

// Play answers from a cassette: each exchange once, in the order of recording among equal requests. Nothing goes out.
func Play(file string) (http.RoundTripper, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cassette: %w", err)
	}
	p := &player{}
	if err := json.Unmarshal(text, &p.tape); err != nil || p.tape.Version != 1 {
		return nil, fmt.Errorf("cassette: %s is not a cassette of version 1: %v", file, err)
	}
	return p, nil
}

type player struct {
	mu   sync.Mutex
	tape Tape
}

// RoundTrip implements http.RoundTripper.
func (p *player) RoundTrip(request *http.Request) (*http.Response, error) {
	asked, request, err := read(request)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	at := slices.IndexFunc(p.tape.Exchanges, func(e Exchange) bool {
		return e.Method == asked.Method && e.Path == asked.Path && e.Body == asked.Body
	})
	if at < 0 {
		return nil, fmt.Errorf("%w: %s %s", ErrNotRecorded, asked.Method, asked.Path)
	}
	answer := p.tape.Exchanges[at].Response
	p.tape.Exchanges = slices.Delete(p.tape.Exchanges, at, at+1)
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return &http.Response{
		Status: fmt.Sprintf("%d %s", answer.Status, http.StatusText(answer.Status)), StatusCode: answer.Status,
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: maps.Clone(http.Header(answer.Headers)),
		Body: io.NopCloser(bytes.NewReader([]byte(answer.Body))), ContentLength: int64(len(answer.Body)), Request: request,
	}, nil
}
