package raftlog

import (
	"testing"
	"time"
)

func TestASlowWriteIsForgottenWhileNothingIsWritten(t *testing.T) {
	var l latency
	now := time.Unix(1000, 0)
	write := func(took time.Duration) {
		l.begin(now)
		now = now.Add(took)
		l.end(now)
	}
	expect := func(when string, want time.Duration) {
		t.Helper()
		if got := l.mean(now); got != want {
			t.Errorf("%s, the latency is %v, want %v", when, got, want)
		}
	}
	write(3 * time.Second)
	expect("after a slow write", 3*time.Second)
	now = now.Add(latencyWindow)
	write(time.Millisecond)
	expect("in the next window", 3*time.Second)
	write(99 * time.Millisecond)
	now = now.Add(time.Minute)
	expect("after an idle minute", 0)
	write(time.Millisecond)
	expect("after the next write", time.Millisecond)
}
