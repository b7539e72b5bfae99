package payroll

import (
	"context"
)

const filesAtOnce = 2

// Slots is a semaphore. It bounds the files that are worked on at the same time, because each is in memory.
type Slots chan struct{}

// NewSlots returns free slots.
func NewSlots() Slots { return make(Slots, filesAtOnce) }

// Acquire waits for a slot. It reports false if the context ends first.
func (s Slots) Acquire(ctx context.Context) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// Release frees a slot.
func (s Slots) Release() { <-s }
