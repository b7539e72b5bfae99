package histories

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// pairsFile has a line "verb: the verbs that have followed it" for each action. It is the record of the pairs that can occur.
const pairsFile = "testdata/pairs.txt"

// longRun is the number of histories from which every known pair must meet.
const longRun = 20_000

var addPairs = flag.Bool("add-pairs", false, "add the pairs that have met to "+pairsFile)

func knownPairs(t *testing.T) map[[2]string]bool {
	text, err := os.ReadFile(pairsFile)
	if err != nil {
		t.Fatal(err)
	}
	known := map[[2]string]bool{}
	for line := range strings.Lines(string(text)) {
		earlier, followers, _ := strings.Cut(line, ":")
		for later := range strings.FieldsSeq(followers) {
			known[[2]string{earlier, later}] = true
		}
	}
	return known
}

// reportPairs prints a matrix with a row for the earlier action and a column for the later one.
func reportPairs(t *testing.T, met map[[2]string]bool, histories int) {
	known := knownPairs(t)
	var matrix, file strings.Builder
	var missed []string
	for row, earlier := range actions {
		fmt.Fprintf(&matrix, "%2d %-17s", row+1, earlier.verb)
		file.WriteString(earlier.verb + ":")
		for column, later := range actions {
			pair, mark := [2]string{earlier.verb, later.verb}, "."
			switch {
			case met[pair]:
				mark = "x"
			case known[pair]:
				mark, missed = "-", append(missed, earlier.verb+" then "+later.verb)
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
		len(met), len(missed), &matrix)
	if histories >= longRun && len(missed) > 0 {
		slices.Sort(missed)
		t.Errorf("these pairs can occur, and have not met: %s", strings.Join(missed, ", "))
	}
	if *addPairs {
		if err := os.WriteFile(pairsFile, []byte(file.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
