package ops

import (
	"encoding/json"
	"slices"
	"strings"
)

const (
	// mostHistory is the size in bytes above which a history is shortened.
	mostHistory = 2 << 20
	// keptPast is how many bytes of finished work a shortened history keeps.
	keptPast = mostHistory / 2
	// largeLine is the size from which a past value of a variable is dropped before anything else.
	largeLine = 4 << 10
)

// OmittedSteps counts the finished instances of an element that a shortened history no longer lists.
type OmittedSteps struct {
	ElementID  string `json:"elementId"`
	Type       string `json:"type"`
	Completed  int64  `json:"completed"`
	Terminated int64  `json:"terminated"`
}

// omittedSteps returns the counts of a history's Shortened event.
func omittedSteps(events []Event) (omitted []OmittedSteps) {
	for i := range events {
		if events[i].Kind == Shortened {
			_ = json.Unmarshal(events[i].Value, &omitted) // earlier releases wrote no counts
		}
	}
	return omitted
}

// shortenFrom is the size above which a history is shortened next, given its size after the last time. It must have doubled,
// so that the total work stays linear even if little can be dropped.
func shortenFrom(shortened int) int { return max(mostHistory, 2*shortened) }

// extendHistory appends lines to a history and shortens it after each line that takes it above shortenFrom. The result is
// the same however the lines are split over several calls.
func extendHistory(text, lines string, shortened int, instance int64) (string, int) {
	for lines != "" && len(text)+len(lines) > shortenFrom(shortened) {
		room := max(0, shortenFrom(shortened)-len(text))
		end := len(lines)
		if i := strings.IndexByte(lines[room:], '\n'); i >= 0 {
			end = room + i + 1
		}
		text, lines = shortenHistory(text+lines[:end], instance), lines[end:]
		shortened = len(text)
	}
	return text + lines, shortened
}

// historyLine is what shortening needs to know of a line.
type historyLine struct {
	text       string // with its line break
	kind       EventKind
	key, scope int64
	// past is the index of the line from which on this one is about the past; keep if it must stay.
	past int
}

const keep = -1

// shortenHistory drops the oldest finished work beyond keptPast, and leaves one Shortened event that counts the dropped steps.
// Active elements, open incidents, the current values of variables and the first instance of each element always stay.
func shortenHistory(text string, instance int64) string {
	lines := splitHistory(text, instance)
	markPast(lines, firstInstances(lines, instance))
	cut := cutoff(lines)
	dropped := func(l *historyLine) bool { return l.kind == Shortened || l.past != keep && l.past <= cut }
	last, size := -1, 0
	for i := range lines {
		if dropped(&lines[i]) {
			last = i
		} else {
			size += len(lines[i].text)
		}
	}
	if last < 0 || cut == keep {
		return text
	}
	marker := Event{Kind: Shortened}
	for i := last; i >= 0 && marker.At == 0; i-- { // sequence flows have no time
		marker.At = lines[i].event(instance).At
	}
	marker.Value, _ = json.Marshal(countDropped(lines, dropped, instance)) // strings and numbers cannot fail
	markerLine := marker.Append(nil, instance)
	var out strings.Builder
	out.Grow(size + len(markerLine))
	for i := range lines {
		if i == last {
			out.Write(markerLine)
		} else if !dropped(&lines[i]) {
			out.WriteString(lines[i].text)
		}
	}
	return out.String()
}

func splitHistory(text string, instance int64) []historyLine {
	lines := make([]historyLine, 0, strings.Count(text, "\n"))
	for line := range strings.Lines(text) {
		f := lineFields(line[1:])
		lines = append(lines, historyLine{text: line, kind: kinds[line[0]], key: absolute(f[3], instance), scope: absolute(f[4], instance)})
	}
	return lines
}

func (l *historyLine) event(instance int64) Event {
	e, _ := lineEvent(l.text, instance)
	return e
}

// firstInstances finds the key of the first instance of each element. They keep the path through the model visible.
func firstInstances(lines []historyLine, instance int64) map[int64]bool {
	keys, seen := map[int64]bool{}, map[[2]string]bool{}
	for i := range lines {
		if lines[i].kind != Entered {
			continue
		}
		e := lines[i].event(instance)
		if element := [2]string{e.ElementID, e.Type}; !seen[element] {
			seen[element], keys[e.Key] = true, true
		}
	}
	return keys
}

// markPast sets past for every line. An element instance and its variables become past together, when it ends.
func markPast(lines []historyLine, protected map[int64]bool) {
	type variable struct {
		scope int64
		name  string
	}
	ended, replaced := map[int64]int{}, map[variable]int{} // the index of the line that does it
	repeated := map[string]int{}                           // the next line of the same sequence flow
	endOf := func(key int64) int {
		if i, known := ended[key]; known && key != 0 && !protected[key] {
			return i
		}
		return keep
	}
	for i := range slices.Backward(lines) {
		switch l := &lines[i]; l.kind {
		case Left, Destroyed, Resolved:
			ended[l.key] = i
			l.past = endOf(l.key)
		case Entered, Raised, Renamed:
			l.past = endOf(l.key)
		case Set:
			v := variable{l.scope, lineFields(l.text)[5]}
			l.past = endOf(l.scope)
			if next, known := replaced[v]; known {
				l.past = next
			}
			replaced[v] = i
			if l.past != keep && len(l.text) >= largeLine {
				l.past = 0
			}
		case Taken: // the first line of each flow stays
			if next, known := repeated[l.text]; known {
				lines[next].past = 0
			}
			l.past, repeated[l.text] = keep, i
		case Failed, Correlated:
			l.past = i
		default:
			l.past = keep
		}
	}
}

// cutoff finds the highest value of past that must be dropped to leave keptPast bytes; keep if nothing must.
func cutoff(lines []historyLine) int {
	sizes := make([]int, len(lines))
	for i := range lines {
		if past := lines[i].past; past != keep {
			sizes[past] += len(lines[i].text)
		}
	}
	kept := 0
	for past, size := range slices.Backward(sizes) {
		kept += size
		if kept > keptPast {
			return past
		}
	}
	return keep
}

// countDropped adds the dropped element instances to the counts of the previous Shortened event.
func countDropped(lines []historyLine, dropped func(*historyLine) bool, instance int64) []OmittedSteps {
	omitted := []OmittedSteps{}
	count := func(add OmittedSteps) {
		i := slices.IndexFunc(omitted, func(o OmittedSteps) bool { return o.ElementID == add.ElementID && o.Type == add.Type })
		if i < 0 {
			omitted = append(omitted, add)
			return
		}
		omitted[i].Completed += add.Completed
		omitted[i].Terminated += add.Terminated
	}
	open := map[int64]OmittedSteps{}
	for i := range lines {
		l := &lines[i]
		if l.kind == Set || !dropped(l) {
			continue
		}
		e := l.event(instance)
		step, known := open[e.Key]
		switch {
		case e.Kind == Shortened:
			for _, earlier := range omittedSteps([]Event{e}) {
				count(earlier)
			}
		case e.Kind == Entered:
			open[e.Key] = OmittedSteps{ElementID: e.ElementID, Type: e.Type}
		case known && e.Kind == Renamed:
			step.ElementID = e.ElementID
			open[e.Key] = step
		case known && e.Kind == Left:
			count(OmittedSteps{ElementID: step.ElementID, Type: step.Type, Completed: 1})
			delete(open, e.Key)
		case known && e.Kind == Destroyed:
			count(OmittedSteps{ElementID: step.ElementID, Type: step.Type, Terminated: 1})
			delete(open, e.Key)
		}
	}
	return omitted
}
