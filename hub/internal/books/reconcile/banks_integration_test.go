//go:build integration || slow

package reconcile

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/bankmodel"
)

var (
	generatedBanks = flag.Int("banks", 24, "the number of generated banks")
	generatedWages = flag.Int("wages", 6, "the size of their payrolls")
)

// faults are the ways in which a set of files can be wrong.
var faults = []string{"missing entry", "further entry", "repeated entry", "other amount", "other direction", "missing page", "missing day"}

// paginate applies a fault. The balances follow from the changed entries, as they would at a bank that has really booked those.
func paginate(entries []bankmodel.Entry, fault string, random *rand.Rand) []bankmodel.Page {
	size, i := bankmodel.Pick(random, 2, 1000), random.IntN(len(entries))
	for entries[i].IsCharge {
		i = (i + 1) % len(entries)
	}
	switch fault {
	case "missing entry":
		entries = slices.Delete(entries, i, i+1)
	case "further entry":
		entries = append(entries, bankmodel.Entry{ID: "BKFURTHER", Day: entries[i].Day, Cents: entries[i].Cents})
	case "repeated entry":
		entries = append(entries, entries[i])
		entries[len(entries)-1].ID = "BKFURTHER"
	case "other amount":
		entries[i].Cents++
	case "other direction":
		entries[i].Cents *= -1
	}
	pages := bankmodel.Paginate(entries, size)
	switch fault {
	case "missing page": // Nothing can show that a table lacks the charges before its first row, or after its last.
		i = 1 + random.IntN(len(pages)-2)
		return slices.Delete(pages, i, i+1)
	case "missing day":
		return slices.DeleteFunc(pages, func(page bankmodel.Page) bool { return page.Day == 1 })
	}
	return pages
}

// giveAll cuts pages into the files of some periods, and reconciles those in any order.
func (p *payday) giveAll(pages []bankmodel.Page, format string, random *rand.Rand) {
	periods := bankmodel.Pick(random, [][2]int{{0, 2}}, [][2]int{{0, 1}, {2, 2}}, [][2]int{{0, 1}, {1, 2}}, nil, nil)
	if periods == nil || format == "rail" {
		periods = [][2]int{{0, 0}, {1, 1}, {2, 2}}
	}
	random.Shuffle(len(periods), func(i, j int) { periods[i], periods[j] = periods[j], periods[i] })
	p.t.Logf("%s of the days %v: %+v", format, periods, pages)
	for _, days := range periods {
		file := slices.DeleteFunc(slices.Clone(pages), func(page bankmodel.Page) bool { return page.Day < days[0] || page.Day > days[1] })
		switch printers := map[string]func([]bankmodel.Page) string{"camt": p.Camt, "mt940": p.MT940, "csv": p.CSV}; {
		case len(file) == 0:
		case format == "rail":
			p.mailbox = append(p.mailbox, p.Camt(file))
			p.give(monday+days[1], "")
		default:
			p.give(monday+days[1], printers[format](file))
		}
	}
}

func TestGeneratedBanksAreCleanOnlyIfTheyAreComplete(t *testing.T) {
	for bank := range *generatedBanks {
		for _, fault := range []string{"", faults[bank%len(faults)]} {
			random := rand.New(rand.NewPCG(1, uint64(bank)))
			wages := []int64{100_00}
			for len(wages) < *generatedWages {
				wages = append(wages, bankmodel.Pick(random, 100_00, 200_00, 1_00+random.Int64N(900_00))*bankmodel.Pick[int64](random, 1, 1, -1))
			}
			sent := []int{monday, monday, saturday}[bank%3]
			withPayday(t, fmt.Sprint(bank, " ", fault), sent, wages, func(t *testing.T, p *payday) {
				p.Day = p.Day.AddDate(0, 0, monday-sent) // The bank executes Saturday's file on Monday.
				habits := bankmodel.DrawHabits(random)
				p.habits.WithinDays, p.habits.ReferenceLength = habits.LateDays, bankmodel.Pick(random, 0, bankmodel.CutLength)
				t.Logf("%+v, declared %d, wages %v", habits, p.habits.ReferenceLength, wages)
				pages := paginate(p.Book(habits, random), fault, random)
				p.giveAll(pages, bankmodel.Pick(random, "camt", "mt940", "csv", "rail"), random)
				p.approveSuggestions()
				if found := p.findings(); (found == "") != (fault == "") {
					t.Fatalf("the findings are %q", found)
				}
				if fault == "" {
					p.expectCleanDays()
				}
			})
		}
	}
}

func (p *payday) expectCleanDays() {
	for day := range bankmodel.Days {
		if report := p.runDay(monday+day, nil, ""); report.State != ops.ReconciliationClean {
			p.t.Errorf("%s is %s: %s", report.Date, report.State, p.findings())
		}
	}
	if standing := p.standing(); strings.Contains(standing, "not itemised") {
		p.t.Errorf("a difference has no open item: %s", standing)
	}
}
