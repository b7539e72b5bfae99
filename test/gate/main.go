// Command gate runs the tests of one tier, and reports failures, skipped tests and the slowest packages and tests. The Makefile calls it:
//
//	go run ./test/gate test|test-race|test-integration
//	go run ./test/gate torture BUDGET [PART...]
//
// With CI=true a skip that skips.txt does not list is a failure. With RACE_FOLLOWS=true, the tier test leaves out the packages that
// test-race runs whole.
//
// go test calls the gate back as `gate binary ROOT BINARY [FLAG...]`, to shard and measure each test binary.
//
// # Torture
//
// torture_parts.go lists the parts and their weights. They run this much:
//
//   - `console`, `planted-legs`, `kafka`, `long`, `binary`, `badday-nodes`, `kubernetes`: every step
//   - `badday`, `histories`, `crash`, `mojaloop`, `payments`, `legs`, `sim`: every step, and again with new seeds while their share of
//     the time lasts
//   - `oracle`, `planted`, `marks`, `properties`, `race`, `chaos`, `fuzz`: a sample: as many steps as their share holds, in an order
//     that the seed decides
//   - `badday-large`: only if `PARTS` names it, because it needs a budget of its own
//
// The run fails if a step fails, if the budget ends before a part that is no sample, or if a sample finishes nothing. The summary names
// the steps that each sample has left out. The scripts `test/*/torture` run the largest sizes without a budget. A step fails if its
// `-run` pattern matches no test, and `make test` checks that too.
//
// The part `planted-legs` plants bugs in the payment logic. Each bug in `hub/internal/execution/executor/planted_test.go` names a test,
// or a case of the random flows, that must fail with the bug and pass without it. If that case no longer catches the bug, the search
// continues for 5,000 cases and logs the new number. Record that number to keep the part fast. The part also plants a bug that only
// PostgreSQL shows, for `test/actions` to catch.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) >= 2 && args[0] == "torture":
		err = torture(args[1], args[2:])
	case len(args) >= 3 && args[0] == "binary":
		err = runBinary(args[1], args[2:])
	case len(args) == 1:
		err = run(args[0])
	default:
		fmt.Fprintln(os.Stderr, "usage: gate test|test-race|test-integration, or gate torture BUDGET [PART...]")
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "gate:", err)
		os.Exit(1)
	}
}

func run(tier string) error {
	stages, err := plan(tier)
	if err != nil {
		return err
	}
	throughGate, err := execFlag()
	if err != nil {
		return err
	}
	// By default each test binary sleeps for a second at exit under the race detector, and small heaps are collected constantly.
	environment := append(os.Environ(), "GORACE=atexit_sleep_ms=0")
	if tier == "test-integration" {
		// Maven ends before the JVM's optimising compiler pays off.
		environment = append(environment, "INTEGRATION=1", "MAVEN_OPTS=-XX:TieredStopAtLevel=1 "+os.Getenv("MAVEN_OPTS"))
	} else {
		environment = append(environment, "GOGC=400")
	}
	r := newReport(os.Stdout)
	for _, lines := range stages {
		var running sync.WaitGroup
		for _, line := range lines {
			command := exec.Command(line[0], line[1:]...)
			if slices.Contains(line, uncached) { // -exec would turn off the test cache.
				command.Args = slices.Insert(command.Args, 2, throughGate)
			}
			command.Env, command.Stdout, command.Stderr = environment, &stream{report: r}, os.Stderr
			running.Go(func() {
				used, err := runMeasured(command)
				r.commandEnded(line, used, err)
			})
		}
		running.Wait()
	}
	_, err = os.Stat("../shared")
	return r.summarize(os.Getenv("CI") == "true", err == nil)
}
