package ops

import (
	"strings"
)

// mostHistory is the size in bytes from which on a history is shortened, whenever it has grown by an eighth of that: what is
// over goes first, oldest first. Elements that are active, and the values that variables have, stay, however long they are.
const mostHistory = 256 << 10

// extendHistory adds lines to a history. The result is the same however the lines are split over several calls.
func extendHistory(text, lines string, instance int64) string {
	if len(text)+len(lines) <= mostHistory {
		return text + lines
	}
	for line := range strings.Lines(lines) {
		before := len(text)
		text += line
		if len(text) > mostHistory && len(text)/(mostHistory/8) != before/(mostHistory/8) {
			text = shortenHistory(text, instance)
		}
	}
	return text
}

// shortenHistory drops lines about what is over until three quarters of mostHistory are left, and says so in the first line.
func shortenHistory(text string, instance int64) string {
	lines := strings.SplitAfter(text, "\n")
	events := make([]Event, len(lines))
	for i, line := range lines {
		events[i], _ = lineEvent(strings.TrimSuffix(line, "\n"), instance)
	}
	over := finished(events)
	size, last := len(text), int64(0)
	for i := range lines {
		if size <= mostHistory*3/4 {
			break
		}
		if !over[i] {
			continue
		}
		size, last, lines[i] = size-len(lines[i]), max(last, events[i].At), ""
	}
	if last == 0 {
		return text
	}
	first := Event{Kind: Shortened, At: last}
	return string(first.Append(nil, instance)) + strings.Join(lines, "")
}

// finished tells which events say nothing about how the instance is now.
func finished(events []Event) []bool {
	type variable struct {
		scope int64
		name  string
	}
	over := make([]bool, len(events))
	ended, newer := map[int64]bool{}, map[variable]bool{}
	for i := len(events) - 1; i >= 0; i-- {
		switch e := &events[i]; e.Kind {
		case Entered, Raised, Renamed:
			over[i] = ended[e.Key]
		case Left, Destroyed, Resolved:
			ended[e.Key], over[i] = true, true
		case Set:
			v := variable{e.ScopeKey, e.Name}
			over[i], newer[v] = newer[v], true
		default:
			over[i] = e.Kind != ""
		}
	}
	return over
}
