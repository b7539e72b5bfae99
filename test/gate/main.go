// Command gate runs the Go tests of one tier and reports failures, skipped tests and the slowest packages. The Makefile calls it:
//
//	go run ./test/gate test|test-integration
//
// With CI=true a skip that skips.go does not list is a failure.
package main

import (
	"fmt"
	"os"
	"os/exec"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: gate test|test-integration")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "gate:", err)
		os.Exit(1)
	}
}

func run(tier string) error {
	runs, err := plan(tier)
	if err != nil {
		return err
	}
	r := newReport(os.Stdout)
	for _, args := range runs {
		// Results are never cached: the cache does not know which binary or server a test has used.
		test := exec.Command("go", append([]string{"test", "-json", "-count=1", "-vet=off", "-timeout=15m"}, args...)...)
		// By default each test binary sleeps for a second at exit under the race detector, and small heaps are collected constantly.
		test.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0")
		if tier == "test" {
			test.Env = append(test.Env, "GOGC=400")
		}
		test.Stdout, test.Stderr = r, os.Stderr
		if err := test.Run(); err != nil {
			r.failures = append(r.failures, "go test: "+err.Error())
		}
	}
	_, err = os.Stat("../shared")
	return r.summarize(os.Getenv("CI") == "true", err == nil)
}
