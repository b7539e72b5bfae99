package export_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

func TestEntriesThatGatherAreFlushedWithTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, s := newLog(), &sink{}
		c := config(log, &acknowledgements{}, export.Entry{ID: "a", Exporter: s})
		c.FlushInterval = 200 * time.Millisecond
		defer start(t, c).Stop()
		for range 10 {
			log.add(1, &record.Job{})
			time.Sleep(19 * time.Millisecond)
		}
		s.lock.Lock()
		if !slices.Equal(s.buffered, upTo(1)) {
			t.Errorf("the exporter was woken for %v", s.buffered)
		}
		s.lock.Unlock()
		time.Sleep(11 * time.Millisecond)
		if got := s.positions(); !slices.Equal(got, upTo(10)) {
			t.Errorf("after one interval these are flushed: %v", got)
		}
	})
}
