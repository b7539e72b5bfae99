//go:build integration || slow

package kafka_test

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit"
)

func TestConsumersFindKeyHeadersAndText(t *testing.T) {
	cluster := newFake(t)
	for profile, want := range map[string]struct{ topic, key string }{
		"": {"payhub-records", "6755399441055845"}, "phee": {"zeebe-export", "6755399441055845"}, "community": {"zeebe-job", `{"partitionId":3,"position":1002}`},
	} {
		sink, _ := open(t, kafka.Settings{Brokers: []string{cluster.address}, Profile: profile}, audit.Head{})
		items := chain(audit.Head{}, 2, 0)
		items[1].Seal = &audit.Seal{Exporter: "kafka", Run: "a"}
		if err := sink.Deliver(t.Context(), items); err != nil {
			t.Fatal(err)
		}
		partitions := read(t, cluster.address, want.topic)
		complete(t, partitions, items)
		for _, records := range partitions {
			for _, r := range records {
				if header(r, kafka.HeaderSequence) != "2" {
					continue
				}
				if string(r.Key) != want.key || header(r, kafka.HeaderPartition) != "3" || header(r, kafka.HeaderPosition) != "1002" {
					t.Errorf("%s: the key is %s, the headers %v", profile, r.Key, r.Headers)
				}
				if seal, err := audit.ParseSeal([]byte(header(r, kafka.HeaderSeal))); err != nil || seal.Run != "a" {
					t.Errorf("%s: the seal is %+v, %v", profile, seal, err)
				}
			}
		}
	}
}

// TestNothingIsLostOrDisordered: whatever brokers answer to writes, whatever answers get lost and whenever payhub starts
// again, every item arrives, in order. Only a restart brings repeats, and with transactions not even that.
func TestNothingIsLostOrDisordered(t *testing.T) {
	cluster := newFake(t, kfake.DefaultNumPartitions(3))
	script := newScript(cluster)
	number := 0
	testkit.Checks(t, 15) // each makes a topic and several connections
	rapid.Check(t, func(r *rapid.T) {
		number++
		s := kafka.Settings{
			Brokers: []string{cluster.address}, Topic: fmt.Sprintf("faults-%d", number), Create: kafka.Create{Partitions: 3},
			Delivery: rapid.SampledFrom([]string{"at-least-once", "exactly-once"}).Draw(r, "delivery"),
		}
		sink, _ := open(t, s, audit.Head{})
		var items []audit.Item
		acknowledged, repeatsAllowed := audit.Head{}, false
		for range rapid.IntRange(1, 6).Draw(r, "deliveries") {
			next := chain(acknowledged, rapid.IntRange(1, 40).Draw(r, "items"), rapid.SampledFrom([]int{0, 100_000}).Draw(r, "size"))
			items = append(items, next...)
			faults := rapid.SliceOfN(rapid.SampledFrom(append(slices.Sorted(maps.Keys(codes)), "", "", answerLost, connectionEnds)), 0, 4).Draw(r, "faults")
			script.set(faults)
			// A broker that lost an answer and then the producer's name cannot know what it has.
			repeatsAllowed = repeatsAllowed || slices.Contains(faults, "unknown producer")
			for tries := 0; ; tries++ {
				err := sink.Deliver(t.Context(), next)
				if err == nil {
					break
				}
				if tries > 20 {
					r.Fatal(err)
				}
				if rapid.IntRange(0, 3).Draw(r, "restart") == 0 {
					repeatsAllowed = true
					sink.Close()
					var head audit.Head
					if sink, head = open(t, s, acknowledged); head != acknowledged {
						next = next[head.Sequence-acknowledged.Sequence:]
						if len(next) == 0 {
							break
						}
					}
				}
			}
			acknowledged = items[len(items)-1].Link
		}
		sink.Close()
		if repeats := complete(t, read(t, cluster.address, s.Topic), items); repeats > 0 && (!repeatsAllowed || s.Delivery == "exactly-once") {
			r.Fatalf("%d repeats", repeats)
		}
	})
}

// script is what happens to the next writes, one after the other.
type script struct {
	sync.Mutex
	faults []string
}

// Faults of a script beside those of codes.
const (
	answerLost     = "the answer is lost"
	connectionEnds = "the connection ends"
)

func newScript(cluster *fake) *script {
	s := &script{}
	cluster.ControlKey(int16(kmsg.Produce), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		s.Lock()
		defer s.Unlock()
		if len(s.faults) == 0 {
			return nil, nil, false
		}
		fault := s.faults[0]
		s.faults = s.faults[1:]
		switch fault {
		case answerLost:
			cluster.lose.Store(1)
		case connectionEnds:
			return nil, net.ErrClosed, true
		case "":
		default:
			return refuse(request.(*kmsg.ProduceRequest), codes[fault]), nil, true
		}
		return nil, nil, false
	})
	return s
}

func (s *script) set(faults []string) {
	s.Lock()
	defer s.Unlock()
	s.faults = faults
}

// codes are refusals that a broker may answer a write with.
var codes = map[string]int16{"not the leader": 6, "request timed out": 7, "not enough replicas": 19, "storage error": 56, "unknown producer": 59}

