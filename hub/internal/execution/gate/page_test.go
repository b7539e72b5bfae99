package gate

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

var update = flag.Bool("update", false, "write the timings of a place into docs/reference/limits.md")

func TestThePageHasTheTimingsOfAPlace(t *testing.T) {
	const page = "../../../../docs/reference/limits.md"
	const header = "| At a [place](../concepts/places.md) | Timing |\n|---|---|\n"
	table := header
	for _, row := range [][2]string{
		{"New payments get 429", fmt.Sprintf("at a wait of %d rounds of the slots, or of ", overloadRounds) + inWords(overloadWait)},
		{"New payments get 503", "once it has been down for " + inWords(refuseAfter)},
		{"A read probes a place that is down", "every " + inWords(probeEvery)},
		{"An unsent operation goes out as a trial", "every " + inWords(policies[wholePlace].trialEvery)},
		{"The same while the probes fail", "every " + inWords(rareTrialEvery) + "; for payouts, doubling from " + inWords(firstRetrial)},
		{
			"A trial at a credit-only system",
			"after a probe has passed; doubling from " + inWords(policies[wholePlace].trialEvery) + " to " + inWords(rareTrialEvery),
		},
		{"A trial of the one kind of call that fails", "every " + inWords(policies[oneKind].trialEvery)},
		{"The oldest payments get the slots first", "for " + inWords(oldestFirstFor) + " after an outage"},
		{
			"It is shown as down after failed sends",
			"until a send succeeds, or for " + inWords(policies[wholePlace].ttl) + " unless it is credit-only",
		},
	} {
		table += "| " + row[0] + " | " + row[1] + " |\n"
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	current := regexp.MustCompile(regexp.QuoteMeta(header) + `(\|.*\n)*`).FindString(string(text))
	if current == table {
		return
	}
	if current == "" || !*update {
		t.Fatalf("the timings in %s are out of date: run go test ./hub/internal/execution/gate -run ThePage -update", page)
	}
	if err := os.WriteFile(page, []byte(strings.Replace(string(text), current, table, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}

func inWords(d time.Duration) string {
	if d%time.Minute == 0 {
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return fmt.Sprintf("%g s", d.Seconds())
}
