package file

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"math"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/exporter/audit"
)

// A closed file has the name of the open one, and one of these extensions.
const (
	gzipExtension    = ".gz"
	compactExtension = ".zst"
)

// isClosed reports whether a name is that of a closed file.
func isClosed(name string) bool {
	return strings.HasSuffix(name, openSuffix+gzipExtension) || strings.HasSuffix(name, openSuffix+compactExtension)
}

func writeGzip(to io.Writer, lines io.Reader) error {
	packed := gzip.NewWriter(to)
	_, err := io.Copy(packed, lines)
	return errors.Join(err, packed.Close())
}

// writeCompact leaves out each sequence and hash that a reader can compute from the line before. Hashes do not compress, so they are
// more than half of a gzipped file. The first line and the sealed lines keep theirs.
func writeCompact(to io.Writer, from io.Reader) error {
	packed, err := zstd.NewWriter(to, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20))
	if err != nil {
		return err
	}
	var last audit.Link
	var scratch []byte
	lines := scanLines(from)
	for lines.Scan() {
		scratch = append(scratch[:0], lines.Bytes()...) // ReadDocument changes its argument.
		line, link, seal, err := audit.ReadDocument(scratch)
		follows := last.Sequence > 0 && link.Sequence == last.Sequence+1
		if err != nil || seal != nil || !follows {
			line = append(scratch[:0], lines.Bytes()...)
		}
		last = link
		if _, err := packed.Write(append(line, '\n')); err != nil {
			return err
		}
	}
	return errors.Join(lines.Err(), packed.Close())
}

func scanLines(from io.Reader) *bufio.Scanner {
	lines := bufio.NewScanner(from)
	lines.Buffer(make([]byte, 256<<10), math.MaxInt)
	return lines
}

// linesOf returns the lines of a file as they were before it was closed.
func linesOf(name string, content io.Reader) (io.Reader, error) {
	switch {
	case strings.HasSuffix(name, gzipExtension):
		return gzip.NewReader(content)
	case strings.HasSuffix(name, compactExtension):
		unpacked, err := zstd.NewReader(content, zstd.WithDecoderConcurrency(1)) // It starts no goroutine, so it needs no Close.
		return &compactReader{lines: scanLines(unpacked)}, err
	}
	return content, nil
}

// compactReader undoes writeCompact. If a line was changed, the hashes that it computes do not lead to the next seal.
type compactReader struct {
	lines   *bufio.Scanner
	last    audit.Link
	pending bytes.Buffer
}

// Read implements io.Reader.
func (r *compactReader) Read(p []byte) (int, error) {
	if r.pending.Len() == 0 {
		more := r.lines.Scan()
		if err := r.lines.Err(); err != nil {
			return 0, err
		}
		if !more {
			return 0, io.EOF
		}
		r.expand(r.lines.Bytes())
	}
	return r.pending.Read(p)
}

func (r *compactReader) expand(line []byte) {
	r.pending.Reset()
	r.pending.Write(line)
	if _, link, _, err := audit.ReadDocument(line); err == nil {
		r.last = link
	} else if bytes.HasSuffix(line, []byte("}")) {
		r.last = audit.Next(r.last, line)
		item := audit.Item{JSON: line, Link: r.last}
		r.pending.Reset()
		r.pending.Write(item.AppendDocument(r.pending.AvailableBuffer()))
	}
	r.pending.WriteByte('\n')
}
