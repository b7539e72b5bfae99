//go:build slow

package logarchive

import (
	"context"
	"crypto/ed25519"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// The sizing guide has these counts. The partition has 4 payments a second, and 50 ranges since its backup.
func TestTheRequestsOfABusyPartition(t *testing.T) {
	const (
		minutes, segmentsPerMinute = 6, 75
		recordsPerSegment          = 1 << rangeBits / (3 * segmentsPerMinute)
		maxRequestsPerMinute       = 380
	)
	var requests atomic.Int64
	bucket := gofakes3.New(s3mem.New(), gofakes3.WithAutoBucket(true)).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		bucket.ServeHTTP(w, r)
	}))
	defer server.Close()
	l, now := &fakeLog{t: t, store: bucketAt(t, server.URL)}, time.Unix(1000, 0)
	clock := func() time.Time { return now }
	l.must(backup.Begin(t.Context(), l.store, backup.Cluster{ID: 1, Partitions: 1}))
	l.must(backup.Upload(t.Context(), l.store, backup.Manifest{ID: 1, Partition: 1}, t.TempDir(), now.UnixMilli))
	key := func(context.Context) (ed25519.PrivateKey, error) {
		return ed25519.NewKeyFromSeed(make([]byte, 32)), nil
	}
	writer, last, index := NewWriter(l.store, 0, key, clock), &record.Batch{}, uint64(0)
	l.must(writer.Configure(export.Context{Partition: 1}))
	write := func(segments int, records int64) {
		for range segments {
			now, index = now.Add(FlushInterval), index+1
			last = &record.Batch{Now: now.UnixMilli(), FirstPosition: last.FirstPosition + records, Previous: last.Hash}
			writer.ExportEntry(index, last.Append(nil), last)
			_, err := writer.Flush(t.Context())
			l.must(err)
		}
	}
	verifier, maintainer := &Verifier{Store: l.store, HasArchive: true, Now: clock}, &Maintainer{Store: l.store, Now: clock}
	runJobs := func() {
		if verdict, err := verifier.Verify(t.Context(), ample, nil); err != nil || verdict.Until != now.UnixMilli() {
			t.Fatalf("%+v, %v", verdict, err)
		}
		l.must(maintainer.Pack(t.Context(), now))
		l.must(HeadExpiry{Store: l.store}.Run(t.Context(), now))
	}
	write(1, 1)
	write(50, 1<<rangeBits)
	runJobs()
	runJobs()
	requests.Store(0)
	for range minutes {
		write(segmentsPerMinute, recordsPerSegment+1)
		runJobs()
	}
	t.Logf("%d requests a minute", requests.Load()/minutes)
	if requests.Load()/minutes > maxRequestsPerMinute {
		t.Errorf("want at most %d", maxRequestsPerMinute)
	}
}
