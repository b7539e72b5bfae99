package testkit

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"
)

// OtherTier starts the message of a test that is skipped because a slower tier runs it. The gate counts those apart.
const OtherTier = "runs in make "

// Torturing reports whether the long forms of tests are wanted, as in `make torture`.
func Torturing() bool { return os.Getenv("TORTURE") != "" }

// Torture skips a test outside `make torture`. Tests with a latency or CPU mark belong there.
func Torture(t testing.TB) {
	t.Helper()
	if !Torturing() {
		t.Skip(OtherTier + "torture")
	}
}

// slowTestsWanted is false in a plain `go test ./...`, which runs only the quick tests.
func slowTestsWanted() bool {
	return os.Getenv("INTEGRATION") != "" || Torturing() || flag.Lookup("test.run").Value.String() != ""
}

// Integration skips a test that needs a real server or another program, under -short or unless -run or INTEGRATION=1 asks for it.
// The gate runs such tests in `make test-integration`.
func Integration(t testing.TB) {
	t.Helper()
	if testing.Short() || !slowTestsWanted() {
		t.Skip(OtherTier + "test-integration")
	}
}

// SlowPackage ends a TestMain unless -run or INTEGRATION=1 asks for the package's tests.
func SlowPackage() {
	flag.Parse()
	if !slowTestsWanted() {
		fmt.Println("skipped: these tests are slow; run them with -run or INTEGRATION=1")
		os.Exit(0)
	}
}

// Scale returns short, or long in `make torture`.
func Scale[N any](short, long N) N {
	if Torturing() {
		return long
	}
	return short
}

// Seed returns $SEED, or 1, and logs it. Only `make torture` draws a new one.
func Seed(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv("SEED")
	if text == "" {
		text = "1"
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("SEED=%s is not a number", text)
	}
	t.Logf("SEED=%d", seed)
	return seed
}

// TooSlow reports whether a duration misses its latency mark. Marks count only in `make torture`: on a busy machine anything can be slow.
func TooSlow(took, mark time.Duration) bool { return Torturing() && took > mark }

// Checks makes each property of this test run n cases, in every tier. The test must not be parallel.
func Checks(t testing.TB, n int) {
	t.Helper()
	if testing.Short() {
		n *= 5 // rapid runs a fifth under -short
	}
	const name = "rapid.checks"
	usual := flag.Lookup(name).Value.String()
	if err := flag.Set(name, strconv.Itoa(n)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = flag.Set(name, usual) })
}
