package exportertest

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/internal/platform/retry"
)

// scene is one row at work: a subject, and the streams that it was given.
type scene struct {
	Reporter
	Subject
	ctx     context.Context
	streams map[int32]*stream
}

// stream is the records of one partition, with the exporter that carries them now and what the log knows of it.
type stream struct {
	scene     *scene
	partition int32
	records   []record.Record
	exporter  *audit.Exporter
	next      int             // index of the record to export
	flushed   export.Position // of the last flush
	acked     export.Position // what the log knows
	repeats   bool            // something went wrong, so that items may come again
}

// stream gives a partition its records; positions begin at 1.
func (s *scene) stream(partition int32, records ...record.Record) *stream {
	for i := range records {
		records[i].Position = int64(i + 1)
	}
	st := &stream{scene: s, partition: partition, records: records}
	s.streams[partition] = st
	return st
}

// new makes an exporter over a sink, as a start of payhub does. Batches are small, so that there are several.
func (st *stream) new(sink audit.Sink) *audit.Exporter {
	e := audit.New(sink, audit.Options{
		Key: key, Version: "8.8.0", BatchItems: 3, Now: func() time.Time { return time.UnixMilli(1_800_000_000_000) },
	})
	if err := e.Configure(export.Context{ID: "kit", Partition: st.partition, Acknowledged: st.acked}); err != nil {
		st.scene.Fatalf("configure: %v", err)
	}
	return e
}

// start begins where the last acknowledgement was.
func (st *stream) start() {
	st.exporter = st.new(st.scene.Sink())
	st.next = int(st.acked.Record)
	st.flushed = st.acked
	st.retry("open", func() error { return st.exporter.Open(st.scene.ctx) })
}

// stop closes the exporter without a flush; what the log does not know comes again.
func (st *stream) stop() {
	if st.exporter == nil {
		return
	}
	st.repeats = st.repeats || int64(st.next) > st.acked.Record
	within(st.scene, "close", func() error { return st.exporter.Close() })
	st.exporter = nil
}

// export exports so many further records.
func (st *stream) export(n int) {
	for range n {
		r := &st.records[st.next]
		st.retry("export", func() error { return st.exporter.Export(st.scene.ctx, r) })
		st.next++
	}
}

// flush makes durable what was exported.
func (st *stream) flush() {
	st.retry("flush", func() error {
		metadata, err := st.exporter.Flush(st.scene.ctx)
		if err == nil {
			st.flushed = export.Position{Record: int64(st.next), Metadata: metadata}
		}
		return err
	})
}

// acknowledge tells the log of the last flush.
func (st *stream) acknowledge() { st.acked = st.flushed }

// finish exports all that is left and stops.
func (st *stream) finish() {
	st.export(len(st.records) - st.next)
	st.flush()
	st.acknowledge()
	st.stop()
}

// retry does something until it succeeds, as the director does; a place that is well has to take it in time.
func (st *stream) retry(what string, do func() error) {
	within(st.scene, what, func() (err error) {
		for range (retry.Backoff{Min: 10 * time.Millisecond, Max: time.Second}).Attempts(st.scene.ctx) {
			if err = do(); err == nil {
				break
			}
			st.repeats = true
		}
		return err
	})
}

// within fails when something takes longer than the subject may.
func within(s *scene, what string, do func() error) {
	s.Helper()
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		if err != nil {
			s.Fatalf("%s: %v", what, err)
		}
	case <-time.After(s.Patience):
		s.Fatalf("%s did not succeed within %s", what, s.Patience)
	}
}

// closeAll ends what a failed row left open.
func (s *scene) closeAll() {
	for _, st := range s.streams {
		if st.exporter != nil {
			_ = st.exporter.Close()
		}
	}
}

// collector is a sink that remembers: it shows what a stream looks like.
type collector struct{ items []audit.Item }

func (c *collector) Open(_ context.Context, _ audit.Stream, h audit.Head) (audit.Head, error) {
	return h, nil
}

func (c *collector) Deliver(_ context.Context, items []audit.Item) error {
	c.items = append(c.items, items...)
	return nil
}
func (c *collector) Close() error { return nil }

// expected are the items of the stream's first records, as a consumer should find them.
func (st *stream) expected(records int) []audit.Item {
	c := &collector{}
	one := stream{scene: st.scene, partition: st.partition}
	e := one.new(c)
	for i := range records {
		_ = e.Export(st.scene.ctx, &st.records[i]) // a collector never fails
	}
	_, _ = e.Flush(st.scene.ctx)
	return c.items
}

// verify reads the place and compares each stream with what it should be: its first records, up to what was flushed.
func (s *scene) verify() {
	s.Helper()
	var found []audit.Item
	within(s, "read", func() (err error) {
		found, err = s.Read()
		return err
	})
	by := map[int32][]audit.Item{}
	for _, item := range found {
		by[item.Stream.Partition] = append(by[item.Stream.Partition], item)
	}
	for partition := range by {
		if s.streams[partition] == nil {
			s.Errorf("there are records of partition %d, which has none", partition)
		}
	}
	for partition, st := range s.streams {
		if text := compare(st.expected(int(st.flushed.Record)), by[partition], st.repeats && !s.Exact); text != "" {
			s.Errorf("partition %d: %s", partition, text)
		}
	}
}

// compare says what is wrong with the found items of a stream, "" when nothing is.
func compare(want, found []audit.Item, repeats bool) string {
	last := int64(0)
	for _, item := range found {
		n := item.Link.Sequence
		switch {
		case n < 1 || n > int64(len(want)):
			return fmt.Sprintf("sequence %d was never flushed (%d items were)", n, len(want))
		case n <= last && !repeats:
			return fmt.Sprintf("sequence %d comes again after %d: out of order, or a duplicate from an exactly-once sink", n, last)
		case n > last+1:
			return fmt.Sprintf("sequence %d follows %d: a gap, or out of order", n, last)
		}
		last = max(last, n)
		expected := want[n-1]
		if !bytes.Equal(item.JSON, expected.JSON) {
			return fmt.Sprintf("the record at sequence %d is not what was delivered:\n%.300s\nwas\n%.300s", n, item.JSON, expected.JSON)
		}
		if item.Link != expected.Link {
			return fmt.Sprintf("the hash at sequence %d is %s, and was %s", n, item.Link.Hash, expected.Link.Hash)
		}
		if item.Seal != nil && !item.Seal.Valid(Key(), item.Stream.Partition, item.Link) {
			return fmt.Sprintf("the seal at sequence %d is not valid", n)
		}
	}
	if last != int64(len(want)) {
		return fmt.Sprintf("the last of %d items was found, and %d were flushed", last, len(want))
	}
	sealed := func(i audit.Item) bool { return i.Seal != nil && i.Link.Sequence == last }
	if last > 0 && !slices.ContainsFunc(found, sealed) {
		return fmt.Sprintf("no seal was found at the last item, %d", last)
	}
	return ""
}
