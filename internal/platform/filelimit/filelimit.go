// Package filelimit bounds what the readers of outside files build in memory. The size of a file does not: a few compressed bytes can
// stand for millions of empty elements, each of which becomes a struct.
//
// A reader opens an archive with [OpenZip], and charges each part to one [Budget] before it decodes that part.
package filelimit

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
)

// The limits of a file. Those of an archive hold for its parts together.
const (
	MaxUnpacked = 64 << 20 // bytes
	MaxParts    = 10_000
	MaxLines    = 2_000_000
	MaxElements = 6_500_000
	// MaxRecords bounds the entries, transactions, balances and the like of a bank's file.
	MaxRecords = 500_000
	// PageRecords is how many records a message or a statement's page counts as.
	PageRecords = 10
)

// Exceeded is the error for a file beyond a limit. It continues a sentence that begins with "the file".
type Exceeded string

// Error implements error.
func (e Exceeded) Error() string { return "the file " + string(e) }

func tooMany(limit int, what string) error {
	return Exceeded(fmt.Sprintf("has more than %d %s: split it", limit, what))
}

// ErrUnpacked means that a file stands for more than MaxUnpacked bytes.
var ErrUnpacked = Exceeded(fmt.Sprintf("is too large when unpacked (the limit is %d MiB): split it", MaxUnpacked>>20))

// OpenZip opens an archive, and unpacks nothing.
func OpenZip(content []byte) (*zip.Reader, error) {
	// Package zip builds every entry that it finds, whatever number the archive declares.
	if bytes.Count(content, []byte("PK\x01\x02")) > MaxParts {
		return nil, tooMany(MaxParts, "parts")
	}
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, err
	}
	room := uint64(MaxUnpacked)
	for _, part := range archive.File {
		if part.UncompressedSize64 > room { // Package zip reads no more than the declared size.
			return nil, ErrUnpacked
		}
		room -= part.UncompressedSize64
	}
	return archive, nil
}

// Unpack returns a part of an archive from [OpenZip].
func Unpack(part *zip.File) ([]byte, error) {
	r, err := part.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	content := bytes.NewBuffer(make([]byte, 0, part.UncompressedSize64+bytes.MinRead))
	_, err = io.Copy(content, r)
	return content.Bytes(), err
}

// Budget counts what one file has used.
type Budget struct{ maxRecords, records, elements, lines int }

// NewBudget returns the budget of a file. A record is anything for which its reader keeps a struct.
func NewBudget(maxRecords int) *Budget { return &Budget{maxRecords: maxRecords} }

// AddRecords charges a number of records.
func (b *Budget) AddRecords(count int) error {
	if b.records += count; b.records > b.maxRecords {
		return tooMany(b.maxRecords, "records")
	}
	return nil
}

// AddLines charges the lines of a text.
func (b *Budget) AddLines(text string) error {
	if b.lines += strings.Count(text, "\n"); b.lines > MaxLines {
		return tooMany(MaxLines, "lines")
	}
	return nil
}
