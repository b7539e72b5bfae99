//go:build integration || slow

package kafka_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// fake is a Kafka in this process that can lose its answers.
type fake struct {
	*kfake.Cluster
	address string
	lose    atomic.Int32 // so many of the next answers never arrive, and their connections end
}

func newFake(t testing.TB, options ...kfake.Opt) *fake {
	t.Helper()
	f := &fake{}
	listen := kfake.ListenFn(func(network, address string) (net.Listener, error) {
		l, err := net.Listen(network, address)
		return &listener{l, f}, err
	})
	cluster, err := kfake.NewCluster(append(options, kfake.NumBrokers(1), listen)...)
	if err != nil {
		t.Fatal(err)
	}
	f.Cluster, f.address = cluster, cluster.ListenAddrs()[0]
	t.Cleanup(cluster.Close)
	return f
}

type listener struct {
	net.Listener
	fake *fake
}

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &connection{c, l.fake}, err
}

type connection struct {
	net.Conn
	fake *fake
}

func (c *connection) Write(answer []byte) (int, error) {
	if c.fake.lose.Load() > 0 {
		c.fake.lose.Add(-1)
		c.Close()
		return 0, net.ErrClosed
	}
	return c.Conn.Write(answer)
}

var stream = audit.Stream{Exporter: "kafka", Partition: 3, Signer: "0011223344556677"}

// chain makes the items that follow a head, of a few process instances, with values of a size.
func chain(head audit.Head, count, size int) []audit.Item {
	items := make([]audit.Item, count)
	for i := range items {
		instance := record.Key(3, 100+head.Sequence%7)
		if head.Sequence%7 == 0 {
			instance = 0
		}
		text := fmt.Appendf(nil, `{"partitionId":3,"value":{"bpmnProcessId":"transfer","variables":"%s","processInstanceKey":%d},"key":1}`, strings.Repeat("x", size), instance)
		head = audit.Next(head, text)
		items[i] = audit.Item{Stream: stream, Position: 1000 + head.Sequence, ValueType: record.JobValue, InstanceKey: instance, JSON: text, Link: head}
	}
	return items
}

// open makes a sink and opens it.
func open(t testing.TB, s kafka.Settings, acknowledged audit.Head) (audit.Sink, audit.Head) {
	t.Helper()
	sinks, err := kafka.Sinks(s)
	if err != nil {
		t.Fatal(err)
	}
	sink := sinks()
	t.Cleanup(func() { sink.Close() })
	for tries := 0; ; tries++ {
		head, err := sink.Open(t.Context(), stream, acknowledged)
		if err == nil {
			return sink, head
		}
		if tries > 50 {
			t.Fatal(err)
		}
	}
}

// read gives everything that a consumer of committed records finds in a topic, by partition.
func read(t testing.TB, address, topic string) [][]*kgo.Record {
	t.Helper()
	partitions, err := consume(address, topic)
	if err != nil {
		t.Fatal(err)
	}
	return partitions
}

func consume(address, topic string) (partitions [][]*kgo.Record, err error) {
	client, err := sarama.NewClient([]string{address}, nil)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	numbers, err := client.Partitions(topic)
	if err != nil {
		return nil, err
	}
	left := map[int32]int64{}
	for _, n := range numbers {
		end, err := client.GetOffset(topic, n, sarama.OffsetNewest)
		if err != nil {
			return nil, err
		}
		if end > 0 {
			left[n] = end
		}
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	partitions = make([][]*kgo.Record, len(numbers))
	for len(left) > 0 {
		fetched := consumer.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s is not read to its end: %v are left", topic, left)
		}
		fetched.EachRecord(func(r *kgo.Record) {
			if !r.Attrs.IsControl() {
				partitions[r.Partition] = append(partitions[r.Partition], r)
			}
			if r.Offset+1 >= left[r.Partition] {
				delete(left, r.Partition)
			}
		})
	}
	return partitions, nil
}

func header(r *kgo.Record, name string) string {
	i := slices.IndexFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == name })
	if i < 0 {
		return ""
	}
	return string(r.Headers[i].Value)
}

// complete checks what a topic holds of a chain: nothing is missing, what comes first in a partition is in order, and each
// text is what the chain says. It gives the number of repeats.
func complete(t testing.TB, partitions [][]*kgo.Record, items []audit.Item) (repeats int) {
	t.Helper()
	seen := map[int64]bool{}
	homes := map[string]int{}
	for number, records := range partitions {
		last := int64(0)
		for _, r := range records {
			sequence, err := strconv.ParseInt(header(r, kafka.HeaderSequence), 10, 64)
			if err != nil || sequence < 1 || int(sequence) > len(items) {
				t.Fatalf("a record has the sequence %d, %v", sequence, err)
			}
			item := &items[sequence-1]
			if header(r, kafka.HeaderHash) != item.Link.Hash.String() || header(r, kafka.HeaderOmitted) == "" && string(r.Value) != string(item.JSON) {
				t.Fatalf("%d is not what was delivered: %s", sequence, r.Value)
			}
			if home, known := homes[string(r.Key)]; known && home != number {
				t.Fatalf("the key %s is in the partitions %d and %d", r.Key, home, number)
			}
			homes[string(r.Key)] = number
			if seen[sequence] {
				repeats++
				continue
			}
			if sequence < last {
				t.Fatalf("partition %d has %d behind %d", number, sequence, last)
			}
			seen[sequence], last = true, sequence
		}
	}
	if len(seen) != len(items) {
		t.Fatalf("%d of %d items are there", len(seen), len(items))
	}
	return repeats
}
