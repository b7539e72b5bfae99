//go:build integration || slow

package eventtopics

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/mask"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

const topic = "events"

// scene has a log in which each of 300 batches is accepted, and two actions follow the batches 100 and 200.
type scene struct {
	cluster *kfake.Cluster
	config  Config
	log     []*record.Record
}

func newScene(t *testing.T) *scene {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	store, err := ops.Open(t.Context(), opstest.NewFile(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	settings := Settings{Brokers: cluster.ListenAddrs(), EventsTopic: topic, ActionsTopic: topic, Create: kafka.Create{Partitions: 1}}
	s := &scene{cluster: cluster, config: Config{Settings: settings, Store: store}}
	for i := range int64(300) {
		key := record.Key(1, 2*i+1)
		s.set(key, ops.BatchProcess, "tenantId", `"green"`)
		s.set(key, ops.BatchProcess, "batch", fmt.Sprintf(`{"batchId":"batch-%d","id":"batch-%[1]d"}`, i))
		s.add(key, record.ElementActivated, &record.ProcessInstance{
			BpmnProcessID: ops.BatchProcess, BpmnElementType: "PROCESS", ProcessInstanceKey: key,
		})
		if i == 100 || i == 200 {
			s.set(key+1, ops.ActionProcess, "action", fmt.Sprintf(`{"id":"action-%d","kind":"cancel","by":"ada"}`, i))
		}
	}
	for records := range slices.Chunk(s.log, 10) { // more blocks than one read returns
		run(t, opsstore.New(store), nil, records)
	}
	return s
}

func (s *scene) set(instance int64, process, name, value string) {
	s.add(instance, record.VariableCreated, &record.Variable{
		Name: name, Value: []byte(value), ScopeKey: instance, ProcessInstanceKey: instance, BpmnProcessID: process,
	})
}

func (s *scene) add(key int64, intent record.Intent, value record.Value) {
	position := int64(len(s.log) + 1)
	s.log = append(s.log, &record.Record{
		Position: position, Timestamp: 1_800_000_000_000 + position, Key: key, Type: record.Event, Intent: intent,
		ValueType: value.ValueType(), Value: value,
	})
}

// run is one life of an exporter.
func run(t *testing.T, e export.Exporter, metadata []byte, records []*record.Record) []byte {
	t.Helper()
	err := errors.Join(e.Configure(export.Context{Partition: 1, Acknowledged: export.Position{Metadata: metadata}}), e.Open(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range records {
		err = errors.Join(err, e.Export(t.Context(), r))
	}
	metadata, flushed := e.Flush(t.Context())
	if err := errors.Join(err, flushed, e.Close()); err != nil {
		t.Fatal(err)
	}
	return metadata
}

func (s *scene) published(t *testing.T) (values []string) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...), kgo.ConsumeTopics(topic))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for int64(len(values)) < s.cluster.PartitionInfo(topic, 0).HighWatermark {
		client.PollFetches(t.Context()).EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
	}
	return values
}

// A failover and a restore both continue at an earlier acknowledgement.
func TestARepeatedRunPublishesTheSameMessages(t *testing.T) {
	s := newScene(t)
	half := len(s.log) / 2
	acknowledged := run(t, New(s.config), nil, s.log[:half])
	before := len(s.published(t))
	run(t, New(s.config), acknowledged, s.log[half:])
	run(t, New(s.config), acknowledged, s.log[half:])
	all := s.published(t)
	if distinct := slices.Compact(slices.Sorted(slices.Values(all))); before != 151 || len(distinct) != 302 {
		t.Fatalf("%d messages were published at first, and %d different ones in all", before, len(distinct))
	}
	if !slices.Equal(all[before:302], all[302:]) {
		t.Errorf("the second run has repeated other messages: %d in all", len(all))
	}
}

func TestANewExporterPublishesWhatTheLogNoLongerHas(t *testing.T) {
	s := newScene(t)
	run(t, New(s.config), nil, s.log[len(s.log)-1:])
	if got := len(s.published(t)); got != 302 {
		t.Errorf("%d messages were published", got)
	}
}

func TestAStoreWithTheHistoryBeforeARestoreIsNotPublished(t *testing.T) {
	s := newScene(t)
	e := New(s.config)
	restored := *s.log[10]
	restored.Timestamp += 3_600_000
	if err := errors.Join(e.Configure(export.Context{Partition: 1}), e.Export(t.Context(), &restored)); err != nil {
		t.Fatal(err)
	}
	if err := e.checkStore(t.Context()); !errors.Is(err, errStoreBehind) {
		t.Errorf("got %v", err)
	}
}

func TestFieldsThatNoPatternFindsAreMasked(t *testing.T) {
	masker, err := mask.New(mask.Options{Patterns: []string{}})
	if err != nil {
		t.Fatal(err)
	}
	const private = "private"
	var e feed.Event
	e.Data.ID, e.Data.From.ID, e.Data.To.SubID, e.Data.To.Name, e.Data.Description = "p-1", private, private, private, private
	e.Data.Failure, e.Data.Reference = &public.Failure{Code: private, Message: private}, "rent of "+private
	message, err := (&encoder{masker: masker}).event(topic, "green", e)
	if text := string(message.Value); err != nil || strings.Contains(text, private) || !strings.Contains(text, `"id":"p-1"`) {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestATypedEffectIsMaskedAndMatchesTheSchema(t *testing.T) {
	const action = `{"processInstanceKey":"1","state":"WAITING","changedAt":1800000000000,"action":{"id":"a","kind":"assign",
		"by":"ada@bank.example","reason":"ticket 1","at":"2027-01-01T00:00:00Z","targets":[],"approval":true,"effect":"pays private",
		"typedEffect":{"movements":[{"from":{"role":"suspense","tenantId":"green"},"to":{"account":"private","holder":"private"},
		"amount":{"amount":"1.00","currency":"USD"}}],"attempts":["credit"],"warnings":[{"code":"PAID_TWICE","transactionId":"p-1"}]}}}`
	masker, err := mask.New(mask.Options{})
	if err != nil {
		t.Fatal(err)
	}
	text, err := (&encoder{masker: masker}).encode(envelope{ID: "1", Type: "action.waiting"}, asEntry, json.RawMessage(action))
	var value any
	schema := jsonschema.NewCompiler().MustCompile("../../../../docs/reference/action-event.schema.json")
	if err := errors.Join(err, json.Unmarshal(text, &value), schema.Validate(value)); err != nil {
		t.Fatal(err)
	}
	for _, readable := range []string{"ada@bank.example", "ticket 1", "suspense", "green", "1.00", "PAID_TWICE", "p-1"} {
		if !strings.Contains(string(text), readable) || strings.Contains(string(text), "private") {
			t.Fatalf("%s is masked, or personal data is not: %s", readable, text)
		}
	}
}
