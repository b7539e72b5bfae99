package statement

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/sheet"
)

// isArchive reports whether a file is a zip archive other than a workbook.
func isArchive(content []byte) bool {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	ofWorkbook := func(f *zip.File) bool { return f.Name == "[Content_Types].xml" || f.Name == "mimetype" }
	return err == nil && !slices.ContainsFunc(archive.File, ofWorkbook)
}

// readArchive reads the camt and MT940 files of an archive in the order of their names.
func readArchive(content []byte, visit func(Row) error) (all Summary, err error) {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return all, err
	}
	slices.SortFunc(archive.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	left := uint64(sheet.MaxUnpacked)
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		if f.UncompressedSize64 > left { // package zip reads no more than the declared size
			return all, fmt.Errorf("the archive holds more than %d MiB: send it in parts", sheet.MaxUnpacked>>20)
		}
		left -= f.UncompressedSize64
		one, err := readMember(f, func(r Row) error {
			r.File = f.Name
			return visit(r)
		})
		if err != nil {
			return all, fmt.Errorf("%.100q: %w", f.Name, err)
		}
		all.include(f.Name, one)
	}
	if all.Format == "" {
		return all, errors.New("the archive is empty")
	}
	return all, nil
}

func readMember(f *zip.File, visit func(Row) error) (Summary, error) {
	member, err := f.Open()
	if err != nil {
		return Summary{}, err
	}
	defer member.Close()
	content, err := io.ReadAll(member)
	switch head := headOf(content); {
	case err != nil:
		return Summary{}, err
	case strings.HasPrefix(head, "<"):
		return readCamt(content, visit)
	case mt940Start.MatchString(head):
		return readMT940(content, visit)
	}
	return Summary{}, errors.New("it is neither camt nor MT940: remove it from the archive, and send a table by itself")
}

// include adds the summary of a file to that of its archive.
func (s *Summary) include(name string, file Summary) {
	s.Format, s.FeesIncluded = file.Format, true
	s.Skipped += file.Skipped
	for _, b := range file.Balances {
		if !slices.Contains(s.Balances, b) { // an archive may have a file twice
			s.Balances = append(s.Balances, b)
		}
	}
	for _, d := range file.Discrepancies {
		s.check(d.Line, fmt.Sprintf("%s in %.100q", d.What, name), d.Stated, d.Computed)
	}
	for _, warning := range file.Warnings {
		s.warn("%.100q: %s", name, warning)
	}
}
