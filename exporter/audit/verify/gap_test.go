package verify_test

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
)

// skipping returns a stream whose exporter skipped positions 4 to 9. It was restarted once before the first record
// behind the gap passed its filter, and once after.
func skipping(t *testing.T) []audit.Item {
	t.Helper()
	var lives engineLives
	var gap *export.Gap
	var metadata []byte
	sink := &collector{}
	for _, positions := range [][]int64{{1, 2, 3}, {}, {12, 13}, {14}} {
		e := audit.New(sink, audit.Options{Key: key})
		err := e.Configure(export.Context{ID: "kafka", Partition: 1, Acknowledged: export.Position{Metadata: metadata}, Gap: gap})
		for _, at := range positions {
			if err == nil {
				err = e.Export(t.Context(), lives.record(at))
			}
		}
		if err == nil {
			metadata, err = e.Flush(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		if gap == nil {
			gap = &export.Gap{From: 4, To: 9, Metadata: metadata}
		}
	}
	return sink.items
}

func TestRecordsThatWereNeverExportedAreAGap(t *testing.T) {
	got := judged(t, skipping(t))
	const want = "gap at 4: missing: the records before it, at positions 4 to 9, were never exported"
	if got.Complete || len(got.Findings) != 1 || got.Findings[0].String() != want {
		t.Errorf("got %+v, want only %q", got, want)
	}
}

func TestRemovingTheGapMarkBreaksTheSeal(t *testing.T) {
	items := skipping(t)
	items[3].Seal.Gap = nil
	if got := judged(t, items); got.Complete || !slices.Contains(kinds(got), verify.Rewritten) {
		t.Errorf("got %+v", got)
	}
}

func TestAGapBeforeFromIsNotReported(t *testing.T) {
	v := verify.New(verify.Options{Key: key.Public().(ed25519.PublicKey), From: 4})
	for _, i := range skipping(t) {
		v.Add(&verify.Item{Partition: 1, JSON: i.JSON, Link: i.Link, Seal: i.Seal, Track: 1})
	}
	if got := v.Report(); !got.Complete {
		t.Errorf("got %+v", got)
	}
}