func refuse(request *kmsg.ProduceRequest, code int16) kmsg.Response {
	answer := request.ResponseKind().(*kmsg.ProduceResponse)
	for _, topic := range request.Topics {
		t := kmsg.ProduceResponseTopic{Topic: topic.Topic}
		for _, partition := range topic.Partitions {
			t.Partitions = append(t.Partitions, kmsg.ProduceResponseTopicPartition{Partition: partition.Partition, ErrorCode: code})
		}
		answer.Topics = append(answer.Topics, t)
	}
	return answer
}

func TestARecordTooBigForItsTopicHoldsUpNothing(t *testing.T) {
	cluster := newFake(t, kfake.BrokerConfigs(map[string]string{"message.max.bytes": "20000"}))
	for _, delivery := range []string{"at-least-once", "exactly-once"} {
		topic := "small-" + delivery
		sink, _ := open(t, kafka.Settings{Brokers: []string{cluster.address}, Topic: topic, Compression: "none", Delivery: delivery}, audit.Head{})
		items := chain(audit.Head{}, 30, 2_000)
		items = append(items, chain(items[29].Link, 1, 50_000)...)
		items = append(items, chain(items[30].Link, 30, 2_000)...)
		if err := sink.Deliver(t.Context(), items); err != nil {
			t.Fatal(err)
		}
		partitions, shortened := read(t, cluster.address, topic), 0
		if repeats := complete(t, partitions, items); repeats > 0 {
			t.Errorf("%d repeats", repeats)
		}
		for _, records := range partitions {
			for _, r := range records {
				if what := header(r, kafka.HeaderOmitted); what != "" {
					shortened++
					if header(r, kafka.HeaderSequence) != "31" || !strings.Contains(what, `"fields":["variables"]`) || !strings.Contains(string(r.Value), `"bpmnProcessId":"transfer"`) {
						t.Errorf("it became %s with %s", r.Value, what)
					}
				}
			}
		}
		if shortened != 1 {
			t.Errorf("%d records were shortened", shortened)
		}
	}
}

func TestASilentBrokerDoesNotHoldUpTheEnd(t *testing.T) {
	cluster := newFake(t)
	sink, _ := open(t, kafka.Settings{Brokers: []string{cluster.address}, Timeout: time.Hour}, audit.Head{})
	ctx, cancel := context.WithCancel(t.Context())
	cluster.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		cancel()
		return nil, nil, true // never answered
	})
	if err := sink.Deliver(ctx, chain(audit.Head{}, 1, 0)); err == nil {
		t.Error("it was delivered")
	}
}

func TestSettingsAreChecked(t *testing.T) {
	brokers := []string{"127.0.0.1:1"}
	for want, s := range map[string]kafka.Settings{
		"brokers is empty": {},
		`profile is "x": there are community, payhub`:  {Brokers: brokers, Profile: "x"},
		`topics has "JOBS", which is not a value type`: {Brokers: brokers, Topics: map[string]string{"JOBS": "a"}},
		`key is "x"`:                                   {Brokers: brokers, Key: "x"},
		`partitioner is "x"`:                           {Brokers: brokers, Partitioner: "x"},
		`format is "x"`:                                {Brokers: brokers, Format: "x"},
		"format avro needs registry.url":               {Brokers: brokers, Format: "avro"},
		"the consumers that profile phee is for":       {Brokers: brokers, Format: "protobuf", Profile: "phee"},
		"registry.url is missing":                      {Brokers: brokers, Registry: &kafka.Registry{}},
		`registry.subject is "x"`:                      {Brokers: brokers, Registry: &kafka.Registry{URL: "a", Subject: "x"}},
		"registry.tls.ca: open /none":                  {Brokers: brokers, Registry: &kafka.Registry{URL: "a", TLS: &kafka.TLS{CA: "/none"}}},
		`delivery is "x"`:                              {Brokers: brokers, Delivery: "x"},
		`compression is "x"`:                           {Brokers: brokers, Compression: "x"},
		"tls.ca: open /none":                           {Brokers: brokers, TLS: &kafka.TLS{CA: "/none"}},
		`sasl.mechanism is "x"`:                        {Brokers: brokers, SASL: &kafka.SASL{Mechanism: "x"}},
		"sasl.user and sasl.password are needed":       {Brokers: brokers, SASL: &kafka.SASL{Mechanism: "PLAIN"}},
		"sasl.tokenUrl and sasl.clientId are needed":   {Brokers: brokers, SASL: &kafka.SASL{Mechanism: "OAUTHBEARER"}},
		"timeout, create.partitions and create.retent": {Brokers: brokers, Timeout: -1},
	} {
		if _, err := kafka.Sinks(s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want in it: %s", err, want)
		}
	}
}

func TestValueTypesMayHaveTopicsOfTheirOwn(t *testing.T) {
	cluster := newFake(t)
	sink, _ := open(t, kafka.Settings{Brokers: []string{cluster.address}, Topic: "rest", Topics: map[string]string{"incident": "alarms"}}, audit.Head{})
	items := chain(audit.Head{}, 2, 0)
	items[1].ValueType = record.IncidentValue
	if err := sink.Deliver(t.Context(), items); err != nil {
		t.Fatal(err)
	}
	for i, topic := range []string{"rest", "alarms"} {
		found := slices.Concat(read(t, cluster.address, topic)...)
		if len(found) != 1 || string(found[0].Value) != string(items[i].JSON) {
			t.Errorf("%s has %v", topic, found)
		}
	}
}
