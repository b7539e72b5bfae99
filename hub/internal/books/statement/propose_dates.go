package statement

import (
	"fmt"
	"time"
)

// dateSurvey finds the one order of a file's dates.
type dateSurvey struct {
	day time.Time // that of the statement
	// last is the date of the row before, which most rows repeat.
	last string
	// onlyDayFirst and onlyMonthFirst cite the first date that has no other reading.
	onlyDayFirst, onlyMonthFirst string
	// dayFirst and monthFirst add up the distances of each reading from the statement's day, in days.
	dayFirst, monthFirst int64
	// ambiguous reports that a date has two readings, and anchored that a reading is within a day of the statement's.
	ambiguous, anchored bool
}

func (s *dateSurvey) add(date string, line int) {
	if date == s.last {
		return
	}
	s.last = date
	dayFirst, monthFirst := parseDate(date, orderedLayouts[DayFirst]), parseDate(date, orderedLayouts[MonthFirst])
	switch {
	case dayFirst.Equal(monthFirst):
	case monthFirst.IsZero() && s.onlyDayFirst == "":
		s.onlyDayFirst = fmt.Sprintf("%.40q in line %d", date, line)
	case dayFirst.IsZero() && s.onlyMonthFirst == "":
		s.onlyMonthFirst = fmt.Sprintf("%.40q in line %d", date, line)
	case !dayFirst.IsZero() && !monthFirst.IsZero():
		one, other := s.distance(dayFirst), s.distance(monthFirst)
		s.dayFirst, s.monthFirst = s.dayFirst+one, s.monthFirst+other
		s.ambiguous, s.anchored = true, s.anchored || min(one, other) <= 1
	}
}

// distance counts a later day as a year at least, because a statement looks back.
func (s *dateSurvey) distance(day time.Time) int64 {
	ahead := int64(day.Sub(s.day).Round(24*time.Hour) / (24 * time.Hour))
	if ahead >= 2 {
		return max(ahead, 365)
	}
	return abs(ahead)
}

// order returns the declared order, or else the one that fits all dates, or else the one that puts them nearer to the statement's day.
func (s *dateSurvey) order(declared DateOrder) (DateOrder, error) {
	switch {
	case s.onlyDayFirst != "" && s.onlyMonthFirst != "":
		return "", fmt.Errorf("the date %s begins with the day, and %s with the month: export the file again, without a spreadsheet",
			s.onlyDayFirst, s.onlyMonthFirst)
	case declared == DayFirst && s.onlyMonthFirst != "", declared == MonthFirst && s.onlyDayFirst != "":
		return "", fmt.Errorf("the date %s does not have the order %s: check --date-order", s.onlyDayFirst+s.onlyMonthFirst, declared)
	case declared != "":
		return declared, nil
	case s.onlyMonthFirst != "", s.onlyDayFirst == "" && s.monthFirst < s.dayFirst:
		return MonthFirst, nil
	}
	return DayFirst, nil
}

// isGuess reports whether neither the dates nor the statement's day show the order.
func (s *dateSurvey) isGuess() bool {
	return s.ambiguous && !s.anchored && s.onlyDayFirst+s.onlyMonthFirst == ""
}
