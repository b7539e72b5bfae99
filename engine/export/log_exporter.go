package export

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/record"
)

// LogExporter is an [Exporter] that copies the log's entries as they are.
type LogExporter interface {
	Exporter
	// ExportEntry takes an entry before its records are exported. The same entry may come again. The exporter must copy what it keeps.
	ExportEntry(index uint64, entry []byte, batch *record.Batch)
	// Idle says that the log has no further entry. It comes soon after the last Flush, and then once in each [IdleInterval].
	// A director that stops delivers all committed entries, and then calls it too.
	Idle(context.Context) error
}

// IdleInterval is the time between two calls of [LogExporter.Idle].
const IdleInterval = 10 * time.Second

// idleAfter is how long the log must be without a new entry before it first counts as idle.
const idleAfter = 200 * time.Millisecond

// waitOrReportIdle waits for the next entry, and tells the exporter if none comes. It returns false when the context has ended.
func (l *line) waitOrReportIdle(ctx context.Context, exporter LogExporter) bool {
	timeout := idleAfter
	if l.idle {
		timeout = IdleInterval
	}
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if !l.waitUntil(ctx, waiting) {
		return false
	}
	if waiting.Err() == nil {
		return true
	}
	l.idle = true
	// A failure is not retried, because the log may no longer be idle by then.
	returned := l.timeCall(ctx)
	err := exporter.Idle(ctx)
	returned()
	l.lock.Lock()
	defer l.lock.Unlock()
	switch {
	case err == nil:
		l.status.WasIdle, l.status.IdleFailure = true, ""
	case stopped(ctx, err):
		l.idle = false
	default:
		l.status.IdleFailure = err.Error()
		l.log.Warn("exporter failed to note that the log is idle", "error", err)
	}
	return true
}

// finishTimeout bounds what a stop waits for a [LogExporter].
const finishTimeout = 2 * time.Second

// timeCall returns what to call when a call of the exporter has returned.
func (l *line) timeCall(ctx context.Context) (returned func()) {
	began := time.Now()
	return func() { l.isStalled = ctx.Err() != nil && time.Since(began) >= finishTimeout }
}

// finishCopy delivers the committed entries that are left when the director stops. No other leader may follow, as when a whole cluster
// is shut down. An exporter that is failing or stalled gets no further attempt.
func (l *line) finishCopy(ctx context.Context, exporter LogExporter) {
	l.lock.Lock()
	isFailing := l.status.Failure != ""
	l.lock.Unlock()
	if isFailing || l.isStalled {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
	defer cancel()
	l.isFinishing = true
	err := l.readOn(ctx)
	if err == nil && !l.since.IsZero() {
		_, err = exporter.Flush(ctx)
	}
	if err == nil && !l.idle {
		err = exporter.Idle(ctx)
	}
	if err != nil {
		l.log.Warn("exporter stopped without the last entries; the next leader delivers them", "error", err)
	}
}
