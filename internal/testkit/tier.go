package testkit

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// InSlowTier reports whether the tests were built with the tag slow. It reads that from the binary: a constant in a tagged file would make
// Go compile every test again for that tier.
var InSlowTier = sync.OnceValue(func() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.ContainsFunc(build.Settings, func(s debug.BuildSetting) bool {
		return s.Key == "-tags" && slices.Contains(strings.Split(s.Value, ","), "slow")
	})
})

// Scale returns short, or long in the slow tier.
func Scale[N any](short, long N) N {
	if InSlowTier() {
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

// TooSlow reports whether a duration misses its latency mark. Marks count only in the slow tier: on a busy machine anything can be slow.
func TooSlow(took, mark time.Duration) bool { return InSlowTier() && took > mark }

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
