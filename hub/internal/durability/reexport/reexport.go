// Package reexport feeds an exporter with the records of the log's archive.
//
//	x, err := reexport.Open(ctx, store, work)
//	defer x.Close()
//	span, err := x.Scan(ctx, head, period) // for every partition, before anything is written
//	metadata, err := x.Export(ctx, span, id, exporter)
//
// Only the signed head at an archive's end vouches for its entries, and the exporter signs what it gets. So Scan reads a partition up to
// its head first.
package reexport

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Period includes Since and excludes Until. Both are ms since the epoch, and 0 is no bound.
type Period struct{ Since, Until int64 }

// Span has the entries of one partition within a period. First and Last are zero if there is none.
type Span struct {
	Head        logarchive.Head
	First, Last logarchive.Mark
}

// Archive reads one backup store. One goroutine uses it.
type Archive struct {
	// Progress is called with each entry that Scan or Export has handled. It may be nil.
	Progress func(logarchive.Mark)
	Log      *slog.Logger

	store    backup.Store
	journals *journals
}

// Open creates a temporary file in the folder work, or else in the system's.
func Open(ctx context.Context, store backup.Store, work string) (*Archive, error) {
	journals, err := openJournals(ctx, work)
	if err != nil {
		return nil, err
	}
	return &Archive{store: store, journals: journals}, nil
}

// Close removes the temporary file.
func (a *Archive) Close() error { return a.journals.close() }

// Scan verifies a partition's archive and finds a period in it. It fails if records of the period may be missing.
func (a *Archive) Scan(ctx context.Context, head logarchive.Head, period Period) (Span, error) {
	s := scan{Archive: a, period: period, span: Span{Head: head}}
	for {
		from := s.position + 1
		err := logarchive.Read(ctx, a.store, head, logarchive.Mark{Position: from}, func(e logarchive.Entry) error { return s.visit(ctx, e) })
		broken := (*logarchive.BreakError)(nil)
		isBeforePeriod := errors.As(err, &broken) && broken.LastGood < period.Since && s.span.First.Index == 0
		if !isBeforePeriod || s.position < from {
			return s.span, err
		}
		s.afterBreak = true
		// The head does not vouch for what precedes a break.
		if err := a.journals.dropPartition(ctx, head.Partition); err != nil {
			return s.span, err
		}
	}
}

type scan struct {
	*Archive
	period   Period
	span     Span
	position int64
	// afterBreak is true until the first entry behind a break is visited.
	afterBreak bool
}

func (s *scan) visit(ctx context.Context, e logarchive.Entry) error {
	followsHole := s.afterBreak || e.Batch.FirstPosition > s.position+1
	if followsHole && s.period.Since > 0 && e.Time >= s.period.Since {
		const text = "the archive of partition %d lacks records before %s: export from a later time"
		return fmt.Errorf(text, s.span.Head.Partition, logarchive.FormatTime(e.Time))
	}
	s.position, s.afterBreak = e.Position, false
	s.report(e.Mark)
	if s.period.Until > 0 && e.Time >= s.period.Until {
		return nil
	}
	if e.Time >= s.period.Since {
		if s.span.First.Index == 0 {
			s.span.First = e.Mark
		}
		s.span.Last = e.Mark
	}
	return s.journals.add(ctx, e.Batch)
}

func (a *Archive) report(at logarchive.Mark) {
	if a.Progress != nil {
		a.Progress(at)
	}
}

// Export gives a new exporter all records of a span, and returns the metadata of its last Flush.
func (a *Archive) Export(ctx context.Context, span Span, id string, to export.Exporter) (metadata []byte, err error) {
	if err := to.Configure(export.Context{ID: id, Partition: span.Head.Partition, Log: a.Log, Journal: a.journals.read}); err != nil {
		return nil, err
	}
	if err := to.Open(ctx); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	var last logarchive.Mark
	err = logarchive.Read(ctx, a.store, span.Head, logarchive.Mark{Position: span.First.Position}, func(e logarchive.Entry) error {
		for i := range e.Batch.Records {
			if err := persist(ctx, func() error { return to.Export(ctx, &e.Batch.Records[i]) }); err != nil {
				return err
			}
		}
		last = e.Mark
		a.report(last)
		if last.Index >= span.Last.Index {
			return logarchive.ErrStop
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if last != span.Last {
		return nil, errors.New("the archive has changed since it was verified: delete what was exported")
	}
	err = persist(ctx, func() (err error) {
		metadata, err = to.Flush(ctx)
		return err
	})
	return metadata, err
}

// persist repeats an exporter's call for about as long as a broker's failover takes, so that a long export survives one.
func persist(ctx context.Context, call func() error) (err error) {
	const maxAttempts = 12
	attempts := 0
	for pause := range (retry.Backoff{Min: 100 * time.Millisecond, Max: 5 * time.Second}).Pauses() {
		attempts++
		if err = call(); err == nil || attempts == maxAttempts || !retry.Sleep(ctx, pause) {
			break
		}
	}
	return err
}
