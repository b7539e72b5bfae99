package mcm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// stored is a file with the last response to one request, for a node that starts while the Connection Manager is down. It holds only
// public keys. Without a path it stores nothing. It is not safe for concurrent use.
type stored[T any] struct {
	path string
	// source is the request's URL, so that a tenant which moves to another scheme does not trust the keys of the first.
	source  string
	log     *slog.Logger
	failing bool
}

type storedFile[T any] struct {
	Source   string `json:"source"`
	Response T      `json:"response"`
}

func (s *stored[T]) load() (response T, found bool) {
	text, err := os.ReadFile(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return response, false
	}
	var file storedFile[T]
	if err = cmp.Or(err, json.Unmarshal(text, &file)); err != nil {
		s.log.Warn("the stored keys of the scheme cannot be read", "file", s.path, "error", err)
		return response, false
	}
	return file.Response, file.Source == s.source
}

func (s *stored[T]) save(response T) {
	if s.path == "" {
		return
	}
	text, err := json.Marshal(storedFile[T]{s.source, response})
	if err == nil {
		err = writeIfChanged(s.path, text)
	}
	if err != nil && !s.failing {
		s.log.Warn("the scheme's keys cannot be stored, so the next start needs the Connection Manager", "file", s.path, "error", err)
	}
	s.failing = err != nil
}

func writeIfChanged(path string, text []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(path, text)
}
