package ops

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
)

// EventKind says what happened in an instance.
type EventKind string

// The kinds of events.
const (
	Entered    EventKind = "ENTERED"            // an element instance came to be
	Left       EventKind = "COMPLETED"          // it completed
	Destroyed  EventKind = "TERMINATED"         // it was terminated
	Set        EventKind = "VARIABLE"           // a variable got a value
	Failed     EventKind = "JOB_FAILED"         // a worker gave up an attempt; Value says why
	Raised     EventKind = "INCIDENT"           // it waits for a person from here on; Value says why
	Resolved   EventKind = "INCIDENT_RESOLVED"  // it goes on
	Correlated EventKind = "MESSAGE_CORRELATED" // a message reached it
	Shortened  EventKind = "SHORTENED"          // a long history: what was over by then is no longer all there
	Renamed    EventKind = "RENAMED"            // a migration gave an element instance another element id; reading folds it into Entered
)

// marks are the first letters of lines, by kind.
var marks = map[EventKind]byte{
	Entered: 'a', Left: 'c', Destroyed: 't', Set: 'v', Failed: 'f', Raised: 'i', Resolved: 'r', Correlated: 'm', Shortened: 'x', Renamed: 'g',
}

var kinds = func() (k [256]EventKind) {
	for kind, mark := range marks {
		k[mark] = kind
	}
	return k
}()

// Event is one line of an instance's history.
type Event struct {
	Kind EventKind `json:"kind"`
	At   int64     `json:"at"` // ms since the epoch
	// ElementID is where it happened. Of a variable it is the element that the variable belongs to, empty for the
	// instance's own.
	ElementID string `json:"elementId,omitempty"`
	// Type is the element's, or an incident's error type, or a job's type.
	Type string `json:"type,omitempty"`
	// Key is that of the element instance, variable, job, incident or message.
	Key int64 `json:"key,string,omitempty"`
	// ScopeKey is the element instance around it.
	ScopeKey int64 `json:"scopeKey,string,omitempty"`
	// Name is that of a variable or message.
	Name string `json:"name,omitempty"`
	// Value is a variable's, a message's correlation key, or the text of an error.
	Value json.RawMessage `json:"value,omitempty"`
}

// Append adds the event to the text that holds the history of an instance: a line of mark and time, element, type, key,
// scope, name and value, with tabs between them, without the empty ones at its end. Keys are relative to the instance's.
func (e *Event) Append(text []byte, instance int64) []byte {
	text = append(text, marks[e.Kind])
	text = strconv.AppendInt(text, e.At, 10)
	text = append(append(text, '\t'), e.ElementID...)
	text = append(append(text, '\t'), e.Type...)
	text = appendRelative(append(text, '\t'), e.Key, instance)
	text = appendRelative(append(text, '\t'), e.ScopeKey, instance)
	text = append(text, '\t')
	if e.Name != "" {
		text = append(text, jsonText(e.Name)...)
	}
	value := e.Value
	if bytes.IndexByte(value, '\n') >= 0 {
		var compact bytes.Buffer
		if json.Compact(&compact, value) == nil {
			value = compact.Bytes()
		}
	}
	text = append(append(text, '\t'), value...)
	return append(bytes.TrimRight(text, "\t"), '\n')
}

func appendRelative(text []byte, key, instance int64) []byte {
	if key == 0 {
		return text
	}
	return strconv.AppendInt(text, key-instance, 10)
}

// jsonText is a text as a JSON string.
func jsonText(text string) json.RawMessage {
	quoted, err := json.Marshal(text)
	if err != nil { // a string always has a JSON form
		return json.RawMessage(`""`)
	}
	return quoted
}

// lineEvent reads a line of Append.
func lineEvent(line string, instance int64) (e Event, ok bool) {
	if line == "" || kinds[line[0]] == "" {
		return e, false
	}
	fields := strings.SplitN(line[1:], "\t", 7)
	field := func(i int) string {
		if i < len(fields) {
			return fields[i]
		}
		return ""
	}
	at, err := strconv.ParseInt(fields[0], 10, 64)
	e = Event{Kind: kinds[line[0]], At: at, ElementID: field(1), Type: field(2), Key: absolute(field(3), instance), ScopeKey: absolute(field(4), instance)}
	if name := field(5); name != "" {
		_ = json.Unmarshal([]byte(name), &e.Name) // Append wrote it
	}
	if value := field(6); value != "" {
		e.Value = json.RawMessage(value)
	}
	return e, err == nil
}

func absolute(text string, instance int64) int64 {
	offset, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return instance + offset
}

// readHistory reads the lines of an instance, in order, and names the element where only its key is written.
func readHistory(text string, instance int64) []Event {
	var events []Event
	elements := map[int64]int{} // the events that entered them
	for line := range strings.Lines(text) {
		e, ok := lineEvent(strings.TrimSuffix(line, "\n"), instance)
		if !ok {
			continue
		}
		if e.Kind == Renamed {
			if i, known := elements[e.Key]; known {
				events[i].ElementID = e.ElementID
			}
			continue
		}
		about := e.Key
		if e.Kind == Set {
			about = e.ScopeKey
		}
		if i, known := elements[about]; known && e.ElementID == "" {
			e.ElementID = events[i].ElementID
			if e.Kind != Set {
				e.Type, e.ScopeKey = events[i].Type, events[i].ScopeKey
			}
		}
		if e.Kind == Entered && e.Key != 0 {
			elements[e.Key] = len(events)
		}
		events = append(events, e)
	}
	return events
}

// stepsOf tells from a history which elements an instance went through.
func stepsOf(events []Event) []Step {
	var steps []Step
	for _, e := range events {
		switch e.Kind {
		case Entered:
			steps = append(steps, Step{Key: e.Key, ScopeKey: e.ScopeKey, ElementID: e.ElementID, Type: e.Type, State: Active.String(), EnteredAt: e.At})
		case Left, Destroyed:
			for i := range steps {
				if steps[i].Key == e.Key && steps[i].ElementID == e.ElementID && steps[i].LeftAt == 0 {
					steps[i].State, steps[i].LeftAt = string(e.Kind), e.At
					break
				}
			}
		}
	}
	return steps
}
