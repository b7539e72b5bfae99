package pace

import (
	"testing"
	"time"
)

func TestACrowdWaitsInTurnAndHoldsNoOtherTenantBack(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	p := New(func() time.Time { return now })
	var leaves []func()
	for range window {
		leave, _ := p.Enter("green")
		if leave == nil {
			t.Fatal("a payment within the window must wait")
		}
		leaves = append(leaves, leave)
	}
	var last time.Duration
	for range 1000 {
		leave, wait := p.Enter("green")
		if leave != nil || wait <= last {
			t.Fatalf("a payment beyond the window waits for %s, and the one before it for %s", wait, last)
		}
		last = wait
	}
	if leave, _ := p.Enter("blue"); leave == nil {
		t.Error("another tenant must wait")
	}
	leaves[0]()
	if leave, _ := p.Enter("green"); leave == nil {
		t.Error("a free slot is not used")
	}
}

func TestOnlyACrowdIsStaggered(t *testing.T) {
	p := New(time.Now)
	var last time.Duration
	for range window + 500 {
		last = p.Stagger(1000)
	}
	if alone := p.Stagger(2000); alone != 0 || last != 500*wakeGap {
		t.Errorf("a payment of its own is %s late, and the last of a crowd %s", alone, last)
	}
}
