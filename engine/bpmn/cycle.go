package bpmn

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// Cycle is when a repeating timer fires: R[n]/[start/]duration of ISO 8601, or
// a cron expression of six fields.
type Cycle struct {
	// Repetitions is how often it fires; Infinite for R/… and cron.
	Repetitions int

	start    int64
	hasStart bool
	interval Interval
	cron     *cron
	// zone is the zone or offset of the start, whose calendar the interval follows; nil is UTC.
	zone *time.Location
}

// ParseCycle reads a cycle. What starts with R is an ISO 8601 repeating
// interval, everything else cron.
func ParseCycle(text string) (Cycle, error) {
	if !strings.HasPrefix(text, "R") {
		c, err := parseCron(text)
		if err != nil {
			return Cycle{}, err
		}
		return Cycle{Repetitions: Infinite, cron: c}, nil
	}
	count, interval, found := strings.Cut(text[1:], "/")
	if !found {
		return Cycle{}, errors.New("No interval given")
	}
	c := Cycle{Repetitions: Infinite}
	if count != "" {
		n, err := strconv.ParseInt(count, 10, 32)
		if err != nil {
			return Cycle{}, errors.New("Cannot parse repetitions count")
		}
		c.Repetitions = int(n)
	}
	if at := strings.LastIndexByte(interval, '/'); at >= 0 { // the name of a zone may contain slashes
		start, rest := interval[:at], interval[at+1:]
		if _, name, named := strings.Cut(strings.TrimSuffix(start, "]"), "["); named {
			c.zone, _ = feel.ZoneRules(name) // without rules the offset alone counts
		}
		t, err := parseDate(start)
		if err != nil {
			return Cycle{}, fmt.Errorf("%q is not a date and time with an offset, such as 2030-01-31T12:00:00Z", start)
		}
		c.start, c.hasStart, interval = t.UnixMilli(), true, rest
		_, offset := t.Zone()
		c.zone = cmp.Or(c.zone, time.FixedZone("", offset))
	}
	var err error
	c.interval, err = ParseInterval(interval)
	return c, err
}

// first is the first firing of a cycle that begins at now. day is as in Schedule.
func (c Cycle) first(now int64) (due int64, day int) {
	switch {
	case c.cron != nil:
		return c.cron.after(now), 0
	case c.hasStart:
		return max(c.start, now), 0
	}
	return c.after(now, 0)
}

// next is the firing after the one that was due at due and happens at now.
func (c Cycle) next(due int64, day int, now int64) (int64, int) {
	if c.cron != nil {
		return c.cron.after(max(due, now)), 0
	}
	due, day = c.after(due, day)
	if c.hasDates() {
		due, day, _ = c.skip(due, day, now)
	}
	if due < now {
		return now, 0
	}
	return due, day
}

// hasDates reports whether an interval cycle is tied to the calendar, by a start or by an interval of days or months.
func (c Cycle) hasDates() bool {
	iv := c.interval
	if iv == (Interval{}) || min(iv.Months, iv.Days, iv.Millis) < 0 {
		return false
	}
	return c.hasStart || iv.Months+iv.Days > 0
}

// skip moves a firing of a cycle that has dates to the first one after now, and counts those that it passes.
func (c Cycle) skip(due int64, day int, now int64) (_ int64, _, skipped int) {
	if millis := c.interval.Millis; due <= now && c.interval == (Interval{Millis: millis}) {
		n := (now-due)/millis + 1
		return addClamped(due, n*millis), 0, int(n)
	}
	for ; due <= now; skipped++ {
		due, day = c.after(due, day)
	}
	return due, day, skipped
}

// after adds the interval to a firing. Days and months keep the local time of day. An interval of whole months keeps its day, even
// after a month that lacks it.
func (c Cycle) after(from int64, day int) (due int64, missingDay int) {
	calendar := Interval{Months: c.interval.Months, Days: c.interval.Days}
	if calendar == (Interval{}) {
		return c.interval.After(from), 0
	}
	last := c.scheduled(from)
	next := time.UnixMilli(calendar.After(last.UnixMilli())).UTC()
	if c.interval == (Interval{Months: c.interval.Months}) {
		day = cmp.Or(day, last.Day())
		next = next.AddDate(0, 0, min(day, lastOfMonth(next))-next.Day())
		if day > next.Day() {
			missingDay = day
		}
	}
	return addClamped(c.instant(next), c.interval.Millis), missingDay
}

// scheduled returns the local time for which a firing was scheduled. That is the time of day of the start, if a gap has delayed it.
func (c Cycle) scheduled(due int64) time.Time {
	const day = 24 * time.Hour
	local := c.localTime(due)
	start := c.localTime(c.start)
	planned := local.Truncate(day).Add(start.Sub(start.Truncate(day)))
	if planned.After(local) {
		planned = planned.Add(-day)
	}
	if c.instant(planned) == due {
		return planned
	}
	return local
}

// localTime returns the date and time of day in the cycle's zone. The result is labelled UTC, so that arithmetic on it meets no gaps.
func (c Cycle) localTime(instant int64) time.Time {
	t := time.UnixMilli(instant).In(cmp.Or(c.zone, time.UTC))
	_, offset := t.Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second)
}

// instant is the inverse of localTime. A time that the zone skips is delayed by the length of the gap.
func (c Cycle) instant(local time.Time) int64 {
	year, month, day := local.Date()
	hour, minute, second := local.Clock()
	instant := time.Date(year, month, day, hour, minute, second, local.Nanosecond(), cmp.Or(c.zone, time.UTC)).UnixMilli()
	early := local.Sub(c.localTime(instant)) // time.Date may choose either side of a gap
	return instant + max(early, 0).Milliseconds()
}
