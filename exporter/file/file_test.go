package file_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/internal/testkit/exportertest"
	"pgregory.net/rapid"
)

// sinks makes sinks with settings.
func sinks(t interface{ Fatal(...any) }, s file.Settings) func() audit.Sink {
	make, err := file.New(s)
	if err != nil {
		t.Fatal(err)
	}
	return make
}

// read gives what a reader finds below a folder.
func read(dir string) (items []audit.Item, err error) {
	folders, err := file.Streams(dir)
	if err != nil {
		return nil, err
	}
	for _, folder := range folders {
		err := file.Read(folder, func(document []byte) error {
			text, link, seal, err := audit.ReadDocument(bytes.Clone(document))
			if err != nil {
				return err
			}
			item := audit.Item{JSON: text, Link: link, Seal: seal}
			item.Stream.Partition = int32(folder[len(folder)-1] - '0')
			items = append(items, item)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return items, nil
}

// Files are closed every 40 ms of the records' time, which is every 40 records.
func TestConformance(t *testing.T) {
	exportertest.RunListed(t, "files", func() (exportertest.Subject, error) {
		parent := t.TempDir()
		dir := filepath.Join(parent, "audit")
		blocked := func() { // by a file where the folder should be
			_ = os.Rename(dir, dir+".away")
			_ = os.WriteFile(dir, nil, 0o600)
		}
		free := func() { _ = errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)) }
		return exportertest.Subject{
			Exact: true, Sink: sinks(t, file.Settings{Dir: dir, FileAge: 40 * time.Millisecond}),
			Read:   func() ([]audit.Item, error) { return read(dir) },
			Faults: []exportertest.Fault{{Name: "the folder is missing", Begin: blocked, End: free}},
		}, nil
	})
}

// chained makes items, each delivery sealed at its end.
func chained(head audit.Head, n int) (items []audit.Item) {
	for range n {
		item := audit.Item{Stream: stream, ValueType: record.JobValue, Timestamp: 1_000 * (head.Sequence + 1)}
		item.JSON = []byte(`{"partitionId":1,"value":{"type":"` + strings.Repeat("x", int(head.Sequence%7)) + `"},"timestamp":1}`)
		item.Link = audit.Next(head, item.JSON)
		head = item.Link
		items = append(items, item)
	}
	items[n-1].Seal = &audit.Seal{Exporter: "file", Run: "r"}
	return items
}

var stream = audit.Stream{Exporter: "file", Partition: 1}

// A crash may leave any part of what was not synced, and anything behind it. What is cut off comes again.
func TestATornFileIsCutToItsLastWholeDelivery(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		dir, err := os.MkdirTemp(t.TempDir(), "")
		if err != nil {
			r.Fatal(err)
		}
		sink := sinks(r, file.Settings{Dir: dir})()
		head, ends, name := audit.Head{}, map[int64]audit.Head{0: {}}, filepath.Join(dir, "file-1", "00000001.jsonl")
		if _, err := sink.Open(t.Context(), stream, head); err != nil {
			r.Fatal(err)
		}
		for range rapid.IntRange(1, 5).Draw(r, "deliveries") {
			items := chained(head, rapid.IntRange(1, 4).Draw(r, "items"))
			if err := sink.Deliver(t.Context(), items); err != nil {
				r.Fatal(err)
			}
			head = items[len(items)-1].Link
			about, _ := os.Stat(name)
			ends[about.Size()] = head
		}
		if err := sink.Close(); err != nil {
			r.Fatal(err)
		}
		text, _ := os.ReadFile(name)
		cut := rapid.IntRange(0, len(text)).Draw(r, "cut")
		text = append(text[:cut], rapid.SampledFrom([]string{"", "\x00\x00\x00\n", `{"a":1}` + "\n", "\n"}).Draw(r, "rubbish")...)
		if err := os.WriteFile(name, text, 0o600); err != nil {
			r.Fatal(err)
		}
		want := audit.Head{}
		for size, at := range ends {
			if size <= int64(cut) && at.Sequence > want.Sequence {
				want = at
			}
		}
		sink = sinks(r, file.Settings{Dir: dir})()
		held, err := sink.Open(t.Context(), stream, audit.Head{})
		if err != nil || held != want {
			r.Fatalf("cut at %d of %v, it holds %d, %v; want %d", cut, ends, held.Sequence, err, want.Sequence)
		}
		if err := errors.Join(sink.Deliver(t.Context(), chained(held, 3)), sink.Close()); err != nil {
			r.Fatal(err)
		}
		found, err := read(dir)
		if err != nil || int64(len(found)) != want.Sequence+3 {
			r.Fatalf("%d items are there, %v; want %d", len(found), err, want.Sequence+3)
		}
	})
}

func TestOldFilesGoAndMissingOnesAreNamed(t *testing.T) {
	dir := t.TempDir()
	sink := sinks(t, file.Settings{Dir: dir, FileAge: 10 * time.Second, Keep: 25 * time.Second})()
	head, err := sink.Open(t.Context(), stream, audit.Head{})
	for range 6 {
		items := chained(head, 10)
		head = items[9].Link
		err = errors.Join(err, sink.Deliver(t.Context(), items))
	}
	if err = errors.Join(err, sink.Close()); err != nil {
		t.Fatal(err)
	}
	names, _ := filepath.Glob(filepath.Join(dir, "file-1", "*"))
	for i := range names {
		names[i] = filepath.Base(names[i])
	}
	if want := []string{"00000003.jsonl.gz", "00000004.jsonl.gz", "00000005.jsonl.gz", "00000006.jsonl", file.ManifestName}; !slices.Equal(names, want) {
		t.Errorf("the folder has %v, want %v", names, want)
	}
	found, err := read(dir)
	if err != nil || len(found) != 40 || found[0].Link.Sequence != 21 {
		t.Errorf("%d items are left, %v", len(found), err)
	}
	if err := os.Remove(filepath.Join(dir, "file-1", "00000004.jsonl.gz")); err != nil {
		t.Fatal(err)
	}
	if _, err := read(dir); err == nil || !strings.Contains(err.Error(), "00000004.jsonl.gz") {
		t.Errorf("a missing file gives %v", err)
	}
}

// In a cluster, another node may have exported meanwhile: nothing is written behind a gap in the same file.
func TestAnotherNodesRecordsAreNotHere(t *testing.T) {
	dir := t.TempDir()
	make := sinks(t, file.Settings{Dir: dir})
	sink := make()
	_, err := sink.Open(t.Context(), stream, audit.Head{})
	items := chained(audit.Head{}, 9)
	items[2].Seal = items[8].Seal
	if err = errors.Join(err, sink.Deliver(t.Context(), items[:3]), sink.Close()); err != nil {
		t.Fatal(err)
	}
	sink = make()
	if head, err := sink.Open(t.Context(), stream, items[5].Link); err != nil || head != items[5].Link {
		t.Errorf("it goes on at %d, %v; want 6", head.Sequence, err)
	}
	if err := errors.Join(sink.Deliver(t.Context(), items[6:]), sink.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "file-1", "00000002.jsonl")); err != nil {
		t.Error(err)
	}
}
