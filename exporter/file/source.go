package file

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
)

// Sources reads back what an exporter has written below some folders, one of each node. The exporter may be left out
// where there is only one.
func Sources(dirs []string, exporter string, reading verify.Reading) ([]verify.Source, error) {
	var sources []verify.Source
	exporters := map[string]bool{}
	byPartition := map[string][]*source{}
	for _, dir := range dirs {
		folders, err := Streams(dir)
		if err != nil {
			return nil, err
		}
		for _, folder := range folders {
			name := filepath.Base(folder)
			id, err := url.PathUnescape(name[:max(0, strings.LastIndexByte(name, '-'))])
			if err != nil || id == "" || exporter != "" && id != exporter {
				continue
			}
			exporters[id] = true
			s := &source{dir: folder, reading: reading, track: int32(len(sources) + 1)}
			sources = append(sources, s)
			byPartition[name] = append(byPartition[name], s)
		}
	}
	switch {
	case len(exporters) > 1:
		return nil, fmt.Errorf("there are several exporters: %s; name one", strings.Join(slices.Sorted(maps.Keys(exporters)), ", "))
	case len(sources) == 0:
		return nil, fmt.Errorf("%s holds no folder of a stream, such as file-1: name an exporter's dir", strings.Join(dirs, ", "))
	}
	for _, nodes := range byPartition {
		if len(nodes) > 1 {
			alignBeginnings(nodes)
		}
	}
	return sources, nil
}

// source reads the files of one stream in their order. What is wrong with a file is told as an item, and the next file
// follows: so whoever verifies learns all that is wrong.
type source struct {
	dir     string
	track   int32
	reading verify.Reading
	after   int64 // the sequence that precedes the beginning of a stream in several folders

	names  []string // of the files to be read
	cut    bool     // whether there were more before them
	name   string   // of the file that is read
	file   *os.File
	lines  *bufio.Reader
	part   []byte // of a line that is being written
	ending bool   // whether nothing more will be written to it

	newest [][]byte // the last lines that there were at the beginning, where only these are wanted
	item   verify.Item
}

// poll is how often a file is looked at for what is new.
const poll = 200 * time.Millisecond

func (s *source) nextItem(ctx context.Context) (*verify.Item, error) {
	if s.reading.Last > 0 {
		s.catchUp(ctx)
	}
	line, err := s.next()
	for errors.Is(err, io.EOF) {
		if !s.reading.Follow {
			return nil, io.EOF
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(poll):
		}
		line, err = s.next()
	}
	s.item = verify.Item{Track: s.track, Contiguous: true, Cut: s.cut}
	if err == nil {
		s.item.JSON, s.item.Link, s.item.Seal, err = audit.ReadDocument(line)
	}
	if err == nil {
		err = s.item.Describe()
	}
	if err != nil {
		s.item = verify.Item{Broken: filepath.Join(s.dir, s.name) + ": " + err.Error()}
	}
	return &s.item, nil
}

// catchUp goes to the end and keeps the newest lines.
func (s *source) catchUp(ctx context.Context) {
	most := int(s.reading.Last)
	s.reading.Last = 0
	var newest [][]byte
	for ctx.Err() == nil {
		line, err := s.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			newest = append(newest, line)
		}
		if len(newest) == 2*most {
			newest = append(newest[:0], newest[most:]...)
		}
	}
	s.newest = newest[max(0, len(newest)-most):]
}

// next gives the next line; io.EOF if there is none now, and any other error about a file that is passed over.
func (s *source) next() ([]byte, error) {
	if len(s.newest) > 0 {
		line := s.newest[0]
		s.newest = s.newest[1:]
		return line, nil
	}
	for {
		if s.file == nil {
			if err := s.open(); err != nil {
				return nil, err
			}
		}
		text, err := s.lines.ReadBytes('\n')
		s.part = append(s.part, text...)
		switch {
		case err == nil:
			line := s.part
			s.part = nil
			return line, nil
		case !errors.Is(err, io.EOF):
			s.close()
			return nil, err
		case s.ending:
			s.close()
		case s.closed():
			s.ending = true // what was written until then is still to be read
		default:
			return nil, io.EOF
		}
	}
}

// open begins the next file.
func (s *source) open() error {
	if len(s.names) == 0 {
		if err := s.list(); err != nil {
			return err
		}
	}
	if len(s.names) == 0 {
		return io.EOF
	}
	s.name, s.names = s.names[0], s.names[1:]
	f, err := openOrClosed(filepath.Join(s.dir, s.name))
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New("it is missing, and the manifest names it")
	}
	if err != nil {
		return err
	}
	s.name, s.ending = filepath.Base(f.Name()), isClosed(f.Name())
	from, err := linesOf(s.name, f)
	if err != nil {
		f.Close()
		return err
	}
	s.file, s.lines, s.part = f, bufio.NewReaderSize(from, 256<<10), nil
	return nil
}

func (s *source) close() {
	s.file.Close()
	s.file, s.lines, s.part = nil, nil, nil
}

// closed tells whether the file that is read was closed by who wrote it.
func (s *source) closed() bool {
	_, err := os.Stat(filepath.Join(s.dir, s.name))
	return err != nil
}

// list finds the files after the one that was read last: those that are there, and those that the manifest says
// should be.
func (s *source) list() error {
	m, err := readManifest(s.dir)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return err
	}
	found := map[string]string{} // by number
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, openSuffix) || isClosed(name) {
			found[number(name)] = name
		}
	}
	for _, f := range m.Files {
		if s.skips(f) {
			s.cut = true
			delete(found, number(f.Name))
		} else {
			found[number(f.Name)] = f.Name
		}
	}
	for _, one := range slices.Sorted(maps.Keys(found)) {
		if s.name == "" || one > number(s.name) {
			s.names = append(s.names, found[one])
		}
	}
	if s.reading.Last > 0 && len(s.names) > 2 {
		s.names = s.names[len(s.names)-2:]
	}
	return nil
}

// number is a file's name without what tells whether it is closed.
func number(name string) string {
	digits, _, _ := strings.Cut(name, openSuffix)
	return digits
}
