package statement

import (
	"cmp"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Period has the days that the balances of a bank's file name, such as "2026-12-31". Each is empty if the file has no such balance.
type Period struct {
	// Opened is that of the first opening balance, which banks date either on its own day or on that of the last statement.
	Opened                  string
	FirstClosed, LastClosed string
}

// pageEnds describes the opening and the closing balance of a page.
type pageEnds struct{ opening, closing pageEnd }

type pageEnd struct {
	day string
	// isInterim is true for a balance within a day, at which another page must adjoin.
	isInterim bool
}

// dayIn returns the day that a text begins with, or "".
func dayIn(text, layout string) string {
	text = strings.TrimSpace(text)
	day, err := time.Parse(layout, text[:min(len(text), len(layout))])
	if err != nil {
		return ""
	}
	return day.Format(time.DateOnly)
}

func (s *Summary) readPeriod() {
	earlier := func(a, b string) string { return min(cmp.Or(a, b), cmp.Or(b, a)) }
	for _, page := range s.pages {
		s.Period.Opened = earlier(s.Period.Opened, page.ends.opening.day)
		s.Period.FirstClosed = earlier(s.Period.FirstClosed, page.ends.closing.day)
		s.Period.LastClosed = max(s.Period.LastClosed, page.ends.closing.day)
	}
}

// checkEnds warns of each interim balance at which no other page of the file adjoins.
func (s *Summary) checkEnds() {
	type joint struct {
		account string
		balance money.Amount
	}
	openings, closings := map[joint]int{}, map[joint]int{}
	for _, page := range s.pages {
		openings[joint{page.name, page.amount(page.opening.minor)}]++
		closings[joint{page.name, page.amount(page.closing.minor)}]++
	}
	for _, page := range s.pages {
		own := 0
		if page.opening.minor == page.closing.minor {
			own = 1
		}
		if page.ends.opening.isInterim && closings[joint{page.name, page.amount(page.opening.minor)}] <= own {
			s.warn("the file begins with an interim balance in line %d, so it lacks an earlier page", page.opening.line)
		}
		if page.ends.closing.isInterim && openings[joint{page.name, page.amount(page.closing.minor)}] <= own {
			s.warn("the file ends with an interim balance in line %d, so it lacks a later page or the rest of the day", page.closing.line)
		}
	}
}
