//go:build slow

package years

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

type condition int

const (
	works condition = iota
	// hangsOnce never responds to the first request of each kind.
	hangsOnce
	// stalls serves the periodic jobs' first write of each kind, and never responds to a later one.
	stalls
	// full rejects uploads.
	full
	// rejectsOneFile rejects the upload of one file of each backup.
	rejectsOneFile
	// down rejects all requests.
	down
)

// bucket is a backup store on an S3 server.
type bucket struct {
	address string
	s3      http.Handler

	mu        sync.Mutex
	condition condition
	// Both are by kind.
	seen, hung map[string]bool
}

func startBucket(t *testing.T) *bucket {
	b := &bucket{s3: gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true)).Server()}
	b.set(works)
	b.address = "s3://backups/payhub?region=eu-west-1&endpoint=" + hubtest.NewServer(t, b).URL
	return b
}

func (b *bucket) set(c condition) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.condition, b.seen, b.hung = c, map[string]bool{}, map[string]bool{}
}

func (b *bucket) hasHung(kind string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.hung[kind]
}

func kindOf(r *http.Request) string {
	switch {
	case r.URL.Query().Has("list-type"):
		return r.Method + " list"
	case strings.Contains(r.URL.Path, "/archive/heads/"):
		return r.Method + " head"
	case strings.Contains(r.URL.Path, "/archive/"):
		return r.Method + " segment"
	}
	return r.Method + " backup"
}

// fate returns what happens to a request.
func (b *bucket) fate(r *http.Request) condition {
	b.mu.Lock()
	defer b.mu.Unlock()
	kind := kindOf(r)
	isFirst := !b.seen[kind]
	b.seen[kind] = true
	isJobsWrite := r.Method == http.MethodDelete || kind == "PUT backup"
	switch {
	case b.condition == hangsOnce && isFirst, b.condition == stalls && isJobsWrite && !isFirst:
		b.hung[kind] = true
		return hangsOnce
	case b.condition == stalls && r.URL.Query().Has("delete"): // The single deletions that follow can be interrupted halfway.
		return full
	case b.condition == full && r.Method == http.MethodPut, b.condition == down:
		return full
	case b.condition == rejectsOneFile && kind == "PUT backup" && strings.Contains(r.URL.Path, "/CURRENT/"):
		return full
	}
	return works
}

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch b.fate(r) {
	case hangsOnce:
		_, _ = io.Copy(io.Discard, r.Body) // The server notices a closed connection only behind the body.
		<-r.Context().Done()
	case full:
		http.Error(w, "<Error><Code>XMinioStorageFull</Code></Error>", http.StatusInsufficientStorage)
	default:
		b.s3.ServeHTTP(w, r)
	}
}

// watchedServer counts its requests, and serves none.
type watchedServer struct {
	address string
	calls   atomic.Int64
}

func startWatchedServer(t *testing.T) *watchedServer {
	s := &watchedServer{}
	s.address = hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		s.calls.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
	})).URL
	return s
}
