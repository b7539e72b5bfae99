package payment_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/internal/payment"
)

// The script testdata/history/record sets these flags.
var (
	journalsFlag = flag.String("journals", "", "the folder with the recorder's output")
	releaseFlag  = flag.String("release", "", "write the recorded journals to this file, with the results of this build")
)

// storedJournal is a journal with what its release derived from it.
type storedJournal struct {
	// Source is the test binary that made the journal.
	Source  string        `json:"source"`
	Entries []storedEntry `json:"entries"`
	// End is the projection after the last entry.
	End string `json:"end"`
}

type storedEntry struct {
	Sequence  int32  `json:"n"`
	At        int64  `json:"at"`
	Kind      string `json:"kind"`
	Name      string `json:"name,omitempty"`
	Ref       int32  `json:"ref,omitempty"`
	Variables string `json:"variables,omitempty"`
	// Digest is the checksum of the projection after this entry. Every prefix is a payment that an upgrade can find in flight.
	Digest uint32 `json:"digest"`
}

// apply folds the entry, and returns the projection with its digest.
func (e storedEntry) apply(p *payment.Payment) (string, uint32) {
	p.Apply(payment.Entry{Sequence: e.Sequence, At: e.At, Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: []byte(e.Variables)})
	projection := project(p)
	return projection, crc32.ChecksumIEEE([]byte(projection))
}

// project prints what must never change about a stored payment. Reasons are left out, because their wording may improve.
// The recordings depend on this output, so adapt the function to a renamed field and never change what it prints.
func project(p *payment.Payment) string {
	var b strings.Builder
	s := p.Status()
	fmt.Fprintln(&b, "status", s.State, s.Step, s.Code, "first", p.History.First, "reopened", p.History.Reopened, "closed", p.Closed())
	for _, l := range p.Statement() {
		fmt.Fprintln(&b, "leg", l.ID, l.Side, l.Role, l.Amount.Value, l.Amount.Currency, l.Tenant, l.Rail, l.Account, l.State)
	}
	for _, o := range p.Operations {
		fmt.Fprintln(&b, "operation", o.Reference, o.Kind, o.Leg, o.Target, o.Account, o.Rail, o.State, o.Code, o.ProviderReference, o.Deliveries)
	}
	return b.String()
}

// A failure means that a change rewrites stored payments. Put the change behind a field of [payment.Ruleset]; never record again.
func TestStoredJournalsKeepTheirMeaning(t *testing.T) {
	files, err := filepath.Glob("testdata/history/*.jsonl.zst")
	if *releaseFlag != "" {
		files = []string{*releaseFlag}
		writeJournals(t, *journalsFlag, *releaseFlag)
	}
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			const maxShown = 2
			sources, changed := map[string]int{}, 0
			for n, journal := range readLines[storedJournal](t, file) {
				sources[journal.Source]++
				if err := journal.replay(); err != nil {
					if changed++; changed <= maxShown {
						t.Errorf("line %d, from %s: %v", n+1, journal.Source, err)
					}
				}
			}
			t.Logf("%d journals changed, of %v", changed, sources)
		})
	}
}

func (j storedJournal) replay() error {
	var p payment.Payment
	var projection, difference string
	for i, e := range j.Entries {
		var digest uint32
		projection, digest = e.apply(&p)
		if digest != e.Digest && difference == "" {
			for _, earlier := range j.Entries[:i+1] {
				difference += fmt.Sprintln(earlier.Sequence, earlier.At, earlier.Kind, earlier.Name, earlier.Variables)
			}
			difference += "it is now\n" + projection
		}
	}
	if difference != "" {
		return fmt.Errorf("the payment first differs after\n%sit ends as\n%sand in its release it ended as\n%s", difference, projection, j.End)
	}
	return nil
}

// readLines reads a file of JSON lines, which may be compressed and must not be empty.
func readLines[T any](t *testing.T, name string) (lines []T) {
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var text io.Reader = file
	if filepath.Ext(name) == ".zst" {
		unpacked, err := zstd.NewReader(file)
		if err != nil {
			t.Fatal(err)
		}
		defer unpacked.Close()
		text = unpacked
	}
	for decoder := json.NewDecoder(text); ; {
		var line T
		err := decoder.Decode(&line)
		if errors.Is(err, io.EOF) && len(lines) > 0 {
			return lines
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		lines = append(lines, line)
	}
}

// recordedEntry is a line of the recorder's output. The lines form a tree, in which each path from the root is a journal.
type recordedEntry struct {
	ID, Parent uint64
	Entry      storedEntry
}

// longestJournals returns the journals that are no prefix of another one.
func longestJournals(tree []recordedEntry) (journals [][]storedEntry) {
	byID, continued := map[uint64]recordedEntry{}, map[uint64]bool{}
	for _, r := range tree {
		byID[r.ID], continued[r.Parent] = r, true
	}
	for _, last := range tree {
		if continued[last.ID] {
			continue
		}
		var entries []storedEntry
		for id := last.ID; id != 0; id = byID[id].Parent {
			entries = append(entries, byID[id].Entry)
		}
		slices.Reverse(entries)
		journals = append(journals, entries)
	}
	return journals
}

func writeJournals(t *testing.T, folder, target string) {
	files, err := filepath.Glob(filepath.Join(folder, "*.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	var text []byte
	for _, file := range files {
		source, _, _ := strings.Cut(filepath.Base(file), ".")
		for _, entries := range longestJournals(readLines[recordedEntry](t, file)) {
			var p payment.Payment
			journal := storedJournal{Source: source, Entries: entries}
			for i, e := range entries {
				journal.End, entries[i].Digest = e.apply(&p)
			}
			line, err := json.Marshal(journal)
			if err != nil {
				t.Fatal(err)
			}
			text = append(append(text, line...), '\n')
		}
	}
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(target, packer.EncodeAll(text, nil), 0o644); err != nil {
		t.Fatal(err)
	}
}
