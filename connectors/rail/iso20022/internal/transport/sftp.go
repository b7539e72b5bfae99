package transport

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pkg/sftp"

	"github.com/payhub/payhub/connectors/rail"
)

// quietPeriod is the age at which a file counts as complete although no earlier listing has seen it.
const quietPeriod = time.Minute

// closingTag is the end of a document, without which no bank can read it.
const closingTag = "</Document>\n"

var temporaryExtensions = []string{".tmp", ".temp", ".part", ".partial", ".filepart"}

// Folders are the two folders at the bank. Pattern selects the names in Download, as in path.Match.
type Folders struct{ Upload, Download, Pattern string }

// SFTP is a Transport.
type SFTP struct {
	sessions
	folders Folders
	now     func() time.Time

	listing sync.Mutex
	// listed has the versions of the files in the last listing.
	listed map[string]bool
}

// NewSFTP validates its settings, and does not connect.
func NewSFTP(login Login, folders Folders, now func() time.Time) (*SFTP, error) {
	config, err := login.config()
	if err != nil {
		return nil, err
	}
	if folders.Upload == "" || folders.Download == "" || path.Clean(folders.Upload) == path.Clean(folders.Download) {
		return nil, errors.New("uploadFolder and downloadFolder are required, and must differ")
	}
	folders.Pattern = cmp.Or(folders.Pattern, "*")
	if _, err := path.Match(folders.Pattern, ""); err != nil {
		return nil, errors.New("pattern must be a pattern of file names, such as *.xml")
	}
	return &SFTP{sessions: sessions{address: login.Address, config: config}, folders: folders, now: now}, nil
}

// Upload writes a temporary file and renames it. A bank might collect even the temporary file, so only a failure before its last bytes
// is NotSent.
func (s *SFTP) Upload(ctx context.Context, file rail.File) (rail.Result, []byte) {
	final := path.Join(s.folders.Upload, file.Name)
	temporary := path.Join(s.folders.Upload, "."+file.Name+"."+rand.Text()[:8]+".tmp")
	state := rail.NotSent
	err := s.use(ctx, func(c *sftp.Client) error {
		if waiting, err := c.Stat(final); err == nil && waiting.Size() == int64(len(file.Content)) {
			return nil // An earlier copy waits to be collected.
		}
		err := write(c, temporary, file.Content, func() { state = rail.Unknown })
		if err == nil {
			err = c.Rename(temporary, final)
		}
		if err != nil {
			_ = c.Remove(temporary) // A file that remains has a name that banks ignore.
		}
		return err
	})
	if err != nil {
		return rail.Result{State: state, Scope: rail.ScopePlace, Reason: "the upload failed: " + err.Error()}, nil
	}
	return rail.Result{State: rail.Pending}, nil
}

// write calls completing before it sends the closing bytes.
func write(c *sftp.Client, name string, content []byte, completing func()) error {
	f, err := c.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	if err != nil {
		return fmt.Errorf("create a file in uploadFolder: %w", err)
	}
	end := 0 // A bank may be able to decrypt a PGP message that lacks its end, so any of its bytes may complete it.
	if bytes.HasSuffix(content, []byte(closingTag)) {
		end = len(content) - len(closingTag)
	}
	if _, err = f.Write(content[:end]); err == nil {
		completing()
		_, err = f.Write(content[end:])
	}
	return cmp.Or(err, f.Close())
}

// versionOf names the present content of a file. A file that the bank appends to or replaces so gets another name, and is read again.
func versionOf(f fs.FileInfo) string {
	return fmt.Sprintf("%s/%d-%d", f.Name(), f.ModTime().Unix(), f.Size())
}

// List omits hidden and temporary files, and those that may still be growing.
func (s *SFTP) List(ctx context.Context) (names []string, _ error) {
	var files []fs.FileInfo
	err := s.use(ctx, func(c *sftp.Client) (err error) {
		if files, err = c.ReadDir(s.folders.Download); err != nil {
			return fmt.Errorf("list downloadFolder: %w", err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int {
		return cmp.Or(a.ModTime().Compare(b.ModTime()), cmp.Compare(a.Name(), b.Name()))
	})
	s.listing.Lock()
	defer s.listing.Unlock()
	earlier := s.listed
	s.listed = map[string]bool{}
	for _, f := range slices.DeleteFunc(files, s.ignores) {
		version := versionOf(f)
		s.listed[version] = true
		if earlier[version] || s.now().Sub(f.ModTime()) > quietPeriod {
			names = append(names, version)
		}
	}
	return names, nil
}

func (s *SFTP) ignores(f fs.FileInfo) bool {
	selected, _ := path.Match(s.folders.Pattern, f.Name()) // NewSFTP has checked the pattern.
	isTemporary := strings.HasPrefix(f.Name(), ".") || slices.Contains(temporaryExtensions, strings.ToLower(path.Ext(f.Name())))
	return !selected || isTemporary || !f.Mode().IsRegular() || f.Size() == 0
}

// Fetch returns an error if the file has changed since it was listed.
func (s *SFTP) Fetch(ctx context.Context, version string) (rail.File, error) {
	name, _, _ := strings.Cut(version, "/")
	file := rail.File{Name: name, MediaType: "application/xml"}
	err := s.use(ctx, func(c *sftp.Client) error {
		location := path.Join(s.folders.Download, name)
		// This comes first, because some banks remove a file once it is read.
		listed, err := c.Stat(location)
		if err != nil {
			return err
		}
		f, err := c.Open(location)
		if err != nil {
			return err
		}
		defer f.Close()
		if file.Content, err = readFile(f); err != nil {
			return err
		}
		if versionOf(listed) != version || int64(len(file.Content)) != listed.Size() {
			return errors.New("the bank is still writing it")
		}
		return nil
	})
	if err != nil {
		return rail.File{}, fmt.Errorf("fetch %.100q: %w", name, err)
	}
	return file, nil
}
