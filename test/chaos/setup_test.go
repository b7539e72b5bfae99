//go:build slow

package chaos

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/test/executable"
)

// TestMain runs the tests and prints what became of every fault.
func TestMain(m *testing.M) {
	code := m.Run()
	if text := results.String(); text != "" {
		fmt.Print(text)
	}
	os.Exit(code)
}

func binary(t *testing.T) string { return executable.Path(t) }

// long tells whether the long forms are to be run.
func long() bool { return os.Getenv("CHAOS_LONG") != "" }

// onlyLong leaves a case out of the short form.
func onlyLong(t *testing.T) {
	t.Helper()
	if !long() {
		t.Skip("only in the long form: CHAOS_LONG=1")
	}
}

// rounds is how often a fault is made: so often in the short form, so often in the long one, or as CHAOS_ROUNDS says.
func rounds(t *testing.T, short, many int) int {
	t.Helper()
	if os.Getenv("CHAOS_ROUNDS") == "short" {
		return short
	}
	n := short
	if long() {
		n = many
	}
	return int(setting(t, "CHAOS_ROUNDS", uint64(n)))
}

// setting reads a number of the environment.
func setting(t *testing.T, name string, otherwise uint64) uint64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s=%q is no number", name, text)
	}
	return n
}

// workFolder is where a run keeps its things: data, logs and the record. It stays if the test fails and CHAOS_KEEP names a
// folder.
func workFolder(t *testing.T) string {
	t.Helper()
	keep := os.Getenv("CHAOS_KEEP")
	if keep == "" {
		return t.TempDir()
	}
	folder, err := os.MkdirTemp(keep, strings.ReplaceAll(t.Name(), "/", "_")+"-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("kept: %s", folder)
			return
		}
		os.RemoveAll(folder)
	})
	return folder
}

// eventually waits until something holds, and says how long it took; it fails the test when it does not in time.
func eventually(t *testing.T, within time.Duration, what string, holds func() bool) time.Duration {
	t.Helper()
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		if holds() {
			return time.Since(began)
		}
		if time.Since(began) > within {
			t.Fatalf("not within %s: %s", within, what)
		}
	}
}
