package main

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const verboseTest = "go test -v -count=1 -vet=off -timeout=0 "

var (
	fuzzFunction = regexp.MustCompile(`(?m)^func (Fuzz\w+)\(`)
	// longForm matches tests that have a latency mark, or that do more in `make torture`.
	longForm = regexp.MustCompile(`testkit\.(Torture|Torturing|Scale|TooSlow|Within)\(`)
	// ownPart matches packages whose long forms run in a part of their own.
	ownPart = anyPackage(`hub/internal/execution/executor`, `test/(actions|badday|crash|kafka|production|upgrade)`)
	// slowTrials matches packages whose tests for `make torture` alone all run in the part long, and not as a sample.
	slowTrials  = anyPackage(`adapters/ams/ledger`, `hub/internal/authoring/scenario`, `test/(docs|histories|keycloak|rails|years)`)
	tortureTest = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\) \{\n\ttestkit\.Torture\(t\)`)
)

// binaryScenarios run against the binary in real time. A whole package cannot: some scenarios sleep for minutes, and one for a day.
var binaryScenarios = map[string][]string{
	"./test/payments": {
		"TestAPaymentGoesThrough", "TestOneIDIsOnePayment", "TestAHundredAtOnce", "TestRefund", "TestRefusals",
		"TestARefusedCreditReleasesTheHold", "TestConcurrentRefundsOfLegsUnderOneKeyPayOnce", "TestTenantOnHTTPAdapter",
	},
	"./test/mojaloop":                       {"TestDevRunsASchemeOfItsOwn", "TestARefundOverTheSchemeWithLegs"},
	"./hub/internal/orders/inbox/scenarios": {"TestN1_WrongEngine", "TestN4_EarlyCallback"},
}

// tortureSteps are the steps that follow from the sources, by the name of their part.
type tortureSteps map[string][]step

func (s tortureSteps) add(part, name, command string) { s[part] = append(s[part], step{name, command}) }

func (s tortureSteps) addPackage(p, source string) {
	if p == "./test/chaos" {
		for _, test := range testFunction.FindAllStringSubmatch(source, -1) {
			// The latency targets are percentiles of five minutes of overload. In a much shorter run, its start would decide them.
			s.add("chaos", test[1],
				"CHAOS_ROUNDS=${CHAOS_ROUNDS:-short} CHAOS_FLOOD=${CHAOS_FLOOD:-120} CHAOS_RUN='^"+test[1]+"$' test/chaos/torture")
		}
		return
	}
	if slowTrials.MatchString(p) {
		for _, test := range tortureTest.FindAllStringSubmatch(source, -1) {
			s.add("long", test[1], verboseTest+"-run='^"+test[1]+"$' "+p)
		}
	} else if longForm.MatchString(source) && !ownPart.MatchString(p) {
		s.add("marks", p, verboseTest+"-skip='^TestSDKs$' "+p) // CI runs the SDKs unchanged
	}
	if strings.Contains(source, `"pgregory.net/rapid"`) {
		s.add("properties", p, verboseTest+"-short "+p+" -rapid.checks=500") // rapid runs a fifth under -short
	}
	if slowUnderRace.MatchString(p) || longScenarios.MatchString(p) {
		// The largest packages outlast the share, so each run begins with other tests.
		s.add("race", p, "env -u TORTURE "+verboseTest+"-short -shuffle=$SEED "+strings.Join(race, " ")+" "+p)
	}
	for _, name := range binaryScenarios[p] {
		s.add("binary", name, "HUBTEST=binary "+verboseTest+"-run='^"+name+"$' "+p)
	}
	for _, target := range fuzzFunction.FindAllStringSubmatch(source, -1) {
		// Building takes the other half of the slice.
		s.add("fuzz", p+" "+target[1], fmt.Sprintf("go test -vet=off -run='^$' -fuzz='^%s$' -fuzztime=$((SLICE / 2 + 1))s %s", target[1], p))
	}
}

// addRecordings adds a step for each file of recorded scenarios. Each starts a Zeebe of its own, so only a few fit into a run.
func (s tortureSteps) addRecordings(test, folder string) {
	files, _ := filepath.Glob(folder + "/*.scn") // the pattern is well-formed
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".scn")
		s.add("oracle", name, fmt.Sprintf("%s-run='^%s$' ./test/oracle -files '^%s$'", verboseTest, test, regexp.QuoteMeta(name)))
	}
}

// addSuites adds the steps that no package declares by itself.
func (s tortureSteps) addSuites() {
	patches, _ := filepath.Glob("test/planted/patches/*.patch") // the patterns are well-formed
	for _, patch := range patches {
		number, _, _ := strings.Cut(filepath.Base(patch), "-")
		s.add("planted", "bug "+number, "PLANTED_ONLY="+number+" test/planted/torture")
	}
	// A seed that fails without any bug would count as a catch of every bug.
	s.add("planted", "no bug", "SIM_FROM=1 SIM_SEEDS=${PLANTED_SEEDS:-50} test/sim/torture")
	// go test reports a failed subtest only when its parent ends, so without -failfast a stopped step would hide it.
	s.add("planted-legs", "hub/internal/execution/executor",
		verboseTest+"-failfast -run=TestPlantedBugsAreCaught ./hub/internal/execution/executor")
	s.add("planted-legs", "test/actions", verboseTest+"-run=TestThePlantedBugIsCaught ./test/actions")
	s.add("legs", "5,000 random flows", verboseTest+"-failfast -run=TestRandomFlowsKeepTheBooks ./hub/internal/execution/executor")
	s.addRecordings("TestFlows", "engine/testdata/flows")
	s.addRecordings("TestElements", "engine/testdata/scenarios")
	s.add("console", "first page", "test/console/torture")
	s.add("kafka", "outage of a minute", "KAFKA_OUTAGE=${KAFKA_OUTAGE:-1m} test/kafka/torture")
	s.add("crash", "12 kills, 200 power losses", "CRASH_KILLS=12 POWERLOSS_ROUNDS=200 test/crash/torture")
	s.add("mojaloop", "50 payments each way", "MOJALOOP_PAYMENTS=50 MOJALOOP_SEED=$SEED test/mojaloop/torture")
	s.add("payments", "200 payments twice", "TRUTH_PAYMENTS=200 TRUTH_SEED=$SEED test/payments/torture")
	s.add("badday", "one hub", "BADDAY_PAYMENTS=${BADDAY_PAYMENTS:-1000} "+verboseTest+"-run='^TestABadDay$' ./test/badday")
	// Payrolls, refunds and events add the rest.
	s.add("badday-large", "100,000 payments", "BADDAY_PAYMENTS=73000 "+verboseTest+"-run='^TestABadDay$' ./test/badday")
	s.add("badday-nodes", "three nodes", verboseTest+"-run='^TestABadDayOnThreeNodes$' ./test/production")
	s.add("badday-nodes", "vanished database", verboseTest+"-run='^TestPaymentsGoOnAfterTheDatabasesMachineVanishes$' ./test/production")
	s.add("badday-nodes", "operating guides", verboseTest+"-run='^TestTheOperatingGuidesOnThreeMachines$' ./test/production")
	s.add("badday-nodes", "rolling upgrade", verboseTest+"-run='^TestARollingUpgradeFromTheLastRelease$' ./test/production")
	s.add("badday-nodes", "random chores", verboseTest+"-run='^TestRandomChoresEndInARestore$' ./test/production")
	s.add("badday-nodes", "1,000 tenants", verboseTest+"-run='^TestANodeServesAThousandTenantsInOneGiB$/postgres/1000' ./test/production")
	s.add("kubernetes", "the guide", verboseTest+"-run='^TestTheGuideForKubernetes$' ./test/production")
	s.add("long", "the bad day's single events", verboseTest+"-run='^TestCase$' ./test/badday")
	s.add("long", "submissions in doubt and restored", verboseTest+"-run='HoldsAllMembersForOneDecision|SubmitsNothingAgain' ./test/rails")
	s.add("long", "the responses of each release", verboseTest+"-run='Responses|Routes|Controls' ./test/upgrade")
	s.add("long", "each Zeebe client", "test/clients/run")
	s.add("long", "the Mojaloop Testing Toolkit", "test/ttk/run")
	s.add("long", "the kits on each adapter library", verboseTest+"-run='^TestAdapterLibraries$' ./test/connectors")
	s.add("long", "a generated client", verboseTest+"-run='^TestAClientGeneratedFromV1RunsAPayroll$' ./test/connectors")
	s.add("long", "client libraries", verboseTest+"-run='^TestClientLibraries(WithOtherDependencies|AreCheap)$' ./test/connectors")
	s.add("long", "shops", verboseTest+"-run='^TestShopsKeepExactBooks$' ./test/connectors")
	s.add("long", "mock-bank", verboseTest+"-run='^TestMockBankPaysAFile$' ./connectors/rail")
	s.add("long", "a month's closes", verboseTest+"-run='^TestAMonthEndsWithEachFloatAtItsProvidersBalance$' ./test/rails")
	s.add("long", "loops of 100,000", verboseTest+"-run='^TestLargeLoopsComplete$' ./engine/core")
	// Fuzzing instruments every dependency. On an empty cache, that build alone would outlast the share of the part fuzz.
	s.add("long", "the build for fuzzing", "go test -c -vet=off -fuzz=. -o /dev/null ./hub/internal/clients/api")
	s.add("long", "every sequence of four draws", verboseTest+"-run='^TestEverySequence' ./internal/payment/lineage -steps=4")
	s.add("histories", "25 histories", verboseTest+"-run='^TestRandomHistories$' ./test/histories -histories=${HISTORIES:-25}")
	s.add("histories", "25 histories with grants",
		verboseTest+"-run='^TestRandomHistories$' ./test/histories -histories=${HISTORIES:-25} -with=grants=on")
	s.add("histories", "25 histories with products",
		verboseTest+"-run='^TestRandomHistories$' ./test/histories -histories=${HISTORIES:-25} -with=products=on")
	s.add("sim", "10 clusters", "SIM_SEEDS=10 test/sim/torture")
}

// tortureParts returns the parts in their order. The seed shuffles the steps, so that runs take different samples.
func tortureParts(seed int64) ([]part, error) {
	packages, err := testedPackages()
	if err != nil {
		return nil, err
	}
	s := tortureSteps{}
	for _, p := range packages {
		source, err := testSource(p)
		if err != nil {
			return nil, err
		}
		s.addPackage(p, source)
	}
	s.addSuites()
	parts := []part{
		{name: "badday-large", weight: 1, onRequest: true},
		{name: "console", weight: 1},
		{name: "planted-legs", weight: 1},
		{name: "kafka", weight: 1},
		{name: "long", weight: 1},
		{name: "binary", weight: 1},
		{name: "badday-nodes", weight: 1},
		{name: "kubernetes", weight: 1},
		{name: "badday", weight: 4, repeats: true},
		{name: "histories", weight: 6, repeats: true},
		{name: "crash", weight: 2, repeats: true},
		{name: "mojaloop", weight: 3, repeats: true},
		{name: "payments", weight: 3, repeats: true},
		{name: "legs", weight: 2, repeats: true},
		{name: "sim", weight: 2, repeats: true},
		{name: "oracle", weight: 3, sample: true},
		{name: "planted", weight: 10, sample: true},
		{name: "marks", weight: 8, sample: true},
		{name: "properties", weight: 4, sample: true},
		{name: "race", weight: 5, sample: true},
		{name: "chaos", weight: 11, sample: true},
		{name: "fuzz", weight: 4, sample: true},
	}
	// The script of a new suite runs without being listed here.
	scripts, _ := filepath.Glob("test/*/torture")
	for _, script := range scripts {
		if name := filepath.Base(filepath.Dir(script)); s[name] == nil {
			s.add(name, script, script)
			parts = slices.Insert(parts, 0, part{name: name, weight: 2})
		}
	}
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	for i := range parts {
		steps := s[parts[i].name]
		random.Shuffle(len(steps), func(a, b int) { steps[a], steps[b] = steps[b], steps[a] })
		parts[i].steps = steps
	}
	return parts, nil
}
