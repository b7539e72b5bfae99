package bpmn_test

import (
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
)

func TestACycleReturnsToItsLocalTimeAfterAGap(t *testing.T) {
	for _, c := range []struct {
		name, cycle string
		want        []string // the firings after the start, in UTC
	}{
		{"at midnight", "R/2027-09-04T00:00:00-04:00[America/Santiago]/P1D", []string{"09-05 04:00", "09-06 03:00", "09-07 03:00"}},
		{"west of UTC", "R/2027-03-13T02:30:00-05:00[America/New_York]/P1D", []string{"03-14 07:30", "03-15 06:30", "03-16 06:30"}},
		{"east of UTC", "R/2027-03-27T02:30:00+01:00[Europe/Paris]/P1D", []string{"03-28 01:30", "03-29 00:30", "03-30 00:30"}},
		{"before midnight", "R/2027-03-26T23:30:00-02:00[America/Nuuk]/P1D", []string{"03-28 01:30", "03-29 00:30", "03-30 00:30"}},
		{"weekly", "R/2027-08-29T00:00:00-04:00[America/Santiago]/P1W", []string{"09-05 04:00", "09-12 03:00", "09-19 03:00"}},
		{"monthly", "R/2027-08-05T00:00:00-04:00[America/Santiago]/P1M", []string{"09-05 04:00", "10-05 03:00", "11-05 03:00"}},
		{"of a whole day", "R/2011-12-29T10:00:00-10:00[Pacific/Apia]/P1D", []string{"12-30 20:00", "12-31 20:00", "01-01 20:00"}},
		{"an overlap", "R/2027-11-06T01:30:00-04:00[America/New_York]/P1D", []string{"11-07 05:30", "11-08 06:30", "11-09 06:30"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := schedule(t, bpmn.TimerCycle, c.cycle, 0)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			next := s
			for range c.want {
				next, _ = next.Next(next.Due, bpmn.Infinite, next.Due)
				got = append(got, time.UnixMilli(next.Due).UTC().Format("01-02 15:04"))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("fires at %q, want %q", got, c.want)
			}
			if resumed, _ := s.Next(s.Due, bpmn.Infinite, next.Due-1); resumed.Due != next.Due {
				t.Errorf("after an outage it fires at %s, want %s", moment(resumed.Due), moment(next.Due))
			}
		})
	}
}
