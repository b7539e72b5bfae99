package histories

import (
	"cmp"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

var (
	count     = flag.Int("histories", 2, "the number of random histories, from $SEED on")
	shrinkFor = flag.Duration("shrink", 30*time.Second, "the time for shrinking each kind of failure; 0 only surveys")
	scripts   = flag.String("script", "testdata/*.history", "the files that TestKeptHistories plays")
	trace     = flag.Bool("trace", false, "log each request that changes something, and the payments at the end")
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // each history leaves a whole hub as garbage
	dev.Main(m)
}

func TestKeptHistories(t *testing.T) {
	files, err := filepath.Glob(*scripts)
	if err != nil || len(files) == 0 {
		t.Fatalf("%s matches no file: %v", *scripts, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".history"), func(t *testing.T) {
			script, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			h := parse(string(script))
			r := replay(t, h, nil)
			if len(r.findings) > 0 {
				t.Errorf("\n%s", r)
			} else if len(r.played) < len(h) {
				t.Errorf("some steps could not happen, so only these were played:\n%s", r)
			}
		})
	}
}

// TestRandomHistories plays all its seeds, and then reports each kind of failure once.
func TestRandomHistories(t *testing.T) {
	firstSeed := int(testkit.Seed(t))
	seeds, examples, met := map[string][]int{}, map[string]result{}, map[[2]string]bool{}
	for seed := firstSeed; seed < firstSeed+*count; seed++ {
		r := random(t, seed)
		maps.Copy(met, r.pairs)
		for _, f := range r.findings {
			if !slices.Contains(seeds[f.kind], seed) {
				seeds[f.kind] = append(seeds[f.kind], seed)
				t.Logf("seed %d: %.500s\n%s", seed, f, strings.ReplaceAll(f.about.String(), "\n", "; "))
			}
			if known, isKnown := examples[f.kind]; !isKnown || len(r.findings) < len(known.findings) {
				examples[f.kind] = r
			}
		}
	}
	reportPairs(t, met, *count)
	byFrequency := func(a, b string) int { return cmp.Or(len(seeds[b])-len(seeds[a]), strings.Compare(a, b)) }
	for _, kind := range slices.SortedFunc(maps.Keys(seeds), byFrequency) {
		t.Errorf("%s\nin %d of %d histories, with the seeds %v\n%s", kind, len(seeds[kind]), *count, seeds[kind][:min(len(seeds[kind]), 10)],
			shrink(t, examples[kind], kind, *shrinkFor))
	}
}
