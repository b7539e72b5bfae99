package statement

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// DateOrder says how a date such as 01/02/2026 is read.
type DateOrder string

// The orders.
const (
	DayFirst   DateOrder = "dmy"
	MonthFirst DateOrder = "mdy"
)

var (
	// serialDate is a date that a spreadsheet has saved as its number.
	serialDate     = regexp.MustCompile(`^(\d{5})([.,]\d+)?$`)
	timeOfDay      = regexp.MustCompile(`[T ,+]+\d{1,2}:\d\d.*$|Z$`)
	dateSeparators = strings.NewReplacer(", ", "-", "/", "-", ".", "-", " ", "-")
	plainLayouts   = []string{
		"2006-1-2", "20060102", "060102", "20060102150405", "2-Jan-2006", "2-Jan-06", "2-January-2006", "Jan-2-2006", "January-2-2006",
	}
	orderedLayouts = map[DateOrder][]string{DayFirst: {"2-1-2006", "2-1-06"}, MonthFirst: {"1-2-2006", "1-2-06"}}
)

// parseDate returns the zero time unless a date has one of some layouts.
func parseDate(date string, layouts []string) time.Time {
	text := dateSeparators.Replace(timeOfDay.ReplaceAllString(strings.TrimSpace(date), ""))
	for _, layout := range layouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day
		}
	}
	return time.Time{}
}

// Day returns the row's date in the form 2026-05-31, or "" if it has none. A row that was stored without the order of its file gets the
// reading that is nearer to the day of its statement.
func (r *Row) Day(statementDay time.Time) string {
	if r.day != "" || r.Date == "" {
		return r.day
	}
	dates := dateSurvey{day: statementDay}
	dates.add(r.Date, r.Line)
	order, _ := dates.order("") // one date has no conflict
	return usualDay(r.Date, order)
}

// usualDay reads a date that needs no format, or returns "".
func usualDay(date string, order DateOrder) string {
	day := parseDate(date, slices.Concat(plainLayouts, orderedLayouts[order]))
	if serial := serialDate.FindStringSubmatch(date); serial != nil {
		days, _ := strconv.Atoi(serial[1]) // it has matched digits
		day = time.Date(1899, 12, 30+days, 0, 0, 0, 0, time.UTC)
	}
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}

var dateFields = strings.NewReplacer("YYYY", `(?P<year>\d{4})`, "YY", `(?P<year>\d\d)`, "MMM", `(?P<month>\pL{3})\pL*`,
	"MM", `(?P<month>\d\d?)`, "DD", `(?P<day>\d\d?)`, `\*`, `.*?`)

// compileDateFormat turns a format such as DDMMMYYYY into a pattern for a cell, which may end with a time. It returns nil for no format.
func compileDateFormat(format string) (*regexp.Regexp, error) {
	if format == "" {
		return nil, nil
	}
	if !strings.Contains(format, "DD") || !strings.Contains(format, "MM") || len(format) > maxReferenceBytes {
		return nil, errors.New("the format of dates has DD, MM or MMM, and optionally YY or YYYY, as in DD.MM.YYYY; * is any text")
	}
	return regexp.Compile(`^` + dateFields.Replace(regexp.QuoteMeta(format)) + `($|[T ,]+\d\d?[:.]\d\d)`)
}

// dayOf reads a date as the layout states, or returns "". One without a year is within the half year around the statement's day.
func (t *table) dayOf(date string) string {
	if t.dateFormat == nil {
		return usualDay(date, t.DateOrder)
	}
	m := t.dateFormat.FindStringSubmatch(date)
	if m == nil {
		return ""
	}
	dayAndMonth := m[t.dateFormat.SubexpIndex("day")] + "-" + m[t.dateFormat.SubexpIndex("month")] + "-"
	if year := t.dateFormat.SubexpIndex("year"); year > 0 {
		return usualDay(dayAndMonth+m[year], DayFirst)
	}
	latest := t.options.Day.AddDate(0, 6, 0)
	if day := usualDay(dayAndMonth+latest.Format("2006"), DayFirst); day != "" && day <= latest.Format(time.DateOnly) {
		return day
	}
	return usualDay(dayAndMonth+latest.AddDate(-1, 0, 0).Format("2006"), DayFirst)
}
