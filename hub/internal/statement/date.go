package statement

import (
	"regexp"
	"strings"
	"time"
)

var (
	timeOfDay      = regexp.MustCompile(`[T ,+]+\d{1,2}:\d\d.*$|Z$`)
	dateSeparators = strings.NewReplacer(", ", "-", "/", "-", ".", "-", " ", "-")
	dateLayouts    = []string{
		"2006-1-2", "2-1-2006", "1-2-2006", "2-1-06", "1-2-06", "20060102", "060102", "20060102150405",
		"2-Jan-2006", "2-Jan-06", "2-January-2006", "Jan-2-2006", "January-2-2006",
	}
)

// Day returns the row's date in the form 2026-05-31, or "" if it has none that can be read. A date such as 01/02/2026 gets the reading
// that is nearer to the day of its statement.
func (r *Row) Day(statementDay time.Time) string {
	text := dateSeparators.Replace(timeOfDay.ReplaceAllString(strings.TrimSpace(r.Date), ""))
	if text == "" {
		return ""
	}
	var best time.Time
	for _, layout := range dateLayouts {
		day, err := time.Parse(layout, text)
		if err == nil && day.Sub(statementDay).Abs() < best.Sub(statementDay).Abs() {
			best = day
		}
	}
	if best.IsZero() {
		return ""
	}
	return best.Format(time.DateOnly)
}
