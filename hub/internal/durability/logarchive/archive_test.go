package logarchive

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// fakeLog has one entry for each second, and each takes a quarter of a range.
type fakeLog struct {
	t       *testing.T
	store   backup.Store
	batches []*record.Batch
}

func (l *fakeLog) grow(entries int, salt string) {
	for range entries {
		n := int64(len(l.batches)) + 1
		b := &record.Batch{Now: n * 1000, FirstPosition: n<<(rangeBits-2) + 1, Rows: []record.Row{{Key: []byte(salt)}}}
		if n > 1 {
			b.Previous = l.batches[n-2].Hash
		}
		b.Append(nil)
		l.batches = append(l.batches, b)
	}
}

// lead archives some entries as one leader, with a segment for each, and returns what it would acknowledge.
func (l *fakeLog) lead(node int32, c export.Context, first, last int) export.Context {
	key := func(context.Context) (ed25519.PrivateKey, error) {
		return ed25519.NewKeyFromSeed(make([]byte, 32)), nil
	}
	w := NewWriter(l.store, node, key, func() time.Time { return time.UnixMilli(int64(last) * 1000) })
	c.Partition = 1
	err := w.Configure(c)
	for index := first; index <= last && err == nil; index++ {
		w.ExportEntry(uint64(index), l.batches[index-1].Append(nil), l.batches[index-1])
		c.Acknowledged.Metadata, err = w.Flush(l.t.Context())
	}
	if err != nil {
		l.t.Fatal(err)
	}
	return c
}

func (l *fakeLog) expectWhole(after int) {
	l.t.Helper()
	heads, err := ReadHeads(l.t.Context(), l.store, nil)
	l.must(err)
	l.expectWholeUpTo(heads[1], after)
}

func (l *fakeLog) expectWholeUpTo(head Head, after int) {
	l.t.Helper()
	visited := 0
	err := Read(l.t.Context(), l.store, head, markOf(uint64(after), l.batches[after-1]), func(e Entry) error {
		if visited++; e.Batch.Hash != l.batches[after+visited-1].Hash {
			return fmt.Errorf("entry %d is not the log's", e.Index)
		}
		return nil
	})
	if err != nil || after+visited != len(l.batches) {
		l.t.Fatalf("%d of %d entries follow entry %d: %v", visited, len(l.batches), after, err)
	}
}

// newBucket returns a store on an S3 server in this process.
func newBucket(t *testing.T) backup.Store {
	server := httptest.NewServer(gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true)).Server())
	t.Cleanup(server.Close)
	return bucketAt(t, server.URL)
}

func bucketAt(t *testing.T, endpoint string) backup.Store {
	env := map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"}
	store, err := backup.Open("s3://backups/payhub?region=eu-west-1&endpoint="+endpoint, func(name string) string { return env[name] })
	if err != nil {
		t.Fatal(err)
	}
	return store
}

func TestTheArchiveSurvivesLeadersRestoresAndPacking(t *testing.T) {
	t.Run("folder", func(t *testing.T) { testLeadersRestoresAndPacking(t, backup.Folder(t.TempDir())) })
	t.Run("bucket", func(t *testing.T) { testLeadersRestoresAndPacking(t, newBucket(t)) })
}

func testLeadersRestoresAndPacking(t *testing.T, store backup.Store) {
	l := &fakeLog{t: t, store: store}
	l.grow(30, "first")
	acknowledged := l.lead(0, export.Context{}, 1, 10)
	l.lead(0, acknowledged, 11, 14)
	acknowledged = l.lead(1, acknowledged, 11, 20)
	l.lead(1, acknowledged, 21, 30)
	l.expectWhole(1)

	l.batches = l.batches[:25]
	l.grow(20, "restored")
	acknowledged.Restored = &export.Restored{Backup: 8, Position: l.batches[24].LastPosition(), Time: 99_000, Partitions: 1}
	l.lead(2, acknowledged, 21, 45)
	l.expectWhole(3)

	maintainer := Maintainer{Store: l.store, Now: time.Now}
	if needsBackup, err := maintainer.Maintain(t.Context(), time.UnixMilli(5000)); needsBackup || err != nil {
		t.Fatal(needsBackup, err)
	}
	l.must(maintainer.Pack(t.Context(), time.Now()))
	if names, _ := l.store.List(t.Context(), "archive/1/99000/"); len(names) != 8 {
		t.Errorf("six packs and two segments should be left: %q", names)
	}
	derived, err := deriveHead(t.Context(), l.store, 1)
	l.must(err)
	for _, after := range []int{3, 22, 26, 44, 45} {
		l.expectWholeUpTo(derived, after)
		l.expectWhole(after)
	}
}

