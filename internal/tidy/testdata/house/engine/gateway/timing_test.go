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
