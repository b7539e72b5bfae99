package opsstore

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// Arrivals stands for the store among the engine's exporters while Kafka fills it. It writes nothing: it acknowledges records when
// they have come into the store through their topics. So how far the store is, and why it does not get on, is seen like that of any
// exporter, and the log is kept for it: nothing is missing when the engine fills the store again.
type Arrivals struct {
	store     *ops.Store
	failure   func() error
	partition int32
	settings  export.Context
	stored    ops.Progress
	last      int64 // position of the newest record that has to arrive
}

// NewArrivals makes one for a store. failure says why this process, if it is the one that reads the topics, does not get on.
func NewArrivals(store *ops.Store, failure func() error) *Arrivals {
	return &Arrivals{store: store, failure: failure}
}

var _ export.Exporter = (*Arrivals)(nil)

// arrivalsPoll is how often the store is asked how far it is.
const arrivalsPoll = 100 * time.Millisecond

// Configure takes the partition; there are no settings.
func (a *Arrivals) Configure(c export.Context) error {
	a.partition, a.settings = c.Partition, c
	return nil
}

// Open reads how far the store is.
func (a *Arrivals) Open(ctx context.Context) (err error) {
	if a.stored, err = a.store.Progress(ctx, a.partition); err != nil {
		return err
	}
	return checkHistory(ctx, a.settings, a.stored)
}

// Close keeps the store open: it is the caller's.
func (a *Arrivals) Close() error { return nil }

// Export notes that a record has to arrive.
func (a *Arrivals) Export(_ context.Context, r *record.Record) error {
	a.last = r.Position + r.Span() - 1
	return sameLog(a.stored, r)
}

// Flush waits until all have arrived.
func (a *Arrivals) Flush(ctx context.Context) (_ []byte, err error) {
	for {
		if a.stored, err = a.store.Progress(ctx, a.partition); err != nil || a.stored.Position >= a.last {
			return nil, err
		}
		if err := a.failure(); err != nil {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(arrivalsPoll):
		}
	}
}
