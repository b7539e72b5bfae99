//go:build slow

package elasticsearch_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/internal/testkit/exportertest"
	"github.com/payhub/payhub/test/opensearch"
)

// way stands between the sink and the server, and can break.
type way struct {
	to     http.Handler
	broken atomic.Int32 // 0 is well, 1 breaks connections off, else the status of every answer
}

func (w *way) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	switch status := w.broken.Load(); status {
	case 0:
		w.to.ServeHTTP(out, r)
	case 1:
		panic(http.ErrAbortHandler)
	default:
		out.WriteHeader(int(status))
	}
}

func (w *way) fault(name string, status int32) exportertest.Fault {
	return exportertest.Fault{Name: name, Begin: func() { w.broken.Store(status) }, End: func() { w.broken.Store(0) }}
}

func TestConformance(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	target, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	all := "/_cluster/settings"
	readOnly := exportertest.Fault{
		Name:  "the cluster is read-only",
		Begin: func() { s.ask("PUT", all, `{"transient":{"cluster.blocks.read_only":true}}`) },
		End:   func() { s.ask("PUT", all, `{"transient":{"cluster.blocks.read_only":null}}`) },
	}
	exportertest.RunListed(t, "OpenSearch 2.19", func() (exportertest.Subject, error) {
		w := &way{to: httputil.NewSingleHostReverseProxy(target)}
		front := httptest.NewServer(w)
		settings := elasticsearch.Settings{URL: front.URL, Prefix: prefix(t), Templates: new(bool)}
		sinks, err := settings.Sinks("8.8.0")
		return exportertest.Subject{
			Sink: sinks, Read: func() ([]audit.Item, error) { return readBack(t, settings) }, Exact: true, // a repeat replaces itself
			Faults:   []exportertest.Fault{w.fault("connections are reset", 1), w.fault("429 responses", http.StatusTooManyRequests), readOnly},
			Patience: 2 * time.Minute, Close: front.Close,
		}, err
	})
}

// readBack reads all that an exporter with these settings has written.
func readBack(t *testing.T, settings elasticsearch.Settings) (items []audit.Item, err error) {
	sources, err := settings.Sources(t.Context(), verify.Reading{})
	for _, source := range sources {
		for {
			found, err := source.Next(t.Context())
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return nil, err
			}
			if found.Broken != "" {
				return nil, errors.New(found.Broken)
			}
			item := audit.Item{JSON: bytes.Clone(found.JSON), Link: found.Link, Seal: found.Seal}
			item.Stream.Partition = found.Partition
			items = append(items, item)
		}
	}
	return items, err
}

// TestManyRecordsAreReadBackInPages, some numbers of which are missing.
func TestManyRecordsAreReadBackInPages(t *testing.T) {
	settings := elasticsearch.Settings{URL: opensearch.Shared(t).URL, Prefix: prefix(t), Templates: new(bool), BulkItems: 5000}
	sink := open(t, settings, t.Output())
	list := items(slices.Repeat([]record.Value{job("pay")}, 5000)...)
	deliver(t, sink, append(list[:10:10], list[4000:]...))
	found, err := readBack(t, settings)
	if err != nil || len(found) != 1010 || found[10].Link != list[4000].Link || found[1009].Link != list[4999].Link {
		t.Errorf("%d are read back, %v", len(found), err)
	}
}
