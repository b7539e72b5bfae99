//go:build slow

package elasticsearch_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/demo"
	"github.com/payhub/payhub/test/opensearch"
)

func TestTheShardLimitOfARealServerFailsTheDeliveryAndDivertsNothing(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	p := prefix(t)
	sink := open(t, elasticsearch.Settings{URL: s.url, Prefix: p, Shards: 1}, t.Output())
	s.ask("PUT", "/"+p+"_refused_8.7.0_2026-12-18", "{}") // so that a diverted document would need no new shard
	limit := func(value string) {
		s.ask("PUT", "/_cluster/settings", `{"transient":{"cluster.max_shards_per_node":`+value+`}}`)
	}
	limit("1")
	err := sink.Deliver(t.Context(), items(job("1")))
	limit("null")
	if err == nil || !strings.Contains(err.Error(), "shards") {
		t.Errorf("the error is %v", err)
	}
	deliver(t, sink, items(job("1")))
	if indexed, diverted := s.count(p+"-job", everything), s.count(p+"-refused", everything); indexed != 1 || diverted != 0 {
		t.Errorf("%d are indexed and %d diverted", indexed, diverted)
	}
}

func TestARecordLargerThanARequestIsShortenedAndStillVerifies(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	settings := elasticsearch.Settings{URL: s.url, Prefix: prefix(t), Shards: 1}
	sinks, err := settings.Sinks("8.7.0")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(err)
	var log bytes.Buffer
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	e := audit.New(sinks(), audit.Options{Key: key, Version: "8.7.0"})
	check(e.Configure(export.Context{ID: "es", Partition: 3, Log: slog.New(slog.NewTextHandler(&log, nil))}))
	check(e.Open(t.Context()))
	defer e.Close()
	for i, size := range []int{1, opensearch.MaxContentLength + 1, 1} {
		value := &record.Job{Type: "pay", Worker: strings.Repeat("w", size)}
		check(e.Export(t.Context(), &record.Record{Position: int64(i + 1), Timestamp: 1797552000000, ValueType: record.JobValue, Value: value}))
	}
	_, err = e.Flush(t.Context())
	check(err)
	if indexed, diverted := s.count(settings.Prefix+"-job", everything), s.count(settings.Prefix+"-refused", everything); indexed != 2 || diverted != 1 {
		t.Errorf("%d are indexed and %d diverted", indexed, diverted)
	}
	if !strings.Contains(log.String(), "http.max_content_length") {
		t.Errorf("the log does not name the limit: %s", &log)
	}
	sources, err := settings.Sources(t.Context(), verify.Reading{})
	check(err)
	_, err = sources[0].Next(t.Context())
	check(err)
	item, err := sources[0].Next(t.Context())
	check(err)
	if o := item.Omitted; o == nil || fmt.Sprint(o.Fields) != "[worker]" || !o.Valid(key.Public().(ed25519.PublicKey), 3, item.Link, item.JSON) {
		t.Errorf("it is read back as %s, omitting %+v", item.JSON, o)
	}
}

func TestPaymentEventsOfARunningHubAreSearchableAndVerify(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	p, data := prefix(t), t.TempDir()
	exporters := fmt.Sprintf("[{kind: elasticsearch, url: %q, prefix: %s, shards: 1, payments: true, filter: {include: [journal]}}]", s.url, p)
	hub := demo.Start(t, demo.Built(t), "--data", data, "--exporters", exporters)
	hub.Pay("10.50")
	committed := `{"bool":{"filter":[{"term":{"data.state":"COMMITTED"}},{"term":{"data.tenantId":"greenbank"}},{"term":{"data.amount.amount":"10.50"}}]}}`
	testkit.Eventually(t, "the last event is indexed", func() bool { return s.count(p+"-payment*", committed) == 1 })
	if events, diverted := s.count(p+"-payment", everything), s.count(p+"_refused*", everything); events != 3 || diverted != 0 {
		t.Errorf("%d events are indexed and %d documents diverted", events, diverted)
	}
	hub.AwaitVerified(data, s.url+"/"+p)
}
