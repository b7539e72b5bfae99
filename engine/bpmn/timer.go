package bpmn

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// TimerKind says which of the three timer definitions a timer has.
type TimerKind uint8

// The kinds of timers.
const (
	TimerDate TimerKind = iota
	TimerDuration
	TimerCycle
)

var timerKindNames = [...]string{TimerDate: "date", TimerDuration: "duration", TimerCycle: "cycle"}

// String is the word Zeebe's messages use: "date", "duration", "cycle".
func (k TimerKind) String() string { return timerKindNames[k] }

// Timer is a timer event definition.
type Timer struct {
	Kind TimerKind
	// Expr gives the date, the duration or the cycle.
	Expr *feel.Expression
}

// Infinite is the number of repetitions of a timer that never stops.
const Infinite = -1

// Never is the due date of a timer that does not fire.
const Never = math.MaxInt64

// Schedule is when a timer fires.
type Schedule struct {
	// Due is the moment of the first firing in milliseconds since the epoch. It
	// may lie in the past: then it is due at once.
	Due int64
	// Repetitions is how often it fires, 1 for dates and durations, Infinite
	// for ever.
	Repetitions int
	// Day is the day to which a monthly cycle returns, if the month of Due lacks it; otherwise 0.
	Day int

	cycle Cycle
}

// HasStart reports whether the schedule is that of a cycle with a start date.
func (s Schedule) HasStart() bool { return s.cycle.hasStart }

// Schedule turns what Expr evaluated to into a schedule that starts at now, in
// milliseconds since the epoch. The error is worded as Zeebe's incident (type
// EXTRACT_VALUE_ERROR); warnings of the evaluation may be appended to it.
func (t *Timer) Schedule(v feel.Value, now int64) (Schedule, error) {
	text, isText := timerText(v)
	switch t.Kind {
	case TimerDate:
		if !isText && v.TypeName() != "DATE_TIME" {
			return Schedule{}, t.wrongType("one of '[DATE_TIME, STRING]'", v)
		}
		if !isText {
			text = withOffset(text)
		}
		due, err := parseDate(text)
		if err != nil {
			return Schedule{}, fmt.Errorf("Invalid date-time format '%s' for expression '%s'.", text, t.Expr.Source())
		}
		return Schedule{Due: due.UnixMilli(), Repetitions: 1}, nil
	case TimerDuration:
		if !isText && v.TypeName() != "DURATION" && v.TypeName() != "PERIOD" {
			return Schedule{}, t.wrongType("one of '[DURATION, PERIOD, STRING]'", v)
		}
		interval, err := ParseInterval(text)
		if err != nil {
			return Schedule{}, fmt.Errorf("Invalid duration format '%s' for expression '%s'.", text, t.Expr.Source())
		}
		return Schedule{Due: interval.After(now), Repetitions: 1}, nil
	}
	if !isText {
		return Schedule{}, t.wrongType("'STRING'", v)
	}
	cycle, err := ParseCycle(text)
	if err != nil {
		return Schedule{}, err
	}
	due, day := cycle.first(now)
	return Schedule{Due: due, Day: day, Repetitions: cycle.Repetitions, cycle: cycle}, nil
}

func (t *Timer) wrongType(want string, v feel.Value) error {
	return fmt.Errorf("Expected result of the expression '%s' to be %s, but was '%s'.", t.Expr.Source(), want, v.TypeName())
}

// Next is the schedule after a firing that was due at due, happens at now, and
// had left repetitions left before it. ok is false when it was the last. A
// cycle keeps its rhythm from the due time, but never fires in the past. One
// that is tied to the calendar skips the dates that it missed, and any other
// makes up for them once. (Observed on Zeebe 8.8: a count of 0 or below -1
// fires once.)
func (s Schedule) Next(due int64, left int, now int64) (next Schedule, ok bool) {
	if left != Infinite {
		if left <= 1 {
			return Schedule{}, false
		}
		left--
	}
	due, day := s.cycle.next(due, s.Day, now)
	return Schedule{Due: due, Day: day, Repetitions: left, cycle: s.cycle}, true
}

// Upcoming is a new schedule without the dates up to now. ended reports that it has no later one.
func (s Schedule) Upcoming(now int64) (upcoming Schedule, ended bool) {
	if !s.cycle.hasStart || !s.cycle.hasDates() {
		return s, s.Repetitions == 1 && s.Due <= now
	}
	var skipped int
	s.Due, s.Day, skipped = s.cycle.skip(s.cycle.start, 0, now)
	if s.Repetitions == Infinite || skipped == 0 {
		return s, false
	}
	s.Repetitions = max(s.Repetitions-skipped, 0)
	return s, s.Repetitions == 0
}

// timerText is the text of a string or of a temporal value; isText is true for
// a string only.
func timerText(v feel.Value) (text string, isText bool) {
	if s, ok := v.AsString(); ok {
		return s, true
	}
	switch v.TypeName() {
	case "DATE_TIME", "DURATION", "PERIOD":
		if json.Unmarshal(v.AppendJSON(nil), &text) != nil {
			return "", false
		}
	}
	return text, false
}

// withOffset makes a local date time of FEEL one in UTC.
func withOffset(dateTime string) string {
	if _, clock, _ := strings.Cut(dateTime, "T"); strings.ContainsAny(clock, "Zz+-") {
		return dateTime
	}
	local, zone, found := strings.Cut(dateTime, "@")
	if found {
		return local + "Z[" + zone + "]"
	}
	return local + "Z"
}

// zoneLetters are what names of time zones are made of.
const zoneLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_/+-"

// parseDate reads an ISO 8601 date time with an offset, seconds being optional
// and a zone in brackets being allowed after the offset, which decides.
func parseDate(text string) (t time.Time, err error) {
	local, zone := text, ""
	if i := len(text) - 1; i > 0 && text[i] == ']' {
		if at := strings.LastIndexByte(text, '['); at >= 0 {
			local, zone = text[:at], text[at+1:i]
		}
	}
	if zone != "" && strings.Trim(zone, zoneLetters) != "" {
		return t, fmt.Errorf("%q is not a time zone name", zone)
	}
	for _, layout := range [...]string{
		"2006-01-02T15:04:05Z07:00", "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z07", "2006-01-02T15:04Z07",
	} {
		if t, err = time.Parse(layout, local); err == nil {
			return t, nil
		}
	}
	return t, err
}
