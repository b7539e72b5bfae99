//go:build integration || slow

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
)

// kept is a sink that keeps what it is sent.
type kept struct{ items []audit.Item }

func (k *kept) Open(_ context.Context, _ audit.Stream, h audit.Head) (audit.Head, error) {
	return h, nil
}

func (k *kept) Close() error { return nil }

func (k *kept) Deliver(_ context.Context, items []audit.Item) error {
	k.items = append(k.items, items...)
	return nil
}

// index answers searches for the documents of one partition, as Elasticsearch does.
type index struct{ items []audit.Item }

func (x index) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var asked struct {
		Aggs  any
		Query struct {
			Bool struct {
				Filter []struct {
					Range struct{ Sequence struct{ Gte, Lt int64 } }
				}
			}
		}
	}
	if strings.HasSuffix(r.URL.Path, "/_refresh") {
		fmt.Fprint(w, `{}`)
		return
	}
	if err := json.NewDecoder(r.Body).Decode(&asked); err != nil || r.URL.Path != "/payments_*/_search" {
		http.Error(w, fmt.Sprint(r.URL, err), http.StatusBadRequest)
		return
	}
	if asked.Aggs != nil {
		fmt.Fprint(w, `{"aggregations":{"partitions":{"buckets":[{"key":1,"low":{"value":1},"high":{"value":6}}]}}}`)
		return
	}
	hits := []any{}
	for _, item := range x.items {
		wanted := asked.Query.Bool.Filter[1].Range.Sequence
		if at := item.Link.Sequence; at >= wanted.Gte && at < wanted.Lt {
			hits = append(hits, map[string]any{"_index": "payments_variable", "_id": fmt.Sprint(at), "sort": []int64{at}, "_source": json.RawMessage(item.AppendDocument(nil))})
		}
	}
	answer := json.NewEncoder(w)
	answer.SetEscapeHTML(false) // a document comes back as it was written
	_ = answer.Encode(map[string]any{"hits": map[string]any{"hits": hits}})
}

// What somebody did to the records in a topic or an index is found as in files.
func TestAuditVerifyFindsWhatWasDoneToTopicsAndIndexes(t *testing.T) {
	dir := t.TempDir()
	key, public := auditKeys(t, filepath.Join(dir, "data"))
	other, _ := auditKeys(t, filepath.Join(dir, "other"))
	sent, forged := &kept{}, &kept{}
	heads := exportPayment(t, "main", sent, key)
	exportPayment(t, "main", forged, other)
	known := filepath.Join(dir, "heads")
	if err := os.WriteFile(known, heads, 0o600); err != nil {
		t.Fatal(err)
	}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)

	topic := func(t *testing.T, name string, items []audit.Item) (place string) {
		sinks, err := kafka.Sinks(kafka.Settings{Brokers: cluster.ListenAddrs(), Topic: name, Create: kafka.Create{Partitions: 1}})
		if err != nil {
			t.Fatal(err)
		}
		sink := sinks()
		_, err = sink.Open(t.Context(), audit.Stream{Exporter: "main", Partition: 1}, audit.Head{})
		if err = errors.Join(err, sink.Deliver(t.Context(), items), sink.Close()); err != nil {
			t.Fatal(err)
		}
		return "kafka://" + cluster.ListenAddrs()[0] + "/" + name
	}
	searched := func(t *testing.T, _ string, items []audit.Item) (place string) {
		server := httptest.NewServer(index{items})
		t.Cleanup(server.Close)
		return server.URL + "/payments"
	}

	altered := slices.Clone(sent.items)
	altered[2].JSON = bytes.Replace(altered[2].JSON, []byte("10.50"), []byte("90.50"), 1)
	swapped := slices.Clone(sent.items)
	swapped[1], swapped[2] = swapped[2], swapped[1]
	for _, c := range []struct {
		what  string
		items []audit.Item
		code  int
		want  string
	}{
		{"nothing", sent.items, 0, "partition 1 of exporter main: complete from 1 to 6, 6 known to be delivered"},
		{"deleted", slices.Delete(slices.Clone(sent.items), 2, 3), 1, "gap at 3: missing"},
		{"truncated", sent.items[:5], 1, "end missing: 2 to 6 was delivered and is missing"},
		{"altered", altered, 1, "altered at 2 to 3"},
		{"swapped", swapped, 1, "swapped at 3"},
		{"forged", forged.items, 1, "chain rewritten without the key at 1"},
	} {
		for kind, put := range map[string]func(*testing.T, string, []audit.Item) string{"a topic": topic, "an index": searched} {
			if c.what == "swapped" && kind == "an index" {
				continue // it has no order but that of the numbers
			}
			t.Run(c.what+" in "+kind, func(t *testing.T) {
				t.Parallel()
				place := put(t, c.what, c.items)
				if r := payhub(nil, "audit", "verify", place, "--public-key", public, "--heads", known); r.code != c.code || !strings.Contains(r.out, c.want) {
					t.Errorf("exit code %d: %s%s, want %s", r.code, r.out, r.err, c.want)
				}
			})
		}
	}
}
