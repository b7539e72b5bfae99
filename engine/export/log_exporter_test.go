package export_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// copier is a LogExporter whose store may hang.
type copier struct {
	sink
	hangs, isIdle bool
}

func (c *copier) ExportEntry(uint64, []byte, *record.Batch) { c.isIdle = false }

func (c *copier) Idle(context.Context) error {
	c.isIdle = true
	return nil
}

func (c *copier) Flush(ctx context.Context) ([]byte, error) {
	if c.hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return c.sink.Flush(ctx)
}

func TestAStopDeliversTheRestOfTheLogUnlessTheStoreHangs(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			log, exporter := newLog(), &copier{hangs: hangs}
			d := start(t, config(log, &acknowledgements{}, export.Entry{ID: "a", Exporter: exporter}))
			log.add(1, &record.Job{})
			time.Sleep(5 * time.Second)
			log.add(2, &record.Job{})
			began := time.Now()
			d.Stop()
			if took := time.Since(began); took > 0 {
				t.Errorf("the stop took %s", took)
			}
			if got := exporter.positions(); !hangs && (!slices.Equal(got, upTo(3)) || !exporter.isIdle) {
				t.Errorf("delivered %v, and idle is %t", got, exporter.isIdle)
			}
		})
	}
}
