package file

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/exporter/audit"
)

// hangingSink delivers nothing until its mount is repaired.
type hangingSink struct {
	repaired  chan struct{}
	sequences []int64
}

func (*hangingSink) Open(context.Context, audit.Stream, audit.Head) (audit.Head, error) {
	return audit.Head{}, nil
}

func (*hangingSink) Close() error { return nil }

func (s *hangingSink) Deliver(_ context.Context, items []audit.Item) error {
	<-s.repaired
	for _, item := range items {
		s.sequences = append(s.sequences, item.Link.Sequence)
	}
	return nil
}

func TestACallThatHangsIsAbandonedAndWritesOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inner, locks := &hangingSink{repaired: make(chan struct{})}, new(sync.Map)
		first, successor := &boundedSink{inner: inner, locks: locks}, &boundedSink{inner: inner, locks: locks}
		items := []audit.Item{{Link: audit.Link{Sequence: 1}}, {Link: audit.Link{Sequence: 2}}}
		if _, err := first.Open(t.Context(), audit.Stream{}, audit.Head{}); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if err := first.Deliver(t.Context(), items[:1]); !errors.Is(err, errHangs) {
				t.Fatalf("a delivery that hangs returns %v", err)
			}
		}
		if _, err := successor.Open(t.Context(), audit.Stream{}, audit.Head{}); !errors.Is(err, errHangs) {
			t.Errorf("another sink opens beside the abandoned call: %v", err)
		}
		close(inner.repaired)
		err := errors.Join(first.Deliver(t.Context(), items), first.Close(), successor.Close())
		if err != nil || !slices.Equal(inner.sequences, []int64{1, 2}) {
			t.Errorf("the sink has %v: %v", inner.sequences, err)
		}
	})
}
