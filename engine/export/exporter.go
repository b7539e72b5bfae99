// Package export carries committed records to exporters: one goroutine per exporter reads the
// log's entries in order, hands their records on, and acknowledges through the log how far it
// has come. It runs beside the partition and never holds it up. Delivery is at least once: after
// a crash or a change of leader an exporter sees again what was not acknowledged yet.
//
// This package is not part of the supported API, and may change in any release.
package export

import (
	"context"
	"errors"
	"log/slog"

	"github.com/payhub/payhub/engine/record"
)

// Exporter delivers records somewhere. Its methods are called by one goroutine, in this order:
// Configure once, then Open, Export and Flush any number of times, Close. After an error of
// Export or Flush the same call comes again, later each time.
type Exporter interface {
	// Configure takes the settings. An error is a setting that is wrong: it ends the start.
	Configure(Context) error
	// Open connects. An error is retried.
	Open(context.Context) error
	// Export takes one record, in order of position. It may keep it for Flush, but not beyond
	// Close. The record must not be changed. Records that follow one another closely come together, just before their Flush.
	Export(context.Context, *record.Record) error
	// Flush makes durable everything exported before. After it, these records are acknowledged
	// and never come again. What it returns is kept in the log with the acknowledgement and is
	// given to the next Configure; nil keeps nothing. ErrLater acknowledges nothing yet: more records
	// come, and Flush again after them.
	Flush(context.Context) (metadata []byte, err error)
	// Close gives back what Open took.
	Close() error
}

// ErrLater is what Flush returns when it wants to see more records first. An exporter that returns it for
// long is as late as one that fails.
var ErrLater = errors.New("export: not yet")

// Context is what an exporter is told when it is configured.
type Context struct {
	// ID is the exporter's name in the configuration; acknowledgements are kept under it.
	ID string
	// Partition is the partition whose records come.
	Partition int32
	// Settings are the exporter's own, as in the configuration.
	Settings map[string]any
	// Acknowledged is how far an earlier run has come.
	Acknowledged Position
	// Restored says that the partition began anew with a backup; nil: it did not.
	Restored *Restored
	// Gap is the newest range of records that this exporter was told to skip; nil: there is none.
	Gap *Gap
	// Log is where the exporter may write.
	Log *slog.Logger
	// Journal reads the journal of an instance of the partition as it is now; nil where there is no engine.
	Journal func(ctx context.Context, owner int64) ([]record.JournalEntry, error)
	// Replay reads the partition's log again; nil where there is no engine.
	Replay Replay
}

// Restored is where a partition began anew with a backup. Records behind that place are others than those that the
// cluster before it may have exported under the same positions.
type Restored struct {
	// Backup is the backup's number, and Position that of the last record in it.
	Backup, Position int64
	// Time is when it was restored, ms since the epoch, and By who did it.
	Time int64
	By   string
	// Partitions is how many the backup has.
	Partitions int32
}

// Gap is a range of records that an exporter never gets, because it was disabled or the log no longer had them.
type Gap struct {
	// From and To are positions, both included.
	From, To int64
	// Metadata is what the exporter had acknowledged before the gap.
	Metadata []byte
}

// Position is how far an exporter has come in a partition.
type Position struct {
	// Record is the position of the last record that was delivered, 0 before the first.
	Record int64
	// Index is the last log entry of which all records were delivered, 0 before the first. Later entries are needed still.
	Index uint64
	// Metadata is what the exporter wanted to keep with it.
	Metadata []byte
}

// Source is the committed log of a partition.
type Source interface {
	// Read calls visit with the committed entries from an index on, in order, until there is
	// none left or visit fails; it gives the index to go on from. Entries below what is kept
	// are passed over, or an error that says so; either stops an exporter that needs them. An entry without a batch (the log's own) is left out.
	Read(ctx context.Context, from uint64, visit func(index uint64, entry []byte) error) (next uint64, err error)
	// Wait returns when an entry with this index or a later one is committed, or with the
	// context's error.
	Wait(ctx context.Context, index uint64) error
}

// Acknowledge writes a position into the log. It must not return before it is committed.
type Acknowledge func(ctx context.Context, exporter string, p Position) error
