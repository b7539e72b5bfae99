// Package streamcopy moves a node's files of an audit stream as a tar archive, for nodes that share no folder.
// It also finds the parts of a stream that no node has.
package streamcopy

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"

	"github.com/payhub/payhub/exporter/file"
)

// recordFile matches the open and the closed files of a stream, and none that is being compressed.
var recordFile = regexp.MustCompile(`^\d+\.jsonl(\.\w+)?$`)

// Pack writes the files of one exporter in dir, which may be running. It fails if the exporter closes or deletes a file just then.
func Pack(to io.Writer, dir, exporter string) error {
	files, archive := os.DirFS(dir), tar.NewWriter(to)
	folders, err := partitionFolders(files, exporter)
	if err != nil {
		return err
	}
	for _, folder := range folders {
		if err := packPartition(archive, files, folder); err != nil {
			return err
		}
	}
	return archive.Close()
}

func partitionFolders(files fs.FS, exporter string) (names []string, err error) {
	folders, err := fs.ReadDir(files, ".")
	if errors.Is(err, fs.ErrNotExist) { // A node that has never led a partition has no folder.
		return nil, nil
	}
	ownFolder := regexp.MustCompile(`^` + regexp.QuoteMeta(url.PathEscape(exporter)) + `-\d+$`)
	for _, folder := range folders {
		if ownFolder.MatchString(folder.Name()) {
			names = append(names, folder.Name())
		}
	}
	return names, err
}

// packPartition begins with the manifest, so that it names no file that the listing lacks. The open file is next, before it is closed.
func packPartition(archive *tar.Writer, files fs.FS, folder string) error {
	if err := packFile(archive, files, path.Join(folder, file.ManifestName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	entries, err := fs.ReadDir(files, folder)
	if err != nil {
		return err
	}
	for _, entry := range slices.Backward(entries) {
		if !recordFile.MatchString(entry.Name()) {
			continue
		}
		if err := packFile(archive, files, path.Join(folder, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

func packFile(archive *tar.Writer, files fs.FS, name string) error {
	f, err := files.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: info.Size(), ModTime: info.ModTime()}); err != nil {
		return err
	}
	_, err = io.CopyN(archive, f, info.Size()) // An open file grows meanwhile.
	return err
}

// Unpack writes an archive of [Pack] into a new folder.
func Unpack(from io.Reader, dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for archive := tar.NewReader(from); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := unpackFile(root, header.Name, archive); err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
}

func unpackFile(root *os.Root, name string, content io.Reader) error {
	if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}
