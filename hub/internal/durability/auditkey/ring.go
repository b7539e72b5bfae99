// Package auditkey lets the nodes of a cluster agree on the key that signs audit streams.
//
// Nodes exchange what they know and adopt the key with the best rank, so they converge without consensus and without
// an entry in the replicated log, where exporters and backups would see it. Each node also collects the public half of
// every key that any node has used: a stream stays verifiable if nodes disagreed for a while.
package auditkey

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// stateFile is the name of the file in the data folder that holds a node's state. It has no secrets.
const stateFile = "audit-keys.json"

// state is what a node knows about audit keys.
type state struct {
	// Current is the key that the node signs with; nil: it has none yet.
	Current ed25519.PublicKey `json:"current"`
	// Configured says that the setting audit.key names the key. Such a key is never replaced.
	Configured bool `json:"configured"`
	// Rotation counts how often an operator has replaced the key file.
	Rotation int `json:"rotation"`
	// Created is when the key was made, in ms since the epoch.
	Created int64 `json:"created"`
	// Known are all keys that have signed in this cluster.
	Known []ed25519.PublicKey `json:"known"`
}

// outranks reports whether a node in the other state should adopt this state's key. Among equals the oldest key wins,
// so that a node that joins does not displace the cluster's key.
func (s *state) outranks(other *state) bool {
	switch {
	case s.Current == nil, other.Configured:
		return false
	case other.Current == nil, s.Configured:
		return true
	}
	return cmp.Or(cmp.Compare(other.Rotation, s.Rotation), cmp.Compare(s.Created, other.Created), bytes.Compare(s.Current, other.Current)) < 0
}

// learn adds keys to the known ones and reports whether any was new.
func (s *state) learn(keys ...ed25519.PublicKey) (grew bool) {
	for _, key := range keys {
		if len(key) == ed25519.PublicKeySize && !slices.ContainsFunc(s.Known, func(k ed25519.PublicKey) bool { return k.Equal(key) }) {
			s.Known, grew = append(slices.Clip(s.Known), key), true
		}
	}
	return grew
}

func readState(data string) (s state, err error) {
	file := filepath.Join(data, stateFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		return s, fmt.Errorf("%s: %w", file, err)
	}
	return s, nil
}

// PublicKeys returns a node's current key, followed by all others that have signed in its cluster.
func PublicKeys(data string, current ed25519.PublicKey) ([]ed25519.PublicKey, error) {
	stored, err := readState(data)
	all := state{Known: []ed25519.PublicKey{current}}
	all.learn(stored.Known...)
	return all.Known, err
}

// Remember adds keys that have signed to those of a stopped node. A restored node may have lost them with its disk.
func Remember(data string, keys []ed25519.PublicKey) error {
	s, err := readState(data)
	if err != nil || !s.learn(keys...) {
		return err
	}
	return writeState(data, s)
}

func writeState(data string, s state) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(data, stateFile), text)
}

// Config describes a node's key.
type Config struct {
	// Data is the node's data folder, File the key's file, and Key its content: nil if there is no such file.
	Data, File string
	Key        ed25519.PrivateKey
	// Configured says that an operator has named File.
	Configured bool
	// Needed says that the node has audit exporters. Only such a node creates a key.
	Needed bool
	Now    func() time.Time
	Log    *slog.Logger
}

// Ring holds a node's audit key. It is safe for concurrent use.
type Ring struct {
	config Config
	wake   chan struct{}
	ready  chan struct{} // closed once there is a key

	mu    sync.Mutex
	key   ed25519.PrivateKey
	state state
}

// Open reads a node's state. A key that differs from the stored one was put there by an operator, and outranks it.
func Open(c Config) (*Ring, error) {
	s, err := readState(c.Data)
	if err != nil {
		return nil, err
	}
	r := &Ring{config: c, wake: make(chan struct{}, 1), ready: make(chan struct{}), key: c.Key, state: s}
	if c.Key == nil {
		r.state.Current, r.state.Configured = nil, false
		return r, nil
	}
	close(r.ready)
	if public := c.Key.Public().(ed25519.PublicKey); !public.Equal(s.Current) {
		about, err := os.Stat(c.File)
		if err != nil {
			return nil, err
		}
		if s.Current != nil {
			s.Rotation++
		}
		s.Current, s.Created = public, about.ModTime().UnixMilli()
	}
	s.Configured = c.Configured
	s.learn(s.Current)
	return r, r.store(s)
}

// Ready is closed once the node has a key.
func (r *Ring) Ready() <-chan struct{} { return r.ready }

// Key returns the key to sign with, or nil before Ready.
func (r *Ring) Key() ed25519.PrivateKey {
	key, _ := r.snapshot()
	return key
}

func (r *Ring) snapshot() (ed25519.PrivateKey, state) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.key, r.state
}

// store makes a state durable, then current. Only one goroutine writes.
func (r *Ring) store(s state) error {
	if err := writeState(r.config.Data, s); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.state = s
	return nil
}

// adopt makes a key the node's own, with the rank that another state gives it. The previous key is kept beside the
// key file, because earlier pseudonyms were derived from it.
func (r *Ring) adopt(key ed25519.PrivateKey, rank state) error {
	old, s := r.snapshot()
	if old != nil && !old.Equal(key) {
		id := sha256.Sum256(s.Current)
		if err := writeKey(fmt.Sprintf("%s.retired-%x", r.config.File, id[:8]), old); err != nil {
			return err
		}
	}
	if err := writeKey(r.config.File, key); err != nil {
		return err
	}
	s.Current, s.Rotation, s.Created = key.Public().(ed25519.PublicKey), rank.Rotation, rank.Created
	s.learn(s.Current)
	if err := r.store(s); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.key = key; old == nil {
		close(r.ready)
	}
	return nil
}

func writeKey(file string, key ed25519.PrivateKey) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(file, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}
