package statement

import (
	"archive/zip"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/filelimit"
)

// isArchive reports whether a file is a zip archive other than a workbook. The reader of tables rejects one that is beyond a limit.
func isArchive(content []byte) bool {
	archive, err := filelimit.OpenZip(content)
	ofWorkbook := func(f *zip.File) bool { return f.Name == "[Content_Types].xml" || f.Name == "mimetype" }
	return err == nil && !slices.ContainsFunc(archive.File, ofWorkbook)
}

// readArchive reads the camt and MT940 files of an archive in the order of their names.
func readArchive(content []byte, budget *filelimit.Budget, visit func(Row) error) (all Summary, err error) {
	archive, err := filelimit.OpenZip(content)
	if err != nil {
		return all, err
	}
	slices.SortFunc(archive.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	seen := copies{}
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		var rows []*Row
		one, err := readMember(f, budget, func(r Row) error {
			rows = append(rows, &r)
			return nil
		})
		if err != nil {
			return all, fmt.Errorf("%.100q: %w", f.Name, err)
		}
		all.Format, all.FeesIncluded = one.Format, true
		all.include(f.Name, one)
		isCopy := seen.add(one, rows)
		for _, page := range one.pages {
			if page.file = f.Name; !isCopy {
				all.pages = append(all.pages, page)
			}
		}
		ofPage := !isCopy && slices.ContainsFunc(one.pages, func(a *account) bool { return a.isPage })
		for _, r := range rows {
			r.File, r.OfPage = f.Name, ofPage
			if err := visit(*r); err != nil {
				return all, err
			}
		}
	}
	if all.Format == "" {
		return all, errors.New("the archive is empty")
	}
	return all, nil
}

func readMember(f *zip.File, budget *filelimit.Budget, visit func(Row) error) (Summary, error) {
	content, err := filelimit.Unpack(f)
	switch head := headOf(content); {
	case err != nil:
		return Summary{}, err
	case strings.HasPrefix(head, "<"):
		return readCamt(content, budget, visit)
	case mt940Start.MatchString(head):
		return readMT940(content, budget, visit)
	}
	return Summary{}, errors.New("it is neither camt nor MT940: remove it from the archive, and send a table by itself")
}

// copies has the files of an archive by their balances.
type copies map[string][]member

type member struct {
	format Format
	isPage bool
	rows   string // a digest
}

// add reports whether a file repeats an earlier one, in the same or in another format. Two pages with the same balances and other rows
// are no copies.
func (c copies) add(file Summary, rows []*Row) (isCopy bool) {
	m, balances, digest := member{format: file.Format}, "", sha256.New()
	for _, a := range file.pages {
		m.isPage = m.isPage || a.isPage
		balances += fmt.Sprintln(a.name, a.currency, a.opening.minor, a.closing.minor, a.settled.moved())
	}
	for _, r := range rows {
		fmt.Fprintln(digest, r.Amount, r.References)
	}
	m.rows = string(digest.Sum(nil))
	isCopy = slices.ContainsFunc(c[balances], func(o member) bool { return o == m || o.format != m.format || o.isPage != m.isPage })
	c[balances] = append(c[balances], m)
	return isCopy
}

// include adds the findings of a part. name is that of its file in an archive, and otherwise empty.
func (s *Summary) include(name string, part Summary) {
	s.Skipped += part.Skipped
	s.Balances = append(s.Balances, part.Balances...)
	s.Unmoved = append(s.Unmoved, part.Unmoved...)
	s.FeesIncluded = s.FeesIncluded || part.FeesIncluded
	where := ""
	if name != "" {
		where = fmt.Sprintf(" in %.100q", name)
	}
	for _, d := range part.Discrepancies {
		s.check(d.Line, d.What+where, d.Stated, d.Computed)
	}
	for _, warning := range part.Warnings {
		s.warn("%s%s", warning, where)
	}
}
