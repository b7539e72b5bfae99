package rail

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Calendar says when a provider works. In the zero value every day is a banking day, in UTC, without a cut-off.
// Its other methods ignore the parts that [Calendar.Validate] rejects.
type Calendar struct {
	// Zone is an IANA name, such as "Africa/Nairobi". Empty means UTC.
	Zone string
	// CutOffs are the times of a banking day at which payhub seals what has gathered, such as "15:00". Set them early enough for the
	// submission to reach the provider before its own cut-off.
	CutOffs []string
	Weekend []time.Weekday
	// Holidays are dates, such as "2026-12-25".
	Holidays []string
}

const cutOffLayout = "15:04"

// zones caches time zones by name, because loading one reads a file.
var zones sync.Map

// Validate returns an error that names the first invalid part.
func (c Calendar) Validate() error {
	if _, err := time.LoadLocation(c.Zone); err != nil || c.Zone == "Local" {
		return fmt.Errorf("the time zone %q is no IANA name, such as Africa/Nairobi", c.Zone)
	}
	for _, cutOff := range c.CutOffs {
		if _, err := time.Parse(cutOffLayout, cutOff); err != nil {
			return fmt.Errorf("the cut-off %q is no time of day, such as 15:00", cutOff)
		}
	}
	for _, day := range c.Weekend {
		if day < time.Sunday || day > time.Saturday {
			return fmt.Errorf("the weekend has %d, which is no day of the week", day)
		}
	}
	if !c.hasWorkdays() {
		return errors.New("the weekend must leave at least one banking day")
	}
	for _, holiday := range c.Holidays {
		if _, err := time.Parse(time.DateOnly, holiday); err != nil {
			return fmt.Errorf("the holiday %q is no date, such as 2026-12-25", holiday)
		}
	}
	return nil
}

// IsBankingDay reports whether the provider works on the day of a time, in its zone.
func (c Calendar) IsBankingDay(t time.Time) bool {
	t = t.In(c.location())
	weekend := slices.Contains(c.Weekend, t.Weekday()) && c.hasWorkdays()
	return !weekend && !slices.Contains(c.Holidays, t.Format(time.DateOnly))
}

// NextCutOff returns the first cut-off of a banking day that is not before a time. Without cut-offs it returns false.
func (c Calendar) NextCutOff(t time.Time) (next time.Time, found bool) {
	today := c.firstBankingDay(c.noon(t))
	for _, day := range []time.Time{today, c.firstBankingDay(today.AddDate(0, 0, 1))} {
		for _, cutOff := range c.CutOffs {
			clock, err := time.Parse(cutOffLayout, cutOff)
			at := time.Date(day.Year(), day.Month(), day.Day(), clock.Hour(), clock.Minute(), 0, 0, day.Location())
			if err != nil || at.Before(t) {
				continue
			}
			if !found || at.Before(next) {
				next, found = at, true
			}
		}
	}
	return next, found
}

// ExecutionDate returns the first banking day that a submission sealed at a time can reach, such as "2026-12-31".
// After a day's last cut-off that is the next banking day.
func (c Calendar) ExecutionDate(t time.Time) string { return c.executionDay(t).Format(time.DateOnly) }

// EndOfBankingDay returns the midnight that ends a banking day: that of [Calendar.ExecutionDate] if later is 0, the next one if it is 1,
// and so on. It suits [Result.ExpectedBy].
func (c Calendar) EndOfBankingDay(t time.Time, later int) time.Time {
	day := c.executionDay(t)
	for range later {
		day = c.firstBankingDay(day.AddDate(0, 0, 1))
	}
	return time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, day.Location())
}

// Deadline returns the end of a wait. The wait begins at the next cut-off, or on the next banking day, and ends on a banking day.
func (c Calendar) Deadline(since time.Time, wait time.Duration) time.Time {
	start, hasCutOff := c.NextCutOff(since)
	if !hasCutOff {
		start = c.firstBankingDay(since.In(c.location()))
	}
	return c.firstBankingDay(start.Add(wait))
}

func (c Calendar) executionDay(t time.Time) time.Time {
	if cutOff, found := c.NextCutOff(t); found {
		return c.noon(cutOff)
	}
	return c.firstBankingDay(c.noon(t))
}

// noon stands for the day of a time, because a change to summer time can skip midnight.
func (c Calendar) noon(t time.Time) time.Time {
	t = t.In(c.location())
	return time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, t.Location())
}

func (c Calendar) firstBankingDay(from time.Time) time.Time {
	for !c.IsBankingDay(from) {
		from = from.AddDate(0, 0, 1)
	}
	return from
}

func (c Calendar) hasWorkdays() bool {
	for day := time.Sunday; day <= time.Saturday; day++ {
		if !slices.Contains(c.Weekend, day) {
			return true
		}
	}
	return false
}

func (c Calendar) location() *time.Location {
	if cached, found := zones.Load(c.Zone); found {
		return cached.(*time.Location)
	}
	zone, err := time.LoadLocation(c.Zone)
	if err != nil {
		return time.UTC
	}
	zones.Store(c.Zone, zone)
	return zone
}
