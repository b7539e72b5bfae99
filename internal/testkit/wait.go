// Package testkit holds what all of payhub's tests share: waiting for a condition, seeds, and the sizes of the slow tier.
package testkit

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Timeout is how long a test waits for a condition. It only detects a hang: no test may depend on how long something takes.
const Timeout = 2 * time.Minute

// T is the part of testing.TB that the wait helpers need. rapid.T has it too.
type T interface {
	Helper()
	Fatalf(format string, args ...any)
}

// Eventually polls until holds reports true, and fails the test after Timeout.
func Eventually(t T, what string, holds func() bool) {
	t.Helper()
	Succeeds(t, what, True(holds))
}

// True turns a condition into a check for Succeeds and Within.
func True(holds func() bool) func() error {
	return func() error {
		if holds() {
			return nil
		}
		return errors.New("the condition is false")
	}
}

// Within is Succeeds with a latency mark, which counts only in the slow tier. It returns how long it waited.
func Within(t T, mark time.Duration, what string, check func() error) time.Duration {
	t.Helper()
	start := time.Now()
	Succeeds(t, what, check)
	took := time.Since(start)
	if TooSlow(took, mark) {
		t.Fatalf("took %v, and the mark is %v: %s", took, mark, what)
	}
	return took
}

// Contains polls until read returns a string that contains want, and returns that string.
func Contains(t T, want string, read func() string) (got string) {
	t.Helper()
	Succeeds(t, want, func() error {
		if got = read(); strings.Contains(got, want) {
			return nil
		}
		return fmt.Errorf("got %s", got)
	})
	return got
}

// Succeeds polls until check returns nil, and fails the test with the last error after Timeout. The interval is a twentieth of
// the time waited so far, so that long waits stay cheap. In a synctest bubble it is this polling that lets the fake clock advance.
func Succeeds(t T, what string, check func() error) {
	t.Helper()
	for start := time.Now(); ; {
		err := check()
		if err == nil {
			return
		}
		waited := time.Since(start)
		if waited > Timeout {
			t.Fatalf("waited %v for: %s: %v", Timeout, what, err)
			return
		}
		time.Sleep(min(max(waited/20, time.Millisecond), 250*time.Millisecond))
	}
}

// Receive returns the next value of a channel, and fails the test after Timeout.
func Receive[V any](t T, what string, from <-chan V) (value V) {
	t.Helper()
	select {
	case value = <-from:
	case <-time.After(Timeout):
		t.Fatalf("waited %v for: %s", Timeout, what)
	}
	return value
}
