//go:build integration || slow

package kafka_test

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
)

// openLogged opens a sink that logs into a buffer.
func openLogged(t *testing.T, s kafka.Settings, acknowledged audit.Head) (audit.Sink, *bytes.Buffer) {
	t.Helper()
	sinks, err := kafka.Sinks(s)
	if err != nil {
		t.Fatal(err)
	}
	sink, log, logged := sinks(), &bytes.Buffer{}, stream
	logged.Log = slog.New(slog.NewTextHandler(log, nil))
	t.Cleanup(func() { sink.Close() })
	if _, err := sink.Open(t.Context(), logged, acknowledged); err != nil {
		t.Fatal(err)
	}
	return sink, log
}

func TestTheSinkReportsALostTopicAndContinues(t *testing.T) {
	const topic = "payhub-records"
	for name, c := range map[string]struct {
		delivery   string
		partitions int32 // of the topic that replaces the first; 0 leaves it deleted
	}{
		"deleted": {}, "smaller": {partitions: 1}, "same size": {partitions: 4},
		"deleted, with transactions": {delivery: "exactly-once"}, "smaller, with transactions": {"exactly-once", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newFake(t)
			settings := kafka.Settings{Brokers: []string{cluster.address}, Delivery: c.delivery, Create: kafka.Create{Partitions: 4}}
			if c.delivery != "" {
				settings.Timeout = time.Second // a transaction waits this long for a missing partition
			}
			sink, log := openLogged(t, settings, audit.Head{})
			items := chain(audit.Head{}, 40, 0)
			err := errors.Join(sink.Deliver(t.Context(), items[:20]), cluster.DeleteTopic(topic))
			if err == nil && c.partitions > 0 {
				err = cluster.CreateTopic(topic, c.partitions, nil)
			}
			if err != nil || strings.Contains(log.String(), "gap") {
				t.Fatal(err, log)
			}
			for tries := 1; ; tries++ {
				if err = sink.Deliver(t.Context(), items[20:]); err == nil {
					break
				}
				if tries == 5 {
					t.Fatal(err)
				}
			}
			arrived := map[string]bool{}
			for _, records := range read(t, cluster.address, topic) {
				for _, r := range records {
					arrived[header(r, kafka.HeaderSequence)] = true
				}
			}
			if len(arrived) != 20 || strings.Count(log.String(), "the Kafka topic has a gap") != 1 {
				t.Errorf("%d of 20 records have arrived, and the log is:\n%s", len(arrived), log)
			}
		})
	}
}

func TestATopicThatIsMissingAtARestartIsReported(t *testing.T) {
	_, log := openLogged(t, kafka.Settings{Brokers: []string{newFake(t).address}}, audit.Head{Sequence: 7})
	if !strings.Contains(log.String(), "the Kafka topic has a gap") {
		t.Errorf("the log is:\n%s", log)
	}
}

func TestInspectReadsWhatCreateHasSet(t *testing.T) {
	cluster := newFake(t)
	if err := cluster.CreateTopic("payhub-payments", 1, map[string]string{"cleanup.policy": "compact", "retention.ms": "5"}); err != nil {
		t.Fatal(err)
	}
	settings := kafka.Settings{
		Brokers: []string{cluster.address}, Payments: true, Topics: map[string]string{"JOB": "unused"},
		Create: kafka.Create{Forever: true, MinInSyncReplicas: 2},
	}
	open(t, settings, audit.Head{})
	states, err := settings.Inspect(t.Context())
	created := kafka.TopicState{Name: "payhub-records", Replicas: 1, MinInSyncReplicas: 2, RetentionMillis: -1, RetentionBytes: -1}
	unchanged := kafka.TopicState{
		Name: "payhub-payments", Replicas: 1, MinInSyncReplicas: 1, RetentionMillis: 5, RetentionBytes: -1, Compacted: true,
	}
	if err != nil || len(states) != 2 || states[0] != created || states[1] != unchanged {
		t.Errorf("got %+v, %v", states, err)
	}
	if standing, err := settings.StandingTopics(); err != nil || !slices.Equal(standing, []string{created.Name, unchanged.Name}) {
		t.Errorf("the standing topics are %v, %v", standing, err)
	}
}

func TestInspectReportsAMissingACL(t *testing.T) {
	write := kfake.ACL{
		Resource: kmsg.ACLResourceTypeTopic, Name: "payhub", Pattern: kmsg.ACLResourcePatternTypePrefixed,
		Operation: kmsg.ACLOperationWrite, Allow: true,
	}
	cluster := newFake(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "payhub", "secret", write),
		kfake.SeedTopics(1, "payhub-records"))
	settings := kafka.Settings{Brokers: []string{cluster.address}, SASL: &kafka.SASL{Mechanism: "PLAIN", User: "payhub", Password: "secret"}}
	if states, err := settings.Inspect(t.Context()); err != nil || len(states) != 1 || !states[0].Denied {
		t.Errorf("got %+v, %v", states, err)
	}
}

func TestInspectAcceptsABrokerWithoutMinInSyncReplicas(t *testing.T) {
	cluster := newFake(t, kfake.SeedTopics(1, "payhub-records"))
	cluster.ControlKey(int16(kmsg.DescribeConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
		response.Resources = []kmsg.DescribeConfigsResponseResource{{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "payhub-records",
			Configs: []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: "retention.ms", Value: new("5")}, {Name: "retention.bytes", Value: new("-1")},
			},
		}}
		return response, nil, true
	})
	states, err := kafka.Settings{Brokers: []string{cluster.address}}.Inspect(t.Context())
	if err != nil || len(states) != 1 || states[0].RetentionMillis != 5 || states[0].MinInSyncReplicas != 0 {
		t.Errorf("got %+v, %v", states, err)
	}
}
