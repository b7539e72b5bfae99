//go:build integration || slow

package histories

import (
	"cmp"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

var (
	count     = flag.Int("histories", 1, "the number of random histories, from $SEED on")
	length    = flag.Int("steps", 30, "the number of steps of each random history")
	shrinkFor = flag.Duration("shrink", 30*time.Second, "the time for shrinking each kind of failure; 0 only surveys")
	scripts   = flag.String("script", "", "the files that TestKeptHistories plays in place of its own")
	with      = flag.String("with", "", "options of the first step that each random history gets, such as bank=net or operator=")
	trace     = flag.Bool("trace", false, "log each request that changes something, and the payments at the end")
)

// progressEvery is the number of histories between two lines of progress.
const progressEvery = 5

func TestMain(m *testing.M) { dev.Main(m) }

// shrinkTime is zero for a traced script, whose log is to show one run.
func shrinkTime() time.Duration {
	if *trace {
		return 0
	}
	return *shrinkFor
}

func TestKeptHistories(t *testing.T) {
	playScripts(t, findScripts(t, cmp.Or(*scripts, "testdata/*.history")))
}

func scriptName(file string) string { return strings.TrimSuffix(filepath.Base(file), ".history") }

func findScripts(t *testing.T, pattern string) []string {
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("%s matches no file: %v", pattern, err)
	}
	return files
}

func playScripts(t *testing.T, files []string) {
	for _, file := range files {
		t.Run(scriptName(file), func(t *testing.T) {
			script, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			h := parse(string(script))
			r := replay(t, h, nil)
			if len(r.findings) > 0 {
				t.Errorf("\n%s", shrink(t, r, r.findings[0].kind, shrinkTime()))
			} else if len(r.played) < len(h) {
				t.Errorf("some steps could not happen, so only these were played:\n%s", r)
			}
		})
	}
}

// TestRandomHistories plays all its seeds, and then reports each kind of failure once.
func TestRandomHistories(t *testing.T) {
	firstSeed := int(testkit.Seed(t))
	seeds, examples, pairs := map[string][]int{}, map[string]result{}, newCoverage()
	var played, failed, granted, takenBack, instalments int
	verbs := map[string]int{}
	play := func(goal *pair) {
		seed := firstSeed + played
		r := random(t, seed, pairs, goal)
		played, granted, takenBack = played+1, granted+r.granted, takenBack+r.takenBack
		instalments += r.instalments
		for _, s := range r.played[1:] {
			verbs[s.verb]++
		}
		if len(r.findings) > 0 {
			failed++
			t.Logf("seed %d fails:\n%s", seed, r)
		}
		for _, f := range r.findings {
			if !slices.Contains(seeds[f.kind], seed) {
				seeds[f.kind] = append(seeds[f.kind], seed)
			}
			if known, isKnown := examples[f.kind]; !isKnown || len(r.findings) < len(known.findings) {
				examples[f.kind] = r
			}
		}
		if played%progressEvery == 0 {
			t.Logf("%d histories, %d failed, %d pairs", played, failed, len(pairs.met))
		}
	}
	for range *count {
		play(nil)
	}
	if *allPairs || *count >= longRun {
		pairs.complete(t, play)
	}
	pairs.report(t)
	t.Logf("%d histories were played, and %d failed", played, failed)
	t.Logf("their steps: %v", verbs)
	if granted > 0 {
		t.Logf("grants have paid %d starts and agreements %d, and the hub has made %d take-backs", granted, instalments, takenBack)
	}
	byFrequency := func(a, b string) int { return cmp.Or(len(seeds[b])-len(seeds[a]), strings.Compare(a, b)) }
	for _, kind := range slices.SortedFunc(maps.Keys(seeds), byFrequency) {
		t.Errorf("%s\nin %d of %d histories, with the seeds %v\n%s", kind, len(seeds[kind]), played, seeds[kind][:min(len(seeds[kind]), 10)],
			shrink(t, examples[kind], kind, *shrinkFor))
	}
}
