package streamcopy

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/file"
)

// Span is a run of sequences in one partition's stream.
type Span struct {
	// Folder names the exporter and the partition, such as audit-1.
	Folder      string
	First, Last int64
	// At is the time of the first record, or for a gap that of the record after it, in ms since the epoch.
	At int64
}

// Spans returns what the files of an exporter in dir cover. All that precedes a file which was deleted for its age counts as covered.
func Spans(dir, exporter string) (spans []Span, err error) {
	files := os.DirFS(dir)
	folders, err := partitionFolders(files, exporter)
	if err != nil {
		return nil, err
	}
	for _, folder := range folders {
		// The open file comes first, because it may be closed meanwhile.
		open, openErr := openSpans(files, folder)
		closed, closedErr := closedSpans(files, folder)
		spans, err = slices.Concat(spans, open, closed), errors.Join(err, openErr, closedErr)
	}
	return spans, err
}

func closedSpans(files fs.FS, folder string) (spans []Span, err error) {
	text, err := fs.ReadFile(files, path.Join(folder, file.ManifestName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var manifest file.Manifest
	if err == nil {
		err = json.Unmarshal(text, &manifest)
	}
	for _, f := range manifest.Files {
		span := Span{Folder: folder, First: f.First.Sequence, Last: f.Last.Sequence, At: f.Since}
		if f.Removed {
			span.First = 1
		}
		if last := len(spans) - 1; last >= 0 && spans[last].Last+1 == span.First {
			spans[last].Last = span.Last
		} else {
			spans = append(spans, span)
		}
	}
	return spans, err
}

func openSpans(files fs.FS, folder string) (spans []Span, err error) {
	entries, err := fs.ReadDir(files, folder)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".jsonl") {
			continue
		}
		first, last, err := outerLines(files, path.Join(folder, entry.Name()))
		if errors.Is(err, fs.ErrNotExist) || err == nil && first == nil {
			continue
		}
		if err != nil {
			return nil, err
		}
		record, from, _, firstErr := audit.ReadDocument(first)
		_, to, _, lastErr := audit.ReadDocument(last)
		var header struct{ Timestamp int64 }
		if err := errors.Join(firstErr, lastErr, json.Unmarshal(record, &header)); err != nil {
			return nil, err
		}
		spans = append(spans, Span{Folder: folder, First: from.Sequence, Last: to.Sequence, At: header.Timestamp})
	}
	return spans, nil
}

// outerLines returns the first and the last whole line of a file, which are nil if it has none.
func outerLines(files fs.FS, name string) (first, last []byte, err error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer f.Close()
	for in := bufio.NewReaderSize(f, 1<<20); ; {
		line, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return first, last, nil
		}
		if err != nil {
			return nil, nil, err
		}
		if last = bytes.TrimSpace(line); first == nil {
			first = last
		}
	}
}

// Gaps returns the sequences that precede one of the spans, and that none of them has.
func Gaps(spans []Span) (gaps []Span) {
	byStart := func(a, b Span) int { return cmp.Or(cmp.Compare(a.Folder, b.Folder), cmp.Compare(a.First, b.First)) }
	reached := map[string]int64{}
	for _, s := range slices.SortedFunc(slices.Values(spans), byStart) {
		if next := reached[s.Folder] + 1; s.First > next {
			gaps = append(gaps, Span{Folder: s.Folder, First: next, Last: s.First - 1, At: s.At})
		}
		reached[s.Folder] = max(reached[s.Folder], s.Last)
	}
	return gaps
}
