package rail_test

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/payhub/payhub/connectors/rail"
)

func TestCalendarSkipsWeekendsAndHolidays(t *testing.T) {
	calendar := rail.Calendar{
		Zone: "Europe/Berlin", CutOffs: []string{"15:00", "9:30"},
		Weekend: []time.Weekday{time.Saturday, time.Sunday}, Holidays: []string{"2027-03-26", "2027-03-29"},
	}
	for _, c := range []struct{ at, cutOff, date, nextDayEnds string }{
		{"2027-03-23T23:30:00Z", "2027-03-24T08:30:00Z", "2027-03-24", "2027-03-25T23:00:00Z"},
		{"2027-03-25T14:00:00Z", "2027-03-25T14:00:00Z", "2027-03-25", "2027-03-30T22:00:00Z"},
		{"2027-03-25T14:00:01Z", "2027-03-30T07:30:00Z", "2027-03-30", "2027-03-31T22:00:00Z"}, // Easter, and summer time
	} {
		at, _ := time.Parse(time.RFC3339, c.at)
		cutOff, _ := calendar.NextCutOff(at)
		got := c
		got.cutOff, got.date = cutOff.UTC().Format(time.RFC3339), calendar.ExecutionDate(at)
		got.nextDayEnds = calendar.EndOfBankingDay(at, 1).UTC().Format(time.RFC3339)
		if got != c {
			t.Errorf("got %v, want %v", got, c)
		}
	}
	saturday := time.Date(2027, 3, 20, 8, 0, 0, 0, time.UTC)
	calendar.CutOffs = nil
	if _, found := calendar.NextCutOff(saturday); found || calendar.ExecutionDate(saturday) != "2027-03-22" {
		t.Errorf("without cut-offs, Saturday's execution date is %s", calendar.ExecutionDate(saturday))
	}
}

func TestCalendarNamesItsInvalidPart(t *testing.T) {
	for part, calendar := range map[string]rail.Calendar{
		"time zone": {Zone: "Mars/Olympus"}, "cut-off": {CutOffs: []string{"3pm"}}, "holiday": {Holidays: []string{"25.12."}},
		"banking day": {Weekend: []time.Weekday{0, 1, 2, 3, 4, 5, 6}},
	} {
		if err := calendar.Validate(); err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("%s: %v", part, err)
		}
	}
}
