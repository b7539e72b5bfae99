package setback

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
)

// markFile keeps the mark that a node has not shared yet through a crash. It is overwritten in place and never synced, so a commit
// costs one system call more. If the file fails, payments go on, because the log has a mark that is at most [shareDelay] older.
type markFile struct {
	path    string
	log     *slog.Logger
	open    *os.File
	written fileEntry
	failing bool
}

// fileEntry also lets a node notice that the server has restarted while the node was down.
type fileEntry struct {
	entry
	Seen sighting `json:"seen"`
}

// markFileSize exceeds the longest entry, so that each write replaces all of the last one.
const markFileSize = 2048

func (f *markFile) read() (kept fileEntry, found bool) {
	text, err := os.ReadFile(f.path)
	if err == nil {
		err = json.Unmarshal(text, &kept)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn("the mark of a ledger cannot be read, so only those in the log count", "file", f.path, "error", err)
	}
	return kept, err == nil
}

func (f *markFile) write(e fileEntry) {
	if e == f.written {
		return
	}
	text, err := json.Marshal(e)
	if err == nil && f.open == nil {
		f.open, err = os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE, 0o600)
	}
	if err == nil {
		_, err = f.open.WriteAt(fmt.Appendf(nil, "%-*s", markFileSize, text), 0)
	}
	if err != nil && !f.failing {
		f.log.Warn("the mark of a ledger cannot be written", "file", f.path, "error", err)
	}
	f.written, f.failing = e, err != nil
}

func (f *markFile) close() {
	if f.open != nil {
		_ = f.open.Close() // nothing is buffered
		f.open = nil
	}
}
