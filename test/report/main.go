// Command report reads the events of go test -json, and adds what gotestsum lacks: it prints the slowest packages, and finds the tests
// that skipped without a listed reason.
//
//	go run ./test/report FILE...
//
// With CI=true such a skip is a failure, because nobody would notice that the test no longer runs.
package main

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

const (
	module        = "github.com/payhub/payhub/"
	shownPackages = 15
)

//go:embed skips.txt
var listedSkips string

// needsShared matches the skips of tests that need data or the Zeebe oracle from ../shared.
var needsShared = regexp.MustCompile(`shared/|published flows|flows of Payment Hub EE|no Zeebe to compare with`)

type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

type report struct {
	hasShared bool
	// seconds has the time of each package, over all files.
	seconds       map[string]float64
	passed        int
	unlistedSkips []string
}

func main() {
	log.SetFlags(0)
	_, err := os.Stat("../shared")
	r := report{hasShared: err == nil, seconds: map[string]float64{}}
	for _, name := range os.Args[1:] {
		file, err := os.Open(name)
		if err == nil {
			err = r.read(file)
			file.Close()
		}
		if err != nil {
			log.Fatalf("report: %s: %v", name, err)
		}
	}
	r.printSlowest(os.Stdout)
	if r.passed == 0 {
		log.Fatal("report: no test ran")
	}
	if len(r.unlistedSkips) > 0 && os.Getenv("CI") == "true" {
		log.Fatalf("report: make these tests run, or list them with a reason in test/report/skips.txt:\n%s", strings.Join(r.unlistedSkips, "\n"))
	}
}

func (r *report) read(events io.Reader) error {
	// reasons has the last line that each test has logged, which is the reason if it skips.
	reasons := map[string]string{}
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return err
		}
		pkg := strings.TrimPrefix(e.Package, module)
		test := pkg + " " + e.Test
		switch {
		case e.Test == "":
			r.seconds[pkg] += e.Elapsed
		case e.Action == "output" && !strings.HasPrefix(strings.TrimSpace(e.Output), "--- SKIP"):
			reasons[test] = e.Output
		case e.Action == "pass":
			r.passed++
		case e.Action == "skip" && !r.maySkip(test, reasons[test]):
			r.unlistedSkips = append(r.unlistedSkips, test)
		}
	}
	return nil
}

func (r *report) maySkip(test, reason string) bool {
	return slices.Contains(strings.Split(listedSkips, "\n"), test) || !r.hasShared && needsShared.MatchString(reason)
}

func (r *report) printSlowest(out io.Writer) {
	packages := slices.SortedFunc(maps.Keys(r.seconds), func(a, b string) int { return cmp.Compare(r.seconds[b], r.seconds[a]) })
	fmt.Fprintln(out, "The slowest packages:")
	for _, pkg := range packages[:min(shownPackages, len(packages))] {
		if r.seconds[pkg] > 0 {
			fmt.Fprintf(out, "%7.1f s  %s\n", r.seconds[pkg], pkg)
		}
	}
}
