// Package cached keeps a value that is expensive to read and never changes.
package cached

import (
	"context"
	"sync/atomic"
)

// Value keeps the first value that was read without an error. The zero value is empty.
type Value[T any] struct{ value atomic.Pointer[T] }

// Get returns the value, and reads it if there is none. Concurrent callers each read it, so none waits beyond its own deadline.
func (c *Value[T]) Get(ctx context.Context, read func(context.Context) (T, error)) (T, error) {
	if value := c.value.Load(); value != nil {
		return *value, nil
	}
	value, err := read(ctx)
	if err == nil {
		c.value.Store(&value)
	}
	return value, err
}
