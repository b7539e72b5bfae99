package reexport

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
)

var owner = record.Key(1, 1)

// archiveOf writes ten entries, except one. Each has the next entry of one journal, and its number as position and time.
func archiveOf(t *testing.T, missing int64) (*Archive, logarchive.Head) {
	t.Helper()
	store := backup.Folder(t.TempDir())
	key := func(context.Context) (ed25519.PrivateKey, error) {
		return ed25519.NewKeyFromSeed(make([]byte, 32)), nil
	}
	w := logarchive.NewWriter(store, 0, key, func() time.Time { return time.UnixMilli(10) })
	err := w.Configure(export.Context{Partition: 1})
	previous := &record.Batch{}
	for n := int64(1); n <= 10; n++ {
		batch := &record.Batch{Now: n, FirstPosition: n, Previous: previous.Hash, Records: []record.Record{{
			Position: n, Timestamp: n, Key: owner, Type: record.Event, ValueType: record.JournalValue, Intent: record.JournalAppended,
			Value: &record.Journal{ProcessInstanceKey: owner, Sequence: int32(n)},
		}}}
		if coded := batch.Append(nil); n != missing {
			w.ExportEntry(uint64(n), coded, batch)
		}
		previous = batch
	}
	_, flushed := w.Flush(t.Context())
	heads, read := logarchive.ReadHeads(t.Context(), store, nil)
	archive, opened := Open(t.Context(), store, t.TempDir())
	if err := errors.Join(err, flushed, read, opened); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { archive.Close() })
	return archive, heads[1]
}

// recorder returns the positions that it got and the length of the journal as its metadata.
type recorder struct {
	export.Context
	positions []int64
}

func (r *recorder) Configure(c export.Context) error { r.Context = c; return nil }
func (r *recorder) Open(context.Context) error       { return nil }
func (r *recorder) Close() error                     { return nil }

func (r *recorder) Export(_ context.Context, one *record.Record) error {
	r.positions = append(r.positions, one.Position)
	return nil
}

func (r *recorder) Flush(ctx context.Context) ([]byte, error) {
	journal, err := r.Journal(ctx, owner)
	return fmt.Appendf(nil, "%v, %d in the journal", r.positions, len(journal)), err
}

func TestAPeriodIsExportedWholeOrNotAtAll(t *testing.T) {
	for _, c := range []struct {
		missing int64
		period  Period
		want    string
	}{
		{0, Period{}, "[1 2 3 4 5 6 7 8 9 10], 10 in the journal"},
		{0, Period{Since: 4, Until: 7}, "[4 5 6], 6 in the journal"},
		{1, Period{Until: 4}, "[2 3], 0 in the journal"},
		{1, Period{Since: 1}, "lacks records before"},
		{5, Period{Since: 8}, "[8 9 10], 0 in the journal"},
		{5, Period{Since: 5}, "lacks records before"},
		{5, Period{Since: 3}, "the positions 5 to 5 are missing"},
		{5, Period{Until: 3}, "the positions 5 to 5 are missing"}, // the head does not vouch for what precedes a break
	} {
		archive, head := archiveOf(t, c.missing)
		var got []byte
		span, err := archive.Scan(t.Context(), head, c.period)
		if err == nil {
			got, err = archive.Export(t.Context(), span, "again", &recorder{})
		}
		if !strings.Contains(fmt.Sprint(string(got), err), c.want) {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
}
