package ops

import (
	"bytes"
	"encoding/json"
	"slices"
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
	Shortened  EventKind = "SHORTENED"          // finished work before this point was dropped; Value lists OmittedSteps
	Renamed    EventKind = "RENAMED"            // a migration gave an element instance another element id; reading folds it into Entered
	Taken      EventKind = "FLOW_TAKEN"         // a sequence flow was taken; it has no time, and only Finder.SequenceFlows reads it
)

// marks are the first letters of lines, by kind.
var marks = map[EventKind]byte{
	Entered: 'a', Left: 'c', Destroyed: 't', Set: 'v', Failed: 'f', Raised: 'i', Resolved: 'r', Correlated: 'm', Shortened: 'x', Renamed: 'g',
	Taken: 's',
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
	f := lineFields(line[1:])
	at, err := strconv.ParseInt(f[0], 10, 64)
	e = Event{Kind: kinds[line[0]], At: at, ElementID: f[1], Type: f[2], Key: absolute(f[3], instance), ScopeKey: absolute(f[4], instance)}
	if name := f[5]; name != "" {
		_ = json.Unmarshal([]byte(name), &e.Name) // Append wrote it
	}
	if value := f[6]; value != "" {
		e.Value = json.RawMessage(value)
	}
	return e, err == nil
}

// lineFields splits a line at its tabs. The fields that Append left out are empty.
func lineFields(line string) (fields [7]string) {
	line = strings.TrimSuffix(line, "\n")
	for i := range 6 {
		fields[i], line, _ = strings.Cut(line, "\t")
	}
	fields[6] = line
	return fields
}

func absolute(text string, instance int64) int64 {
	if text == "" {
		return 0
	}
	offset, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return instance + offset
}

// readHistory reads the lines of an instance, in order, and names the element where only its key is written.
func readHistory(text string, instance int64) []Event {
	events := slices.Grow([]Event(nil), strings.Count(text, "\n"))
	elements := map[int64]int{} // the events that entered them
	for line := range strings.Lines(text) {
		e, ok := lineEvent(line, instance)
		if !ok || e.Kind == Taken {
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
	type identity struct {
		key     int64 // 0 in the histories of the first release
		element string
	}
	var steps []Step
	active := map[identity][]int{} // indexes into steps, oldest first
	for _, e := range events {
		id := identity{e.Key, e.ElementID}
		switch e.Kind {
		case Entered:
			active[id] = append(active[id], len(steps))
			steps = append(steps, Step{Key: e.Key, ScopeKey: e.ScopeKey, ElementID: e.ElementID, Type: e.Type, State: Active.String(), EnteredAt: e.At})
		case Left, Destroyed:
			if open := active[id]; len(open) > 0 {
				steps[open[0]].State, steps[open[0]].LeftAt = string(e.Kind), e.At
				active[id] = open[1:]
			}
		}
	}
	return steps
}
