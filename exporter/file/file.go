package file

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// Settings are those of an exporter of the kind file.
type Settings struct {
	// Dir is the folder; each partition has one below it. Empty is audit, in the folder payhub was started in.
	Dir string `koanf:"dir"`
	// FileMiB and FileAge say when a file is closed: at this size, 64, or when its first record is this old, 24h.
	FileMiB int           `koanf:"fileMiB"`
	FileAge time.Duration `koanf:"fileAge"`
	// Keep and KeepMiB say which closed files of a partition stay: those with younger records, and the newest ones up to
	// this size together. 0 keeps all.
	Keep    time.Duration `koanf:"keep"`
	KeepMiB int           `koanf:"keepMiB"`
	// Compact closes files with zstd, and without the hashes that a reader can compute.
	Compact bool `koanf:"compact"`
}

// New gives what makes sinks with these settings.
func New(s Settings) (func() audit.Sink, error) {
	if s.FileMiB < 0 || s.FileAge < 0 || s.Keep < 0 || s.KeepMiB < 0 {
		return nil, errors.New("fileMiB, fileAge, keep and keepMiB must not be negative")
	}
	if s.Dir == "" {
		s.Dir = "audit"
	}
	if s.FileMiB == 0 {
		s.FileMiB = 64
	}
	if s.FileAge == 0 {
		s.FileAge = 24 * time.Hour
	}
	locks := new(sync.Map)
	return func() audit.Sink { return &boundedSink{inner: &sink{settings: s}, locks: locks} }, nil
}

// sink writes the stream of one partition.
type sink struct {
	settings Settings
	stream   audit.Stream
	dir      string
	manifest Manifest
	current  *os.File // nil: none is open
	held     File     // what is surely in it
	dirty    bool     // more than that may be in it
	text     []byte
}

// folder is where a stream's files are.
func folder(dir string, s audit.Stream) string {
	return filepath.Join(dir, fmt.Sprintf("%s-%d", url.PathEscape(s.Exporter), s.Partition))
}

// Open finds out what the files hold. What was being written when payhub stopped is cut off.
func (s *sink) Open(ctx context.Context, stream audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	if err := s.Close(); err != nil { // of an Open that failed half-way
		return acknowledged, err
	}
	s.stream, s.dir = stream, folder(s.settings.Dir, stream)
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return acknowledged, err
	}
	var err error
	if s.manifest, err = readManifest(s.dir); err != nil {
		return acknowledged, err
	}
	s.manifest.Exporter, s.manifest.Partition = stream.Exporter, stream.Partition
	if err := s.resume(ctx); err != nil {
		return acknowledged, err
	}
	head := s.manifest.head()
	if s.held.Count > 0 {
		head = s.held.Last.link()
	}
	if head.Sequence >= acknowledged.Sequence {
		return head, nil
	}
	// Another node has exported since: its files have what is missing here.
	return acknowledged, s.closeFile(ctx)
}

// Deliver appends the items and returns when they are on the disk.
func (s *sink) Deliver(ctx context.Context, items []audit.Item) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if s.full(items[0].Timestamp) {
		if err := s.closeFile(ctx); err != nil {
			return err
		}
	}
	if err := s.ready(); err != nil {
		return err
	}
	s.text = s.text[:0]
	for i := range items {
		s.text = append(items[i].AppendDocument(s.text), '\n')
	}
	s.dirty = true
	if _, err := s.current.Write(s.text); err != nil {
		return err
	}
	if err := s.current.Sync(); err != nil {
		return err
	}
	s.dirty = false
	s.held.add(items, int64(len(s.text)))
	return nil
}

// full tells whether the file is to be closed before an item of this time.
func (s *sink) full(now int64) bool {
	return s.held.Count > 0 && (s.held.Bytes >= int64(s.settings.FileMiB)<<20 || now-s.held.Since >= s.settings.FileAge.Milliseconds())
}

// ready opens the next file if there is none, and cuts off what a failed delivery has left: pages that could not be
// written may be lost although the next fsync says nothing of them, so they are written anew.
func (s *sink) ready() (err error) {
	if s.current == nil {
		s.held = File{Name: s.manifest.next()}
		s.current, err = os.OpenFile(filepath.Join(s.dir, s.held.Name), os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
		if err != nil {
			return err
		}
		return syncFolder(s.dir)
	}
	if !s.dirty {
		return nil
	}
	if err := s.current.Truncate(s.held.Bytes); err != nil {
		return err
	}
	_, err = s.current.Seek(s.held.Bytes, 0)
	return err
}

// Close leaves the file as it is: the next Open goes on with it.
func (s *sink) Close() error {
	if s.current == nil {
		return nil
	}
	err := s.current.Close()
	s.current, s.held, s.dirty = nil, File{}, false
	return err
}

// syncFolder makes names in a folder durable.
func syncFolder(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}
