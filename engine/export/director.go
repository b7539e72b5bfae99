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
)

// Config says what a director exports, and how. Zero durations and counts mean the values named.
type Config struct {
	Partition   int32
	Source      Source
	Acknowledge Acknowledge
	Exporters   []Entry
	// Batches is shared by the directors of one log. It may be nil.
	Batches *DecodedBatches
	// Restored is handed to the exporters; nil: the partition did not begin with a backup.
	Restored *Restored
	// Journal is handed to the exporters.
	Journal func(ctx context.Context, owner int64) ([]record.JournalEntry, error)
	// Comparison is shared by the directors of one partition. It and ConfirmLeadership are needed if an exporter is a witness.
	Comparison *Comparison
	// ConfirmLeadership fails unless a quorum confirms that this node still leads the partition.
	ConfirmLeadership func() error
	// Log names the partition already.
	Log *slog.Logger
	// FlushInterval is the longest time a delivered record waits for Flush: 200 ms.
	FlushInterval time.Duration
	// FlushRecords is the number of records after which Flush comes at once: 20,000.
	FlushRecords int
	// FlushBytes is the uncompressed size of log entries after which Flush comes at once: 8 MiB. A record that waits keeps
	// its whole entry in memory.
	FlushBytes int
	// AcknowledgeInterval is the shortest time between two acknowledgements of an exporter, each
	// of which is a record in the log: 1 s.
	AcknowledgeInterval time.Duration
	// LongestBackOff is the longest wait between two tries of what fails: 5 s. The first is
	// 100 ms.
	LongestBackOff time.Duration
}

// Entry is one exporter of a director.
type Entry struct {
	ID       string
	Exporter Exporter
	Settings map[string]any
	// Accept tells which records are exported; nil takes all. The others are acknowledged as if
	// they were.
	Accept func(*record.Record) bool
	// BusyFlushInterval is how long records wait for Flush once BusyRecords of them do, for an exporter that has less to write the more
	// it sees together; 0: as long as otherwise.
	BusyFlushInterval time.Duration
	// BusyRecords is 1,000 if it is 0.
	BusyRecords int
	// Acknowledged is how far it has come, read from the partition's state.
	Acknowledged Position
	// Gap is handed to the exporter; nil: it never skipped records.
	Gap *Gap
	// IsWitness makes the exporter's [OtherLogError] hold the other exporters back, and shows it in its [Status].
	IsWitness bool
}

// Director runs the exporters of one partition while this node leads it.
type Director struct {
	cancel context.CancelFunc
	done   sync.WaitGroup
	lines  []*line
}

// Start configures the exporters and begins to export. An error is a setting that is wrong, and
// then nothing runs.
func Start(config Config) (*Director, error) {
	config.applyDefaults()
	ctx, cancel := context.WithCancel(context.Background())
	d := &Director{cancel: cancel}
	batches := cmp.Or(config.Batches, new(DecodedBatches))
	seen := map[string]bool{}
	for _, entry := range config.Exporters {
		if entry.ID == "" || seen[entry.ID] {
			cancel()
			return nil, fmt.Errorf("exporter %q: the id is empty or used twice: give each exporter an id of its own", entry.ID)
		}
		seen[entry.ID] = true
		log := config.Log.With("exporter", entry.ID)
		err := entry.Exporter.Configure(Context{
			ID: entry.ID, Partition: config.Partition, Settings: entry.Settings, Acknowledged: entry.Acknowledged, Restored: config.Restored,
			Gap: entry.Gap, Log: log, Journal: config.Journal, Replay: replayOf(config.Source, entry.Acknowledged),
		})
		if err != nil {
			cancel()
			return nil, fmt.Errorf("exporter %s: %w", entry.ID, err)
		}
		if entry.IsWitness {
			config.Comparison.Expect(entry.ID)
		}
		d.lines = append(d.lines, newLine(config, entry, log, batches))
	}
	for _, l := range d.lines {
		d.done.Add(1)
		go func() {
			defer d.done.Done()
			l.run(ctx)
		}()
	}
	return d, nil
}

// Stop ends exporting and closes the exporters; it returns when they are closed. What was not
// acknowledged comes again at the next start. A [LogExporter] first gets the rest of the log.
func (d *Director) Stop() {
	d.cancel()
	d.done.Wait()
}

// Status tells how far each exporter has come, in the order of the configuration.
func (d *Director) Status() []Status {
	list := make([]Status, 0, len(d.lines))
	for _, l := range d.lines {
		l.lock.Lock()
		status := l.status
		l.lock.Unlock()
		status.IsComparing, status.OtherLogAt = l.config.Comparison.verdict(status.ID)
		list = append(list, status)
	}
	return list
}

// Status is how far an exporter has come and what holds it up.
type Status struct {
	ID string
	// Flushed is the position of the last record that is surely delivered.
	Flushed int64
	// Index is the last log entry of which everything is delivered; the log is kept from the next one on.
	Index uint64
	// Waiting is when the oldest record came to be that is not surely delivered yet, ms since the
	// epoch; 0 when there is none. The time since then is the exporter's lag.
	Waiting int64
	// Records counts records handed to the exporter since the start.
	Records int64
	// Failure is why the exporter does not get on now; empty while it does.
	Failure string
	// Failures counts failed calls since the start.
	Failures int64
	// WasIdle is true once a [LogExporter] has noted that it has the whole log, which may have no record yet.
	WasIdle bool
	// IdleFailure is why its last attempt at that failed.
	IdleFailure string
	// IsComparing is true until a witness has tried to open its store.
	IsComparing bool
	// OtherLogAt is the last position of another log that a witness has found in its store, or 0.
	OtherLogAt int64
}

func (c *Config) applyDefaults() {
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	if c.Comparison == nil {
		c.Comparison = new(Comparison)
	}
	setDefault(&c.FlushInterval, 200*time.Millisecond)
	setDefault(&c.AcknowledgeInterval, time.Second)
	setDefault(&c.LongestBackOff, 5*time.Second)
	if c.FlushRecords <= 0 {
		c.FlushRecords = 20_000
	}
	if c.FlushBytes <= 0 {
		c.FlushBytes = 8 << 20
	}
}

func setDefault(d *time.Duration, standard time.Duration) {
	if *d <= 0 {
		*d = standard
	}
}

// stopped tells whether an error only says that the director is being stopped.
func stopped(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (errors.Is(err, context.Canceled) || errors.Is(err, ctx.Err()))
}
