package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/platform/retry"
)

// firstBackOff is the wait before the second try of what fails; each further one is twice as long.
const firstBackOff = 100 * time.Millisecond

// errGap stops an exporter until an operator accepts that records are lost to it.
var errGap = errors.New("gap")

// line is one exporter at work. Everything but the status belongs to its goroutine.
type line struct {
	config  Config
	entry   Entry
	log     *slog.Logger
	batches *DecodedBatches // shared with the other lines

	next  uint64    // index of the entry to read
	taken mark      // the last record that was passed, exported or filtered
	since time.Time // when the first record that waits for Flush was exported; zero if none waits
	count int       // records that wait for Flush
	bytes int       // size of the log entries since the last Flush
	acked mark      // what the log knows
	ackAt time.Time // when the log was told last
	worth bool      // whether a record other than an acknowledgement came since acked
	idle  bool      // whether a LogExporter was told that the log is idle, and no entry came since

	// isFinishing is true while a LogExporter gets the last entries. The node may no longer lead, so nothing is acknowledged.
	isFinishing bool
	// isStalled is true if the stop has interrupted a call that had hung.
	isStalled bool

	readAt time.Time // when the latest read of the log began

	lock   sync.Mutex
	status Status
}

// mark is a place in the record stream.
type mark struct {
	position int64
	index    uint64
}

func newLine(config Config, entry Entry, log *slog.Logger, batches *DecodedBatches) *line {
	start := mark{entry.Acknowledged.Record, entry.Acknowledged.Index}
	return &line{
		config: config, entry: entry, log: log, batches: batches,
		// The entry that was acknowledged last is read again: older versions acknowledged one before all its records were delivered.
		next: max(1, start.index), taken: start, acked: start,
		status: Status{ID: entry.ID, Flushed: start.position, Index: start.index},
	}
}

// run exports until the context ends.
func (l *line) run(ctx context.Context) {
	if !l.retry(ctx, "open", func() error { return l.entry.Exporter.Open(ctx) }) {
		return
	}
	defer func() {
		if err := l.entry.Exporter.Close(); err != nil {
			l.log.Warn("exporter did not close well", "error", err)
		}
	}()
	l.config.Comparison.awaitWitnesses(ctx)
	if copier, ok := l.entry.Exporter.(LogExporter); ok && ctx.Err() == nil {
		defer l.finishCopy(ctx, copier)
	}
	for ctx.Err() == nil {
		if !l.retry(ctx, "read", func() error { return l.readOn(ctx) }) {
			return
		}
		if !l.flushIfDue(ctx) || !l.wait(ctx) {
			return
		}
	}
}

// readOn exports the entries that are committed. After an error it goes on with the record that
// was not taken.
func (l *line) readOn(ctx context.Context) error {
	if err := l.config.Comparison.obstacle(l.entry.ID); err != nil {
		return err
	}
	l.readAt = time.Now()
	next, err := l.config.Source.Read(ctx, l.next, func(index uint64, entry []byte) error {
		if err := l.exportEntry(ctx, index, entry); err != nil {
			return err
		}
		l.next = index + 1
		return nil
	})
	if err == nil {
		l.next = max(l.next, next)
	}
	return err
}

// exportEntry exports the records of one log entry, except those taken before.
func (l *line) exportEntry(ctx context.Context, index uint64, entry []byte) error {
	batch, err := l.batches.decode(index, entry)
	if err != nil {
		return fmt.Errorf("log entry %d: %w", index, err)
	}
	if copier, ok := l.entry.Exporter.(LogExporter); ok {
		copier.ExportEntry(index, entry, batch)
		l.idle = false
	}
	for i := range batch.Records {
		r := &batch.Records[i]
		if r.Position <= l.taken.position {
			continue
		}
		// Positions are consecutive. Only an exporter that has seen nothing yet may begin anywhere.
		if l.taken.position > 0 && r.Position > l.taken.position+1 {
			return fmt.Errorf("%w: positions %d to %d are no longer in the log (payhub exporter enable %s accepts the loss and continues)",
				errGap, l.taken.position+1, r.Position-1, l.entry.ID)
		}
		if l.entry.Accept == nil || l.entry.Accept(r) {
			if err := l.entry.Exporter.Export(ctx, r); err != nil {
				return fmt.Errorf("record %d: %w", r.Position, err)
			}
			l.count++
		}
		through := index
		if i < len(batch.Records)-1 { // the log must keep the entry for the others in it
			through--
		}
		l.passed(r, through)
		if l.count >= l.config.FlushRecords && !l.flush(ctx) {
			return ctx.Err()
		}
	}
	l.bytes += record.DecodedSize(entry)
	full := l.count > 0 && l.bytes >= l.config.FlushBytes
	// What gathered during a wait belongs to the flush that is due. Only a backlog is flushed in parts.
	overdue := l.due() && time.Since(l.readAt) >= l.config.FlushInterval
	if (full || overdue) && !l.flush(ctx) {
		return ctx.Err()
	}
	return nil
}

