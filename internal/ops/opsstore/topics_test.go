//go:build integration || slow

package opsstore_test

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/twmb/franz-go/pkg/kfake"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// broker starts a Kafka in this process with a topic of three partitions for each name.
func broker(t *testing.T, topics ...string) (address string) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(3, topics...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster.ListenAddrs()[0]
}

// messages are records as a Kafka exporter sends them: one per variable, numbered, those of an instance in one partition.
func messages(t rapid.TB, topic string, records []record.Record) (all []*sarama.ProducerMessage) {
	t.Helper()
	sequence := int64(0)
	for i := range records {
		err := record.Expand(&records[i], func(r *record.Record) error {
			sequence++
			all = append(all, &sarama.ProducerMessage{
				Topic: topic, Partition: int32(r.Key&0xff) % 3, Value: sarama.ByteEncoder(record.AppendEnvelope(nil, r, 1, "8.8.0")),
				Headers: []sarama.RecordHeader{{Key: []byte(opsstore.HeaderSequence), Value: strconv.AppendInt(nil, sequence, 10)}},
			})
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func producer(t *testing.T, address string) sarama.SyncProducer {
	t.Helper()
	c := sarama.NewConfig()
	c.Producer.Partitioner = sarama.NewManualPartitioner
	c.Producer.Return.Successes = true
	p, err := sarama.NewSyncProducer([]string{address}, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

// reading fills a store from a topic until what it gives back is called.
func reading(store *ops.Store, address, topic string, patience time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	source := &opsstore.Topics{
		Store: store, Names: []string{topic}, Log: slog.New(slog.DiscardHandler), Patience: patience,
		Connect: func() (sarama.Client, error) { return sarama.NewClient([]string{address}, nil) },
	}
	running.Go(func() { source.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// reaches waits until a store is at a position.
func reaches(t rapid.TB, store *ops.Store, position int64) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		p, err := store.Progress(context.Background(), 1)
		if err != nil {
			t.Fatal(err)
		}
		if p.Position == position {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("the store is at %d, not at %d", p.Position, position)
		}
	}
}

// Through Kafka the store gets the same rows, whatever comes twice, however the topic's partitions are read, and wherever the reader
// is stopped and started.
func TestThroughKafkaTheRowsAreTheSame(t *testing.T) {
	const checks = 8
	topics := make([]string, 10*checks)
	for i := range topics {
		topics[i] = fmt.Sprint("t", i)
	}
	address, dir, n := broker(t, topics...), t.TempDir(), 0
	p := producer(t, address)
	few(t, checks, func(t *rapid.T) {
		topic := topics[n%len(topics)]
		n++
		records := draw(t)
		direct := open(t, filepath.Join(dir, fmt.Sprint(n, "-direct.db")))
		defer direct.Close()
		send(t, direct, records, atEnd(records))
		want, err := direct.Progress(context.Background(), 1)
		if err != nil {
			t.Fatal(err)
		}

		through := open(t, filepath.Join(dir, fmt.Sprint(n, "-through.db")))
		defer through.Close()
		all := messages(t, topic, records)
		half := rapid.IntRange(0, len(all)).Draw(t, "half")
		again := rapid.IntRange(0, half).Draw(t, "again") // the exporter started anew, a little before
		stop := reading(through, address, topic, testkit.Timeout)
		defer func() { stop() }()
		for _, part := range [][]*sarama.ProducerMessage{all[:half], all[again:]} {
			for _, m := range part {
				if _, _, err := p.SendMessage(m); err != nil {
					t.Fatal(err)
				}
			}
			if rapid.Bool().Draw(t, "restart") {
				stop()
				stop = reading(through, address, topic, testkit.Timeout)
			}
		}
		reaches(t, through, want.Position)
		if diff := cmp.Diff(content(t, direct), content(t, through)); diff != "" {
			t.Fatal(diff)
		}
	})
}

// A record that is missing or unreadable in the topics does not hold up the store for ever, and the store knows how many it lacks.
func TestTheStoreGoesOnWithoutRecordsThatKafkaHasLost(t *testing.T) {
	address := broker(t, "t")
	p := producer(t, address)
	records := many(20)
	all := messages(t, "t", records)
	for _, m := range all {
		m.Partition = 0 // in order, so that a record that is only late cannot pass for lost
	}
	for i, m := range all {
		if i == 30 {
			continue
		}
		if i == 31 {
			m.Value = sarama.StringEncoder("{damaged")
		}
		if _, _, err := p.SendMessage(m); err != nil {
			t.Fatal(err)
		}
	}
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	defer reading(store, address, "t", 300*time.Millisecond)()
	last := records[len(records)-1]
	reaches(t, store, last.Position+last.Span()-1)
	if list, err := store.Transfers(t.Context(), ops.TransferFilter{States: []string{"COMMITTED"}}, ops.Page{}); err != nil || len(list.Items) < 13 {
		t.Errorf("%d payments are there (%v)", len(list.Items), err)
	}
	if topics, err := store.ReadTopics(t.Context()); err != nil || topics.Missing[1] != 2 {
		t.Errorf("%v records are said to be missing, and 2 are (%v)", topics.Missing, err)
	}
}
