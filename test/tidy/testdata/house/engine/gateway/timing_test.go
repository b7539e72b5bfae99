package gateway

import (
	"math/rand"
	"testing"
	"time"
)

func TestTiming(t *testing.T) {
	start := time.Now()
	_ = rand.NewSource(time.Now().UnixNano()) // offends: determinism
	if time.Since(start) > time.Second {      // offends: determinism
		t.Error("slow")
	}
	if took := time.Since(start); took > time.Second { // offends: determinism
		t.Fatalf("took %v", took)
	}
	if time.Since(start) < time.Second {
		t.Error("a lower bound holds on any machine")
	}
}

func TestWaiting(t *testing.T) {
	select {
	case <-time.After(5 * time.Second): // offends: determinism
		t.Fatal("nothing came")
	case <-time.After(time.Minute):
		t.Fatal("a minute only detects a hang")
	case <-time.After(time.Millisecond): // nothing came, as expected
	}
	for end := time.Now().Add(time.Second); t.Name() != ""; { // offends: determinism
		if time.Now().After(end) {
			t.Fatal("it did not happen")
		}
	}
}
