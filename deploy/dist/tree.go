package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"
)

// entry is a file or folder of an artefact.
type entry struct {
	content []byte
	mode    int64
	folder  bool
	owner   int
}

// tree is the content of an artefact. It keeps the first error, which tar and write return.
type tree struct {
	entries map[string]entry
	err     error
}

func newTree() *tree { return &tree{entries: map[string]entry{}} }

// put adds an entry and the folders above it.
func (t *tree) put(name string, e entry) {
	t.entries[name] = e
	parent := path.Dir(name)
	if _, there := t.entries[parent]; !there && parent != "." {
		t.put(parent, entry{mode: 0o755, folder: true})
	}
}

func (t *tree) add(name string, mode int64, content []byte) {
	t.put(name, entry{content: content, mode: mode})
}

func (t *tree) read(source string) []byte {
	content, err := os.ReadFile(source)
	if t.err == nil {
		t.err = err
	}
	return content
}

var licenceFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice)`)

// addLicences adds payhub's licence, and those of the Go modules and the system files.
func (t *tree) addLicences(dir string, modules []module, files []systemFile) {
	t.add(dir+"/copyright", 0o644, t.read("LICENSE"))
	for _, f := range files {
		t.add(dir+"/licences/"+f.pkg, 0o644, t.read("/usr/share/doc/"+f.pkg+"/copyright"))
	}
	for _, m := range modules {
		found, err := os.ReadDir(m.dir)
		t.err = errors.Join(t.err, err)
		for _, file := range found {
			if !file.IsDir() && licenceFile.MatchString(file.Name()) {
				t.add(path.Join(dir, "licences", m.path, file.Name()), 0o644, t.read(filepath.Join(m.dir, file.Name())))
			}
		}
	}
}

// tar returns the tree as an archive, in the order of names.
func (t *tree) tar(date time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(t.entries)) {
		e := t.entries[name]
		header := &tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: e.mode, Size: int64(len(e.content)), Uid: e.owner, Gid: e.owner, ModTime: date}
		if e.folder {
			header.Typeflag, header.Name = tar.TypeDir, name+"/"
		}
		if err := w.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := w.Write(e.content); err != nil {
			return nil, err
		}
	}
	err := errors.Join(t.err, w.Close())
	return out.Bytes(), err
}

// write creates the tree in a folder, with modes that do not depend on the umask.
func (t *tree) write(dir string) error {
	err := errors.Join(t.err, os.Mkdir(dir, 0o755), os.Chmod(dir, 0o755))
	for _, name := range slices.Sorted(maps.Keys(t.entries)) {
		if err != nil {
			break
		}
		e, target := t.entries[name], filepath.Join(dir, name)
		if e.folder {
			err = os.Mkdir(target, 0o700)
		} else {
			err = os.WriteFile(target, e.content, 0o600)
		}
		err = errors.Join(err, os.Chmod(target, fs.FileMode(e.mode)))
	}
	return err
}

func compress(content []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(content) // a buffer does not fail
	_ = w.Close()
	return out.Bytes()
}
