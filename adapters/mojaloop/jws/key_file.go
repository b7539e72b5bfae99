package jws

import (
	"bytes"
	"crypto"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// KeyFile is a private key in a PEM file that may be replaced while the process runs. It is safe for concurrent use.
type KeyFile struct {
	path  string
	every time.Duration
	now   func() time.Time
	log   *slog.Logger

	mu      sync.Mutex
	text    []byte
	key     crypto.Signer
	checked time.Time
	problem string // the last one that was logged
}

// OpenKeyFile reads a key. Key reads the file again once the last read is older than every.
func OpenKeyFile(path string, every time.Duration, now func() time.Time, log *slog.Logger) (*KeyFile, error) {
	f := &KeyFile{path: path, every: every, now: now, log: log, checked: now()}
	if _, err := f.read(); err != nil {
		return nil, err
	}
	return f, nil
}

// Key returns the current key. While the file is unusable, for example half written, the previous key stays in use.
func (f *KeyFile) Key() crypto.Signer {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.now().Sub(f.checked) < f.every {
		return f.key
	}
	f.checked = f.now()
	changed, err := f.read()
	switch {
	case err == nil:
		f.problem = ""
	case err.Error() != f.problem:
		f.problem = err.Error()
		f.log.Error("the signing key cannot be reloaded; the previous key stays in use", "error", err)
	}
	if changed {
		f.log.Info("signing key reloaded", "file", f.path)
	}
	return f.key
}

// Signing signs with the current key alone.
func (f *KeyFile) Signing() Signing { return Signing{Key: f.Key()} }

func (f *KeyFile) read() (changed bool, err error) {
	text, err := os.ReadFile(f.path)
	if err != nil {
		return false, err
	}
	if f.key != nil && bytes.Equal(text, f.text) {
		return false, nil
	}
	key, err := ParsePrivateKey(text)
	if err == nil {
		_, err = signingAlgorithm(key.Public())
	}
	if err != nil {
		return false, fmt.Errorf("%s: %w", f.path, err)
	}
	f.text, f.key = text, key
	return true, nil
}
