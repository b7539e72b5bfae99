// Command gate runs the tests of one tier, and reports failures, skipped tests and the slowest packages and tests. The Makefile calls it:
//
//	go run ./test/gate test|test-race|test-integration
//	go run ./test/gate torture BUDGET [PART...]
//
// With CI=true a skip that skips.txt does not list is a failure. With RACE_FOLLOWS=true, the tier test leaves out the packages that
// test-race runs whole.
//
// go test calls the gate back as `gate binary ROOT BINARY [FLAG...]`, to shard and measure each test binary.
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
