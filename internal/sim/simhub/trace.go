package simhub

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// Event is one thing that happened in the scheme.
type Event struct {
	N      int       `json:"n"`
	At     time.Time `json:"at"`
	What   string    `json:"what"` // received, delivered, failed, a kind of fault, or what the hub did
	From   string    `json:"from,omitempty"`
	To     string    `json:"to,omitempty"`
	Method string    `json:"method,omitempty"`
	Path   string    `json:"path,omitempty"`
	Code   string    `json:"code,omitempty"` // of the error it was answered with
	Note   string    `json:"note,omitempty"`
}

// String is an event in one line, as two traces are compared.
func (e Event) String() string {
	return fmt.Sprintf("%d %s %s %s>%s %s %s %s %s", e.N, e.At.UTC().Format(time.RFC3339Nano), e.What, e.From, e.To, e.Method, e.Path, e.Code, e.Note)
}

func eventOf(what string, m Message, problem *fspiop.Error) Event {
	e := Event{What: what, From: m.Header.Get(fspiop.HeaderSource), To: m.Header.Get(fspiop.HeaderDestination), Method: m.Method, Path: m.Path}
	if problem != nil {
		e.Code, e.Note = problem.Code, problem.Description
	}
	return e
}

// mostEvents bounds the trace; older events are forgotten.
const mostEvents = 20000

// Trace is what happened, the newest mostEvents of it. It is safe for concurrent use.
type Trace struct {
	mu     sync.Mutex
	n      int
	events []Event
}

// Add puts an event at the end, with the next number.
func (t *Trace) Add(at time.Time, e Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.n++
	e.N, e.At = t.n, at
	if len(t.events) == mostEvents {
		t.events = slices.Clone(t.events[mostEvents/2:])
	}
	t.events = append(t.events, e)
}

// Events are those after the one with this number; 0 is all that are kept.
func (t *Trace) Events(after int) []Event {
	t.mu.Lock()
	defer t.mu.Unlock()
	i, _ := slices.BinarySearchFunc(t.events, after, func(e Event, n int) int { return e.N - n - 1 })
	return append([]Event{}, t.events[i:]...) // none is no null in JSON
}
