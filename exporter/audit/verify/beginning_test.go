package verify_test

import (
	"crypto/ed25519"
	"errors"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
)

// expiredStream has 1,000 records, whose times are their sequences. The odd ones are on track 1 and the even ones on track 2, and each
// track has lost those before a sequence.
func expiredStream(t *testing.T, oddFrom, evenFrom int64) (items []verify.Item) {
	t.Helper()
	var lives engineLives
	sink := &collector{}
	e := audit.New(sink, audit.Options{Key: key, BatchItems: 5})
	err := e.Configure(export.Context{ID: "kafka", Partition: 1})
	for position := range int64(1000) {
		err = errors.Join(err, e.Export(t.Context(), lives.record(position+1)))
	}
	if _, flushed := e.Flush(t.Context()); err != nil || flushed != nil {
		t.Fatal(err, flushed)
	}
	for _, i := range sink.items {
		track, from := int32(1), oddFrom
		if i.Link.Sequence%2 == 0 {
			track, from = 2, evenFrom
		}
		if i.Link.Sequence >= from {
			items = append(items, verify.Item{
				Partition: 1, Time: i.Link.Sequence, JSON: i.JSON, Link: i.Link, Seal: i.Seal, Track: track, Cut: from > 1,
			})
		}
	}
	return items
}

func verifiedSince(items []verify.Item, since int64, window int) verify.Stream {
	v := verify.New(verify.Options{Key: key.Public().(ed25519.PublicKey), Since: since, Window: window, BatchItems: 10})
	for i := range items {
		v.Add(&items[i])
	}
	return v.Report().Streams[0]
}

// With the small window, rows are judged before the second track shows where it begins.
func TestAnExpiredStreamSaysWhatWasVerified(t *testing.T) {
	for _, window := range []int{0, 32} {
		got := verifiedSince(expiredStream(t, 101, 600), 0, window)
		if !got.Complete || got.From != 601 || got.To != 1000 || got.Since != 601 || got.Unverified != got.Items-400 {
			t.Errorf("window %d: %+v", window, got)
		}
	}
}

func TestADemandedTimeFailsIfLaterRecordsAreGone(t *testing.T) {
	for _, window := range []int{0, 32} {
		for since, complete := range map[int64]bool{1: false, 300: false, 598: false, 601: true, 900: true, 2000: true} {
			if got := verifiedSince(expiredStream(t, 101, 600), since, window); got.Complete != complete || complete && got.Since >= since {
				t.Errorf("window %d, since %d: %+v", window, since, got)
			}
		}
		if got := verifiedSince(expiredStream(t, 1, 1), 1, window); !got.Complete || got.From != 1 || got.Unverified != 0 {
			t.Errorf("window %d, the whole stream: %+v", window, got)
		}
	}
}

func TestAForgedTimeDoesNotHideMissingRecords(t *testing.T) {
	items := expiredStream(t, 601, 600)
	forged := verify.Item{Partition: 1, Time: 100, JSON: []byte("{}"), Link: audit.Link{Sequence: 601}, Track: 1}
	if got := verifiedSince(append([]verify.Item{forged}, items...), 300, 0); got.Complete {
		t.Errorf("got %+v", got)
	}
}

func TestABeginningBeyondTheEndIsNoForgery(t *testing.T) {
	items := expiredStream(t, 1, 1)
	for _, window := range []int{0, 32} {
		for kept, complete := range map[int]bool{1000: true, 500: false} {
			heads := map[int32]audit.Head{1: items[999].Link}
			v := verify.New(verify.Options{Key: key.Public().(ed25519.PublicKey), From: 2000, Heads: heads, Window: window, BatchItems: 10})
			for i := range items[:kept] {
				v.Add(&items[i])
			}
			if got := v.Report().Streams[0]; got.Complete != complete || got.To != 0 || !complete && got.Findings[0].Kind != verify.Truncated {
				t.Errorf("window %d, %d records: %+v", window, kept, got)
			}
		}
	}
}
