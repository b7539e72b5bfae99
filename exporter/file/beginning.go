package file

import (
	"context"

	"github.com/payhub/payhub/exporter/audit/verify"
)

// alignBeginnings makes the sources of one partition, one for each node, begin at the same sequence.
//
// A node deletes old files only while it leads. A former leader therefore keeps files from before those that another node has
// deleted, and reading them would show a gap. The stream begins after the newest file that any node has deleted, or that is not wanted.
func alignBeginnings(sources []*source) {
	var newest File
	for _, s := range sources {
		m, _ := readManifest(s.dir) // the source reports the error when it is read
		for _, f := range m.Files {
			if s.skips(f) && f.Until >= newest.Until {
				newest = f
			}
		}
	}
	for _, s := range sources {
		s.after = newest.Last.Sequence
	}
}

// skips reports whether a file lies before the source's beginning.
func (s *source) skips(f File) bool {
	return f.Removed || f.Until < s.reading.Since || f.Last.Sequence <= s.after
}

// Next implements verify.Source.
func (s *source) Next(ctx context.Context) (*verify.Item, error) {
	for {
		item, err := s.nextItem(ctx)
		if err != nil || s.after == 0 || item.Broken != "" {
			return item, err
		}
		if item.Link.Sequence > s.after {
			// Only one node has the beginning. The first item of another must not excuse a gap before it.
			item.Cut = item.Link.Sequence == s.after+1
			return item, nil
		}
	}
}
