package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func skip(pkg, test, reason string) string {
	const line = `{"Action":%q,"Package":%q,"Test":%q,"Output":%q}` + "\n"
	return fmt.Sprintf(line, "output", module+pkg, test, "    a_test.go:1: "+reason+"\n") +
		fmt.Sprintf(line, "output", module+pkg, test, "--- SKIP: "+test+" (0.00s)\n") +
		fmt.Sprintf(line, "skip", module+pkg, test, "")
}

func TestASkipNeedsToBeListedOrToLackSharedData(t *testing.T) {
	events := skip("connectors/sdk", "TestAgainstAGateway", "no gateway is named") +
		skip("engine/dmn", "TestTCK", "../shared/corpora is absent") +
		skip("internal/ops", "TestOnPostgreSQL", "there is no PostgreSQL")
	for hasShared, want := range map[bool][]string{
		true:  {"engine/dmn TestTCK", "internal/ops TestOnPostgreSQL"},
		false: {"internal/ops TestOnPostgreSQL"},
	} {
		r := report{hasShared: hasShared}
		if err := r.read(strings.NewReader(events)); err != nil || !slices.Equal(r.unlistedSkips, want) {
			t.Errorf("with hasShared=%t, the unlisted skips are %q, want %q: %v", hasShared, r.unlistedSkips, want, err)
		}
	}
}

func TestThePackagesAreOrderedByTheSumOfTheirRuns(t *testing.T) {
	const events = `{"Action":"pass","Package":"a","Elapsed":2} {"Action":"pass","Package":"b","Test":"TestB","Elapsed":3}
{"Action":"fail","Package":"b","Elapsed":3} {"Action":"pass","Package":"a","Elapsed":2} {"Action":"skip","Package":"without-tests"}`
	r := report{seconds: map[string]float64{}}
	if err := r.read(strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	r.printSlowest(&printed)
	if want := "The slowest packages:\n    4.0 s  a\n    3.0 s  b\n"; printed.String() != want {
		t.Errorf("got\n%swant\n%s", &printed, want)
	}
}
