//go:build integration || slow

package exportertest_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/exportertest"
)

// place is a place in memory; what sinks do there can be spoilt.
type place struct {
	mu     sync.Mutex
	items  []audit.Item
	broken bool
	exact  bool
	// forgetful sinks lose what they delivered last when they are closed, and claim to hold it still.
	forgetful bool
	claimed   map[int32]audit.Head
	spoil     func(*sink, []audit.Item) []audit.Item // what reaches the place of a delivery
}

func (p *place) set(broken bool) func() {
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.broken = broken
	}
}

// sink delivers there, half of its items when the place is broken.
type sink struct {
	place    *place
	stream   audit.Stream
	held     []audit.Item // for sinks that answer too early
	deaf     bool         // does not hear that it is to end
	onFailed func([]audit.Item) error
}

func (s *sink) Open(_ context.Context, stream audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	s.stream = stream
	s.place.mu.Lock()
	defer s.place.mu.Unlock()
	if s.place.broken {
		return acknowledged, errors.New("the place is broken")
	}
	if s.place.exact {
		for _, item := range slices.Backward(s.place.items) {
			if item.Stream == stream {
				return item.Link, nil
			}
		}
	}
	if claimed, ok := s.place.claimed[stream.Partition]; ok {
		return claimed, nil
	}
	return acknowledged, nil
}

func (s *sink) Deliver(ctx context.Context, items []audit.Item) error {
	if ctx.Err() != nil && !s.deaf {
		return ctx.Err()
	}
	if s.deaf {
		<-context.WithoutCancel(ctx).Done() // for ever
	}
	s.place.mu.Lock()
	defer s.place.mu.Unlock()
	if s.place.exact {
		items = s.missing(items)
	}
	if s.place.broken {
		s.place.items = append(s.place.items, items[:len(items)/2]...)
		if s.onFailed != nil {
			return s.onFailed(items)
		}
		return errors.New("the place is broken")
	}
	if s.place.spoil != nil {
		items = s.place.spoil(s, slices.Clone(items))
	}
	s.place.items = append(s.place.items, items...)
	if s.place.forgetful {
		s.place.claimed[s.stream.Partition] = items[len(items)-1].Link
	}
	return nil
}

// missing are the items that the place does not hold yet.
func (s *sink) missing(items []audit.Item) []audit.Item {
	return slices.DeleteFunc(slices.Clone(items), func(i audit.Item) bool {
		return slices.ContainsFunc(s.place.items, func(held audit.Item) bool { return held.Stream == i.Stream && held.Link == i.Link })
	})
}

func (s *sink) Close() error {
	s.place.mu.Lock()
	defer s.place.mu.Unlock()
	s.place.items = append(s.place.items, s.held...)
	if last, ok := s.place.claimed[s.stream.Partition]; ok {
		s.place.items = slices.DeleteFunc(s.place.items, func(i audit.Item) bool {
			return i.Stream.Partition == s.stream.Partition && i.Link == last
		})
	}
	return nil
}

// subjects makes subjects whose sinks and places are changed by what is given, nil for nothing.
func subjects(exact bool, place1 func(*place), sink1 func(*sink)) exportertest.Factory {
	return func() (exportertest.Subject, error) {
		p := &place{exact: exact}
		if place1 != nil {
			place1(p)
		}
		return exportertest.Subject{
			Exact: exact, Patience: testkit.Timeout,
			Sink: func() audit.Sink {
				s := &sink{place: p}
				if sink1 != nil {
					sink1(s)
				}
				return s
			},
			Read: func() ([]audit.Item, error) {
				p.mu.Lock()
				defer p.mu.Unlock()
				return slices.Clone(p.items), nil
			},
			Faults: []exportertest.Fault{{Name: "refuses", Begin: p.set(true), End: p.set(false)}},
		}, nil
	}
}

// impatient makes subjects that are given up soon.
func impatient(factory exportertest.Factory) exportertest.Factory {
	return func() (exportertest.Subject, error) {
		s, err := factory()
		s.Patience = 200 * time.Millisecond
		return s, err
	}
}

func TestGoodSinksPass(t *testing.T) {
	t.Run("repeats", func(t *testing.T) { exportertest.Run(t, subjects(false, nil, nil)) })
	t.Run("exact", func(t *testing.T) { exportertest.Run(t, subjects(true, nil, nil)) })
}

// Each sink has one fault, and the row about it must find that.
func TestBrokenSinksFailTheirRow(t *testing.T) {
	spoilt := func(spoil func(*sink, []audit.Item) []audit.Item) exportertest.Factory {
		return subjects(false, func(p *place) { p.spoil = spoil }, nil)
	}
	for name, c := range map[string]struct {
		factory exportertest.Factory
		row     string
	}{
		"leaves one out": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			return slices.DeleteFunc(items, func(i audit.Item) bool { return i.Position == 42 })
		}), "everything arrives once and in order"},
		"swaps two": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			if len(items) > 1 {
				items[0], items[1] = items[1], items[0]
			}
			return items
		}), "everything arrives once and in order"},
		"repeats without need": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			return append(items, items[len(items)-1])
		}), "everything arrives once and in order"},
		"forgets the seals": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			for i := range items {
				items[i].Seal = nil
			}
			return items
		}), "everything arrives once and in order"},
		"answers before it is done": {spoilt(func(s *sink, items []audit.Item) []audit.Item {
			s.held = append(s.held, items...)
			return nil
		}), "flushed records are readable before the sink closes"},
		"writes other characters": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			for i := range items {
				items[i].JSON = bytes.ToValidUTF8(bytes.ReplaceAll(items[i].JSON, []byte("ü"), []byte{0xfc}), []byte("?"))
			}
			return items
		}), "strings arrive unchanged"},
		"drops what is too large": {spoilt(func(_ *sink, items []audit.Item) []audit.Item {
			return slices.DeleteFunc(items, func(i audit.Item) bool { return len(i.JSON) > 1<<20 })
		}), "records of several MiB arrive"},
		"claims to hold more than it does": {subjects(false, func(p *place) {
			p.forgetful, p.claimed = true, map[int32]audit.Head{}
		}, nil), "it resumes after a restart at any point"},
		"does not hear that it ends": {impatient(subjects(false, nil, func(s *sink) { s.deaf = true })), "an interrupted delivery is retried"},
		"takes a failure for done": {subjects(false, nil, func(s *sink) {
			s.onFailed = func([]audit.Item) error { return nil }
		}), "it recovers from each fault of the destination"},
		"says it is exact and repeats": {func() (exportertest.Subject, error) {
			s, err := subjects(false, nil, nil)()
			s.Exact = true
			return s, err
		}, "it resumes after a restart at any point"},
	} {
		t.Run(name, func(t *testing.T) {
			rules := exportertest.Rules()
			row := slices.IndexFunc(rules, func(r exportertest.Rule) bool { return r.Name == c.row })
			if rules[row].Probe(c.factory) == "" {
				t.Errorf("the row %q did not find it", c.row)
			}
		})
	}
}