// passed notes that a record is behind, and with it all of the log through an index.
func (l *line) passed(r *record.Record, index uint64) {
	l.taken = mark{r.Position + r.Span() - 1, index}
	if r.ValueType != record.ExporterValue {
		l.worth = true
	}
	if l.since.IsZero() {
		l.since = time.Now()
		l.lock.Lock()
		l.status.Waiting = r.Timestamp
		l.lock.Unlock()
	}
}

// due tells whether the first record that waits for Flush has waited long enough.
func (l *line) due() bool {
	return !l.since.IsZero() && time.Since(l.since) >= l.interval()
}

// busyRecords is the default of Entry.BusyRecords.
const busyRecords = 1000

// interval is how long the records that wait for Flush now may do so.
func (l *line) interval() time.Duration {
	if l.count >= cmp.Or(l.entry.BusyRecords, busyRecords) {
		return max(l.config.FlushInterval, l.entry.BusyFlushInterval)
	}
	return l.config.FlushInterval
}

// flushIfDue flushes and acknowledges when it is time; false when the context ended.
func (l *line) flushIfDue(ctx context.Context) bool {
	if l.due() && !l.flush(ctx) {
		return false
	}
	return l.acknowledge(ctx)
}

// flush makes durable what was exported, and then acknowledges it; false when the context ended.
func (l *line) flush(ctx context.Context) bool {
	var metadata []byte
	later := false
	ok := l.retry(ctx, "flush", func() (err error) {
		defer l.timeCall(ctx)()
		metadata, err = l.entry.Exporter.Flush(ctx)
		if later = errors.Is(err, ErrLater); later {
			return nil
		}
		return err
	})
	if !ok {
		return false
	}
	if later {
		l.since = time.Now()
		return true
	}
	l.lock.Lock()
	l.status.Flushed, l.status.Index, l.status.Waiting = l.taken.position, l.taken.index, 0
	l.status.Records += int64(l.count)
	l.lock.Unlock()
	l.count, l.bytes, l.since = 0, 0, time.Time{}
	l.entry.Acknowledged = Position{l.taken.position, l.taken.index, metadata}
	return l.acknowledge(ctx)
}

// acknowledge tells the log how far the exporter has come, unless that was told just now or
// only acknowledgements came since: each is a record too, and would never end.
func (l *line) acknowledge(ctx context.Context) bool {
	if l.isFinishing {
		return true
	}
	flushed := l.entry.Acknowledged
	if flushed.Record <= l.acked.position || !l.worth || time.Since(l.ackAt) < l.config.AcknowledgeInterval {
		return true
	}
	if !l.retry(ctx, "acknowledge", func() error { return l.config.Acknowledge(ctx, l.entry.ID, flushed) }) {
		return false
	}
	l.acked, l.ackAt = mark{flushed.Record, flushed.Index}, time.Now()
	l.worth = l.taken.position > flushed.Record
	return true
}

// wait lets entries gather while records wait for Flush. Otherwise it waits for the next entry, but not beyond the time of the next
// acknowledgement. It returns false when the context has ended.
func (l *line) wait(ctx context.Context) bool {
	if !l.since.IsZero() {
		// No record leaves before the flush, and one pass over many entries costs less than a wake-up for each.
		return retry.Sleep(ctx, min(l.untilDue(), l.config.FlushInterval))
	}
	waiting := ctx
	if l.worth && l.entry.Acknowledged.Record > l.acked.position {
		var cancel context.CancelFunc
		waiting, cancel = context.WithTimeout(ctx, l.untilDue())
		defer cancel()
	} else if copier, ok := l.entry.Exporter.(LogExporter); ok {
		return l.waitOrReportIdle(ctx, copier)
	}
	return l.waitUntil(ctx, waiting)
}

// waitUntil waits for the next entry until the context waiting ends; false when ctx has ended.
func (l *line) waitUntil(ctx, waiting context.Context) bool {
	return l.retry(ctx, "wait", func() error {
		err := l.config.Source.Wait(waiting, l.next)
		if waiting.Err() != nil {
			return ctx.Err()
		}
		return err
	})
}

// untilDue is the time until something is to be done although no entry comes.
func (l *line) untilDue() time.Duration {
	if !l.since.IsZero() {
		return max(0, l.interval()-time.Since(l.since))
	}
	return max(0, l.config.AcknowledgeInterval-time.Since(l.ackAt))
}

// retry calls do until it succeeds, with growing waits; false when the context ended.
func (l *line) retry(ctx context.Context, what string, do func() error) bool {
	for backOff := range (retry.Backoff{Min: firstBackOff, Max: l.config.LongestBackOff}).Pauses() {
		if ctx.Err() != nil {
			return false
		}
		err := do()
		l.compare(err)
		if err == nil {
			l.setFailure("")
			return true
		}
		if stopped(ctx, err) {
			return false
		}
		l.setFailure(what + ": " + err.Error())
		level := slog.LevelWarn
		if errors.Is(err, errGap) {
			level = slog.LevelError
		}
		l.log.Log(ctx, level, "exporter failed; retrying", "doing", what, "error", err, "in", backOff)
		if !retry.Sleep(ctx, backOff) {
			break
		}
	}
	return false
}

func (l *line) setFailure(text string) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.status.Failure = text
	if text != "" {
		l.status.Failures++
	}
}
