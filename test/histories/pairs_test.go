//go:build integration || slow

package histories

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// pairsFile has a line "verb: the verbs that have followed it" for each action. It is the record of the pairs that can occur.
const pairsFile = "testdata/pairs.txt"

// longRun is the number of histories from which every known pair must meet.
const longRun = 20_000

// A lead is tried several times, because the options of its later step are drawn, and the hub's goroutines may run in another order.
const (
	attemptsPerPair  = 8
	attemptsPerGuess = 2
)

var (
	allPairs = flag.Bool("pairs", false, "play further histories until each pair that could have met has met")
	addPairs = flag.Bool("add-pairs", false, "add the pairs that have met to "+pairsFile)
)

// pair is two verbs in the order in which they touch the same money.
type pair struct{ earlier, later string }

func (p pair) String() string { return p.earlier + " then " + p.later }

// coverage tracks the pairs of a run.
type coverage struct {
	met map[pair]bool
	// leads has the other pairs that may be possible.
	leads map[pair]lead
}

// lead is a history after which the later step of a pair may happen.
type lead struct {
	steps history
	// isGuess means that the earlier step is inserted where it could have been drawn. It may rule the later one out.
	isGuess  bool
	inserted offer
}

func (l lead) history() history {
	if !l.isGuess {
		return l.steps
	}
	return slices.Insert(slices.Clone(l.steps), l.inserted.position, actionOf(l.inserted.verb).named(l.inserted.step, l.steps))
}

// offer is a step that could have been drawn at a position of the history.
type offer struct {
	step
	position int
}

func newCoverage() *coverage { return &coverage{met: map[pair]bool{}, leads: map[pair]lead{}} }

// offer notes that a step can happen now, and returns the pairs that would first meet in it.
func (c *coverage) offer(w *world, next step) (gain []pair) {
	for _, m := range w.touches(next) {
		for _, earlier := range m.steps {
			if p := (pair{earlier.verb, next.verb}); !c.met[p] {
				gain = append(gain, p)
				c.addLead(p, lead{steps: w.played})
			}
		}
		m.offers[next.verb] = offer{next, len(w.played)}
		for verb, earlier := range m.offers {
			if p := (pair{verb, next.verb}); !c.met[p] {
				c.addLead(p, lead{steps: w.played, isGuess: true, inserted: earlier})
			}
		}
	}
	return gain
}

// addLead keeps the shortest certain lead, or else the latest guess, so that each attempt may have another.
func (c *coverage) addLead(p pair, next lead) {
	known, isKnown := c.leads[p]
	isBetter := !next.isGuess && len(next.steps) < len(known.steps)
	if !isKnown || known.isGuess || isBetter {
		c.leads[p] = next
	}
}

// add notes the pairs that have met in a world.
func (c *coverage) add(w *world) {
	for _, m := range w.monies {
		for i, earlier := range m.steps {
			for _, later := range m.steps[i+1:] {
				p := pair{earlier.verb, later.verb}
				c.met[p] = true
				delete(c.leads, p)
			}
		}
	}
}

// complete plays histories for the pairs that have a lead. Those may give further pairs one.
func (c *coverage) complete(t *testing.T, play func(goal *pair)) {
	attempts := map[pair]int{}
	isOpen := func(p pair) bool {
		if c.leads[p].isGuess {
			return attempts[p] < attemptsPerGuess
		}
		return attempts[p] < attemptsPerPair
	}
	for {
		goals := filter(slices.Collect(maps.Keys(c.leads)), isOpen)
		if len(goals) == 0 {
			break
		}
		goal := slices.MinFunc(goals, func(a, b pair) int {
			return cmp.Or(attempts[a]-attempts[b], len(c.leads[a].steps)-len(c.leads[b].steps), strings.Compare(a.String(), b.String()))
		})
		attempts[goal]++
		play(&goal)
	}
	for p, l := range c.leads {
		if !l.isGuess {
			t.Errorf("%s has not met, although it was possible after:\n%s", p, l.steps)
		}
	}
}

func knownPairs(t *testing.T) map[pair]bool {
	text, err := os.ReadFile(pairsFile)
	if err != nil {
		t.Fatal(err)
	}
	known := map[pair]bool{}
	for line := range strings.Lines(string(text)) {
		earlier, followers, _ := strings.Cut(line, ":")
		for later := range strings.FieldsSeq(followers) {
			known[pair{earlier, later}] = true
		}
	}
	return known
}

// report prints a matrix with a row for the earlier action and a column for the later one.
func (c *coverage) report(t *testing.T) {
	known := knownPairs(t)
	var matrix, file strings.Builder
	var missed []string
	for row, earlier := range actions {
		fmt.Fprintf(&matrix, "%2d %-19s", row+1, earlier.verb)
		file.WriteString(earlier.verb + ":")
		for column, later := range actions {
			p, mark := pair{earlier.verb, later.verb}, "."
			switch {
			case c.met[p]:
				mark = "x"
			case known[p]:
				mark, missed = "-", append(missed, p.String())
			}
			if mark != "." {
				file.WriteString(" " + later.verb)
			}
			if column%10 == 0 {
				mark = " " + mark
			}
			matrix.WriteString(mark)
		}
		matrix.WriteString("\n")
		file.WriteString("\n")
	}
	t.Logf("%d ordered pairs have met on the same money (x). %d more have met in other runs (-), and the rest never (.).\n%s",
		len(c.met), len(missed), &matrix)
	if *count >= longRun && len(missed) > 0 {
		slices.Sort(missed)
		t.Errorf("these pairs can occur, and have not met: %s", strings.Join(missed, ", "))
	}
	if *addPairs {
		if err := os.WriteFile(pairsFile, []byte(file.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
