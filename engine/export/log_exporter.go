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
	err := exporter.Idle(ctx)
	l.lock.Lock()
	defer l.lock.Unlock()
	switch {
	case err == nil:
		l.status.WasIdle, l.status.IdleFailure = true, ""
	case !stopped(ctx, err):
		l.status.IdleFailure = err.Error()
		l.log.Warn("exporter failed to note that the log is idle", "error", err)
	}
	return true
}
