package file

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// ManifestName is the name of the manifest in a partition's folder.
const ManifestName = "manifest.json"

// Manifest lists the closed files of a stream, oldest first. Each is signed by the seal of its last item, which covers
// all items before it.
type Manifest struct {
	Exporter  string `json:"exporter"`
	Partition int32  `json:"partition"`
	Files     []File `json:"files"`
}

// File is what a file holds.
type File struct {
	Name  string `json:"name"`
	Count int64  `json:"count"`
	// Bytes are those of the lines, before they are compressed; Size is that of the file.
	Bytes int64 `json:"bytes"`
	Size  int64 `json:"size"`
	First Place `json:"first"`
	Last  Place `json:"last"`
	// Since and Until are when its first and its last record were decided, ms since the epoch.
	Since int64 `json:"since"`
	Until int64 `json:"until"`
	// Seal is that of the last item.
	Seal json.RawMessage `json:"seal"`
	// Removed says that the file was deleted because of its age or size. The last such entry stays.
	Removed bool `json:"removed,omitempty"`
}

// Place is a link of the chain.
type Place struct {
	Sequence int64  `json:"sequence"`
	Hash     string `json:"hash"`
}

func placeOf(l audit.Link) Place { return Place{l.Sequence, l.Hash.String()} }

// link is the place in the chain's own form.
func (p Place) link() (l audit.Link) {
	l.Sequence = p.Sequence
	l.Hash, _ = audit.ParseHash(p.Hash) // it was checked when it was read, and is empty where there is nothing
	return l
}

// add notes items that were appended.
func (f *File) add(items []audit.Item, bytes int64) {
	last := &items[len(items)-1]
	if f.Count == 0 {
		f.First, f.Since = placeOf(items[0].Link), items[0].Timestamp
	}
	f.Count, f.Bytes = f.Count+int64(len(items)), f.Bytes+bytes
	f.Last, f.Until = placeOf(last.Link), last.Timestamp
	if f.Seal = nil; last.Seal != nil {
		f.Seal = last.Seal.JSON()
	}
}

// openSuffix ends the name of a file that is written to.
const openSuffix = ".jsonl"

// next names the next file: they are numbered, and no number comes twice.
func (m *Manifest) next() string {
	number := 0
	if n := len(m.Files); n > 0 {
		_, _ = fmt.Sscanf(m.Files[n-1].Name, "%d", &number) // names are checked when the manifest is read
	}
	return fmt.Sprintf("%08d%s", number+1, openSuffix)
}

// head is where the closed files end.
func (m *Manifest) head() (h audit.Head) {
	if n := len(m.Files); n > 0 {
		h = m.Files[n-1].Last.link()
	}
	return h
}

// has tells whether a file that was written to is closed and noted.
func (m *Manifest) has(open string) bool {
	for i := range m.Files {
		if number(m.Files[i].Name) == number(open) {
			return true
		}
	}
	return false
}

func (m *Manifest) write(dir string) error {
	text, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, ManifestName), append(text, '\n'))
}

// readManifest reads the manifest of a folder; a folder without one has no closed files.
func readManifest(dir string) (m Manifest, err error) {
	name := filepath.Join(dir, ManifestName)
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return m, err
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, fmt.Errorf("%s: %w (move the folder away to start over)", name, err)
	}
	for _, f := range m.Files {
		number := 0
		_, bad := fmt.Sscanf(f.Name, "%d", &number)
		if _, err := audit.ParseHash(f.Last.Hash); err != nil || bad != nil || !isClosed(f.Name) || filepath.Base(f.Name) != f.Name {
			return m, fmt.Errorf("%s: the entry %q was not written by payhub (move the folder away to start over)", name, f.Name)
		}
	}
	return m, nil
}
