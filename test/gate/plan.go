package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/payhub/payhub/"

// A package that no pattern matches is a unit test: `make test` runs it, and so does `make test-race` if it is concurrent.
var (
	// elsewhere is run by `make check` or `make torture`.
	elsewhere = anyPackage(`test/tidy`, `test/chaos`)
	// sequential gains nothing from the race detector: it has no goroutines, or tests another process. The kit amstest runs with the
	// race detector in the tests of the adapters, and a history takes one step at a time.
	sequential = anyPackage(`adapters/ams/amstest`, `engine/(record|feel|bpmn|dmn|state|core)`,
		`engine/internal/(delivery|steady|sim|sim/workload)`, `internal/payment`,
		`test/(bench|clients|dist|docs|gate|histories|keycloak|node|production|years)`)
	// slowUnderRace starts whole hubs or their stores, which the race detector slows about tenfold. `make test-race` runs a selection of
	// scenarios through the same code, and `make torture` runs these packages with the race detector.
	slowUnderRace = anyPackage(`adapters/ams/fineract`, `internal/ops/opsstore`, `internal/ops`,
		`hub/internal/(clients/api|operators/backoffice|books/reconcile)`,
		`hub/internal/(cli|execution/executor|authoring/scenario)`, `test/(badday|payments|shipped)`)
	// processes starts real programs and servers.
	processes = anyPackage(`internal/sim/chaos/.*`, `test/(badinput|camunda|chaos/.*|connectors|crash|kafka|oracle|planted|upgrade)`)
	// longScenarios are whole hubs too, and together would take `make test` past its eight minutes.
	longScenarios = anyPackage(`test/(access|actions|mobile|mojaloop|phee|phee/live|rails)`, `hub/internal/orders/inbox/scenarios`)
	// clusters runs Raft over real sockets and timers, and so has priority over everything that runs beside it.
	clusters = anyPackage(`engine/node`, `test/cluster`)
)

// longest are started first, in this order, so that no core idles while a long package ends alone.
var longest = []string{
	"./test/rails", "./test/connectors", "./test/histories", "./test/docs", "./test/payments", "./test/badday", "./test/mojaloop",
	"./engine/core", "./hub/internal/cli", "./exporter/elasticsearch", "./test/access", "./test/kafka", "./engine/internal/sim",
	"./engine/raftlog", "./exporter/kafka", "./connectors/sdktest", "./test/production", "./test/dist", "./test/oracle",
	"./hub/internal/execution/executor", "./test/years",
}

// sharded packages run as several processes of one binary. Their tests cannot be parallel, because hubtest replaces a process-wide
// network, and they share no set-up that each process would repeat.
var sharded = []string{"./test/payments", "./test/rails"}

// raceScenarios are the whole hubs of `make test-race`, by package. They send concurrent requests through the API, the executor,
// a rail, batches, refunds and the operations store.
var raceScenarios = map[string][]string{
	"./test/payments": {
		"TestAHundredAtOnce", "TestConcurrentRefundsOfLegsUnderOneKeyPayOnce", "TestTheCallerOfABatchIsCalledBack", "TestTheOperationsListsAgree",
	},
	"./test/rails": {"TestPendingPayoutEndsAtItsCallback", "TestIncomingPaymentIsCreditedOnce"},
}

// railScenarios pay over the built-in rails in `make test`. The rest of their package is among the longScenarios.
var railScenarios = map[string][]string{
	"./test/rails": {
		"TestMPESAPayouts", "TestAnMPESAPayoutKeepsItsBudget", "TestAnMPESAReceiptIsCreditedOnceHoweverItArrives", "TestMTN",
		"TestAPayrollOverThreeRailsWithFaults", "TestPendingPayoutEndsAtItsCallback", "TestIncomingPaymentIsCreditedOnce",
	},
}

func anyPackage(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`^\./(` + strings.Join(patterns, "|") + `)$`)
}