func TestNoReadCrossesAGapOrAnotherHistory(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(12, "own")
	l.lead(0, l.lead(0, export.Context{}, 1, 5), 9, 12)
	heads, _ := ReadHeads(t.Context(), l.store, nil)
	expectBreak := func(after Mark, lastGood int64, reason string) {
		t.Helper()
		var broken *BreakError
		err := Read(t.Context(), l.store, heads[1], after, func(Entry) error { return nil })
		if !errors.As(err, &broken) || broken.LastGood != lastGood || !strings.Contains(broken.Reason, reason) {
			t.Errorf("want a break at %d because %q: %v", lastGood, reason, err)
		}
	}
	expectBreak(markOf(2, l.batches[1]), 5000, "are missing")
	l.expectWhole(9)
	foreign := markOf(12, l.batches[11])
	foreign.Hash = strings.Repeat("0", 64)
	expectBreak(foreign, 12_000, "another cluster's")

	for newestBackup, want := range map[int64]bool{8000: true, 10_000: false} {
		maintainer := Maintainer{Store: l.store, Now: time.Now}
		if got, err := maintainer.Maintain(t.Context(), time.UnixMilli(newestBackup)); got != want || err != nil {
			t.Errorf("with a backup at %d, a new one is needed: %t, %v", newestBackup, got, err)
		}
	}
}

// The twin tries every combination of lengths.
func TestTheCutIsTheLatestConsistentOne(t *testing.T) {
	random := rand.New(rand.NewPCG(uint64(testkit.Seed(t)), 0))
	for range 200 {
		logs := randomMail(random)
		histories := historiesOf(logs)
		if err := cut(histories); err != nil {
			t.Fatal(err)
		}
		var want [3]int
		for n := range (len(logs[0]) + 1) * (len(logs[1]) + 1) * (len(logs[2]) + 1) {
			lengths := [3]int{n % (len(logs[0]) + 1), n / (len(logs[0]) + 1) % (len(logs[1]) + 1), n / (len(logs[0]) + 1) / (len(logs[1]) + 1)}
			if deliversOnce(logs, lengths) {
				want = [3]int{max(want[0], lengths[0]), max(want[1], lengths[1]), max(want[2], lengths[2])}
			}
		}
		if got := [3]int{len(histories[0].entries), len(histories[1].entries), len(histories[2].entries)}; got != want {
			t.Fatalf("the cut is %v, want %v: %v", got, want, logs)
		}
	}
}

// mail is one of the three stages of a command: 0 is sent, 1 received and 2 acknowledged.
type mail struct {
	stage    int
	from, to int32
	number   int64
}

// randomMail returns the logs of three partitions, each of which has lost some of its end.
func randomMail(random *rand.Rand) (logs [3][]mail) {
	var reached [4][4][3]int64
	for range 60 {
		m := mail{stage: random.IntN(3), from: random.Int32N(3) + 1, to: random.Int32N(3) + 1}
		counters := &reached[m.from][m.to]
		if m.from == m.to || m.stage > 0 && counters[m.stage] == counters[m.stage-1] {
			continue
		}
		counters[m.stage]++
		m.number = counters[m.stage]
		at := []int32{m.from, m.to, m.from}[m.stage] - 1
		logs[at] = append(logs[at], m)
	}
	for i := range logs {
		logs[i] = logs[i][:max(0, len(logs[i])-random.IntN(4))]
	}
	return logs
}

func deliversOnce(logs [3][]mail, lengths [3]int) bool {
	kept := slices.Concat(logs[0][:lengths[0]], logs[1][:lengths[1]], logs[2][:lengths[2]])
	return !slices.ContainsFunc(kept, func(m mail) bool {
		return m.stage > 0 && !slices.Contains(kept, mail{m.stage - 1, m.from, m.to, m.number})
	})
}

func historiesOf(logs [3][]mail) (all []*history) {
	for i, log := range logs {
		h := newHistory(int32(i+1), 3)
		for _, m := range log {
			b := &record.Batch{Sends: []record.Send{{Partition: m.to, Sequence: m.number}}}
			if m.stage > 0 {
				intent := []record.Intent{record.DeliveryReceived, record.DeliveryAcknowledged}[m.stage-1]
				delivery := &record.Delivery{From: m.from, To: m.to, Through: m.number}
				b = &record.Batch{Records: []record.Record{{Type: record.Event, ValueType: record.DeliveryValue, Intent: intent, Value: delivery}}}
			}
			h.add(Entry{Batch: b})
		}
		all = append(all, h)
	}
	return all
}
