package statement

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	// serialDate is a date that a spreadsheet has saved as its number.
	serialDate     = regexp.MustCompile(`^(\d{5})([.,]\d+)?$`)
	timeOfDay      = regexp.MustCompile(`[T ,+]+\d{1,2}:\d\d.*$|Z$`)
	dateSeparators = strings.NewReplacer(", ", "-", "/", "-", ".", "-", " ", "-")
	dateLayouts    = []string{
		"2006-1-2", "2-1-2006", "1-2-2006", "2-1-06", "1-2-06", "20060102", "060102", "20060102150405",
		"2-Jan-2006", "2-Jan-06", "2-January-2006", "Jan-2-2006", "January-2-2006",
	}
)

// Day returns the row's date in the form 2026-05-31, or "" if it has none that can be read. A date such as 01/02/2026 gets the reading
// that is nearer to the day of its statement, and preferably not after it.
func (r *Row) Day(statementDay time.Time) string {
	text := dateSeparators.Replace(timeOfDay.ReplaceAllString(strings.TrimSpace(r.Date), ""))
	if text == "" {
		return ""
	}
	var best time.Time
	if serial := serialDate.FindStringSubmatch(r.Date); serial != nil {
		days, _ := strconv.Atoi(serial[1]) // it has matched digits
		best = time.Date(1899, 12, 30+days, 0, 0, 0, 0, time.UTC)
	}
	distance := func(day time.Time) time.Duration {
		ahead := day.Sub(statementDay)
		if ahead >= 2*24*time.Hour { // a statement looks back
			return max(ahead, 365*24*time.Hour)
		}
		return ahead.Abs()
	}
	for _, layout := range dateLayouts {
		if day, err := time.Parse(layout, text); err == nil && distance(day) < distance(best) {
			best = day
		}
	}
	if best.IsZero() {
		return ""
	}
	return best.Format(time.DateOnly)
}