// race leaves out SQLite, which is C translated to Go and would take two thirds of the time of tests with ledgers.
var race = []string{"-race", "-gcflags=modernc.org/sqlite/lib=-race=false -dwarf=false"}

// integrationTest matches a test of a unit package that begins with testkit.Integration.
var integrationTest = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\) \{\n\ttestkit\.Integration\(t\)`)

// A stage is a list of command lines that run at the same time.
type stage [][]string

const uncached = "-count=1"

// goTest never uses cached results, because the cache does not know which binary or server a test has used.
func goTest(arguments ...[]string) []string {
	return append([]string{"go", "test", "-json", uncached, "-vet=off", "-timeout=40m"}, slices.Concat(arguments...)...)
}

// startsPrograms matches tests that run the payhub binary or another program.
var startsPrograms = regexp.MustCompile(`"os/exec"|PAYHUB_BIN|/test/payments/dev"|/test/(chaos/fleet|demo|executable)"`)

// cacheable starts other programs only in later tiers, or starts only its own test binary.
var cacheable = anyPackage(`adapters/ams/ledger`, `exporter/elasticsearch`, `internal/ops/opsstore`,
	`hub/internal/execution/executor`)

var (
	runnable  = regexp.MustCompile(`(?m)^func (Test\w*\(\w+ \*testing\.T\)|Fuzz|Example)`)
	laterTier = regexp.MustCompile(`(?m)^func Test\w+\(t \*testing\.T\) \{\n\ttestkit\.(Integration|Torture)\(t\)`)
)

// allInLaterTiers reports whether `make test` would link a package's tests, which takes seconds, only to skip every one.
func allInLaterTiers(source string) bool {
	later := len(laterTier.FindAllString(source, -1))
	return later > 0 && later == len(runnable.FindAllString(source, -1))
}

// withCache is goTest with cached results for the packages whose tests depend only on their sources and files. CI uses no cached result.
func withCache(flags, packages []string) (lines stage) {
	var cached, fresh []string
	for _, p := range packages {
		source, err := testSource(p)
		switch {
		case allInLaterTiers(source):
		case err != nil, os.Getenv("CI") == "true", startsPrograms.MatchString(source) && !cacheable.MatchString(p):
			fresh = append(fresh, p)
		default:
			cached = append(cached, p)
		}
	}
	if len(fresh) > 0 {
		lines = append(lines, goTest(flags, fresh))
	}
	if len(cached) > 0 {
		lines = append(lines, slices.DeleteFunc(goTest(flags, cached), func(word string) bool { return word == uncached }))
	}
	return lines
}

// testedPackages lists the packages that have tests, the longest first.
func testedPackages() ([]string, error) {
	list, err := exec.Command("go", "list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...").Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	rank := func(p string) int {
		if i := slices.Index(longest, p); i >= 0 {
			return i
		}
		return len(longest)
	}
	packages := strings.Fields(strings.ReplaceAll(string(list), module, "./"))
	slices.SortStableFunc(packages, func(a, b string) int { return rank(a) - rank(b) })
	return packages, nil
}

// concurrency matches code that starts goroutines, guards shared state or serves requests.
var concurrency = regexp.MustCompile(`\tgo |\.Go\(|\bchan\b|"sync|t\.Parallel\(|httptest|hubtest|sdktest|synctest|"context"`)

// isConcurrent reports whether the race detector could find anything in a package. In doubt it could.
func isConcurrent(pkg string) bool {
	files, _ := filepath.Glob(pkg + "/*.go") // the pattern is well-formed
	return slices.ContainsFunc(files, func(file string) bool {
		source, err := os.ReadFile(file)
		return err != nil || concurrency.Match(source)
	})
}

// plan returns the stages of a tier.
func plan(tier string) ([]stage, error) {
	packages, err := testedPackages()
	if err != nil {
		return nil, err
	}
	var plain, units, fast, servers, alone []string
	for _, p := range packages {
		switch {
		case elsewhere.MatchString(p):
		case processes.MatchString(p), longScenarios.MatchString(p):
			servers = append(servers, p)
		case clusters.MatchString(p):
			alone = append(alone, p)
		case sequential.MatchString(p), slowUnderRace.MatchString(p), !isConcurrent(p):
			plain, fast = append(plain, p), append(fast, p)
		default:
			units, fast = append(units, p), append(fast, p)
		}
	}
	switch tier {
	case "test":
		if os.Getenv("RACE_FOLLOWS") == "true" {
			fast = plain
		}
		return quickTier(nil, fast, railScenarios)
	case "test-race":
		return quickTier(race, units, raceScenarios)
	case "test-integration":
		mixed, err := integrationTests(fast)
		return []stage{
			{goTest([]string{"-p=2"}, servers), goTest([]string{"-p=2"}, mixed)},
			// Both spend most of their time waiting.
			{goTest([]string{"-p=1"}, race, alone), {"nice", "-n", "10", ".ci/test-modules"}},
		}, err
	}
	return nil, fmt.Errorf("unknown tier %q", tier)
}

// quickTier runs whole packages and some scenarios with the same build flags. That takes several go commands, which share no work in
// flight, so a first stage compiles what the tests import.
func quickTier(buildFlags, packages []string, scenarios map[string][]string) ([]stage, error) {
	selected, err := selection(scenarios)
	if err != nil {
		return nil, err
	}
	imports, err := importsOf(slices.Concat(packages, slices.Sorted(maps.Keys(scenarios))))
	if err != nil {
		return nil, err
	}
	compile := slices.Concat([]string{"go", "list", "-export", `-f={{""}}`}, buildFlags, imports)
	flags := append([]string{"-short", "-p=3"}, buildFlags...)
	return []stage{{compile}, append(withCache(flags, packages), goTest(flags, selected))}, nil
}

// importsOf lists what some packages and their tests import.
func importsOf(packages []string) ([]string, error) {
	const format = `-f={{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}`
	list, err := exec.Command("go", append([]string{"list", format}, packages...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	imports := slices.Compact(slices.Sorted(strings.FieldsSeq(string(list))))
	return slices.DeleteFunc(imports, func(path string) bool { return path == "C" }), nil
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\)`)

// testSource returns the text of all test files of a package.
func testSource(pkg string) (string, error) {
	var text strings.Builder
	files, _ := filepath.Glob(pkg + "/*_test.go") // the pattern is well-formed
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		text.Write(source)
	}
	return text.String(), nil
}

// selection returns the arguments that run some tests, by package. go test would silently pass over a name that no longer exists,
// and over a test of a later tier.
func selection(tests map[string][]string) ([]string, error) {
	var names []string
	packages := slices.Sorted(maps.Keys(tests))
	for _, p := range packages {
		source, err := testSource(p)
		if err != nil {
			return nil, err
		}
		quick := laterTier.ReplaceAllString(source, "")
		for _, name := range tests[p] {
			if !strings.Contains(quick, "func "+name+"(") {
				return nil, fmt.Errorf("%s has no %s, or leaves it to a later tier: correct test/gate/plan.go", p, name)
			}
			names = append(names, name)
		}
	}
	return append([]string{"-run=^(" + strings.Join(names, "|") + ")$"}, packages...), nil
}

// integrationTests returns the arguments that run what `make test` skips in these packages.
func integrationTests(packages []string) ([]string, error) {
	var names, found []string
	for _, p := range packages {
		files, _ := filepath.Glob(p + "/*_test.go") // the pattern is well-formed
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			matches := integrationTest.FindAllStringSubmatch(string(source), -1)
			if len(matches) != strings.Count(string(source), "\ttestkit.Integration(") {
				return nil, fmt.Errorf("%s: testkit.Integration(t) must be the first statement of a test, or no tier runs it", file)
			}
			for _, match := range matches {
				names, found = append(names, match[1]), append(found, p)
			}
		}
	}
	return append([]string{"-run=^(" + strings.Join(names, "|") + ")$"}, slices.Compact(found)...), nil
}
