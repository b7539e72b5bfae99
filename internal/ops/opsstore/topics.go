package opsstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// HeaderSequence is the header of a message that holds the record's number in its chain.
const HeaderSequence = "payhub-sequence"

// Topics fills an operations store from the topics that a Kafka exporter writes, in place of the engine's log: what is shown has
// been through the audit stream. The rows are the same. Each record counts once: how far the topics are read stands in the
// transaction that writes what was in them. Arrivals shows how far it is.
type Topics struct {
	// Store is filled.
	Store *ops.Store
	// Connect makes a client of the brokers, with a configuration of its own.
	Connect func() (sarama.Client, error)
	// Names are the topics; one that ends in * stands for all that begin so.
	Names []string
	// JSON gives the record in the value of a message; nil: the value is the record's JSON.
	JSON func(ctx context.Context, value []byte) ([]byte, error)
	Log  *slog.Logger
	// Patience is how long a record that is missing in the topics is waited for before the store goes on without it: 30 s.
	Patience time.Duration

	failure atomic.Pointer[error]
}

// Failure is why the last try to fill the store ended, until the next one; nil where another node fills it.
func (t *Topics) Failure() error {
	if err := t.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// The times between two writes, two tries of what fails, and two looks for new topics.
const (
	topicsFlush  = 200 * time.Millisecond
	topicsRetry  = 2 * time.Second
	topicsAnew   = time.Minute
	topicsRecord = 5_000   // records that are written at once
	topicsBytes  = 8 << 20 // and the most bytes of them
	mostHeld     = 200_000
)

// Run fills the store until the context ends. Whatever fails is said in the log and tried again.
func (t *Topics) Run(ctx context.Context) {
	if t.Patience <= 0 {
		t.Patience = 30 * time.Second
	}
	for ctx.Err() == nil {
		t.failure.Store(nil)
		err := t.Store.Alone(ctx, t.read)
		if ctx.Err() != nil || errors.Is(err, errNewTopics) {
			continue
		}
		err = fmt.Errorf("it is not filled from Kafka: %w", err)
		t.failure.Store(&err)
		t.Log.Warn("the operations store is not progressing; retrying", "error", err, "in", topicsRetry)
		select {
		case <-ctx.Done():
		case <-time.After(topicsRetry):
		}
	}
}

// errNewTopics means that there are topics that were not there at the start.
var errNewTopics = errors.New("there are new topics")

// read connects, and reads on from where the store is.
func (t *Topics) read(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f, err := t.open(ctx)
	if err != nil {
		return err
	}
	client, err := t.Connect()
	if err != nil {
		return err
	}
	defer client.Close()
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		return err
	}
	defer consumer.Close()
	names, err := t.topics(client)
	if err != nil {
		return err
	}
	arrivals := make(chan arrival, 1000)
	var reading sync.WaitGroup
	defer reading.Wait()
	defer cancel()
	for _, name := range names {
		partitions, err := consumer.Partitions(name)
		if err != nil {
			return err
		}
		for _, partition := range partitions {
			from, err := t.consume(consumer, ops.TopicPartition{Topic: name, Partition: partition}, f.progress.Offsets)
			if err != nil {
				return err
			}
			reading.Go(func() { t.forward(ctx, from, arrivals) })
		}
	}
	return f.fill(ctx, arrivals, func() error {
		if err := client.RefreshMetadata(); err != nil {
			return err
		}
		if now, err := t.topics(client); err != nil || !slices.Equal(now, names) {
			return errors.Join(err, errNewTopics)
		}
		return nil
	})
}

// topics finds the topics that are there.
func (t *Topics) topics(client sarama.Client) ([]string, error) {
	all, err := client.Topics()
	if err != nil {
		return nil, err
	}
	found := slices.DeleteFunc(all, func(topic string) bool {
		return !slices.ContainsFunc(t.Names, func(name string) bool {
			prefix, open := strings.CutSuffix(name, "*")
			return topic == name || open && strings.HasPrefix(topic, prefix)
		})
	})
	if len(found) == 0 {
		return nil, fmt.Errorf("there is no topic %s yet: does the exporter write there?", strings.Join(t.Names, ", "))
	}
	slices.Sort(found)
	return found, nil
}

// consume begins to read a partition where the store is, or at its first record.
func (t *Topics) consume(consumer sarama.Consumer, of ops.TopicPartition, offsets map[ops.TopicPartition]int64) (sarama.PartitionConsumer, error) {
	next, known := offsets[of]
	if !known {
		next = sarama.OffsetOldest
	}
	from, err := consumer.ConsumePartition(of.Topic, of.Partition, next)
	if errors.Is(err, sarama.ErrOffsetOutOfRange) {
		t.Log.Error("the topic starts after the operations store's position: the deleted records are missing from the store", "topic", of.Topic, "partition", of.Partition, "offset", next)
		from, err = consumer.ConsumePartition(of.Topic, of.Partition, sarama.OffsetOldest)
	}
	return from, err
}

// forward passes on what is in messages until the context ends. Each topic partition has its own: reading records takes longer than all else.
func (t *Topics) forward(ctx context.Context, from sarama.PartitionConsumer, into chan<- arrival) {
	stop := context.AfterFunc(ctx, from.AsyncClose)
	defer stop()
	for m := range from.Messages() {
		select {
		case into <- t.arrival(ctx, m):
		case <-ctx.Done(): // the rest is drained
		}
	}
}

// arrival reads a message; one without a sequence is nothing of ours.
func (t *Topics) arrival(ctx context.Context, m *sarama.ConsumerMessage) (a arrival) {
	a.from, a.offset = ops.TopicPartition{Topic: m.Topic, Partition: m.Partition}, m.Offset
	defer func() {
		if a.err != nil {
			a.err = fmt.Errorf("topic %s, partition %d, offset %d: %w", m.Topic, m.Partition, m.Offset, a.err)
		}
	}()
	for _, h := range m.Headers {
		if string(h.Key) == HeaderSequence {
			a.sequence, _ = strconv.ParseInt(string(h.Value), 10, 64) // 0 unless it is a number
		}
	}
	if a.sequence == 0 {
		return a
	}
	text := m.Value
	if t.JSON != nil {
		if text, a.err = t.JSON(ctx, text); a.err != nil {
			return a
		}
	}
	r, partition, err := ReadRecord(text)
	if err != nil { // a retry would fail again; if it was a record, its chain counts it as missing
		t.Log.Error("a message is not a readable record and is skipped", "topic", m.Topic, "partition", m.Partition, "offset", m.Offset, "error", err)
		a.sequence = 0
	}
	a.record, a.partition, a.size = &r, partition, len(text)
	return a
}

// filling is one connection's work.
type filling struct {
	*Topics
	progress ops.TopicProgress
	stored   map[int32]ops.Progress // by the engine's partition
	chains   map[int32]*chain
	ready    map[int32][]arrival
	count    int
	bytes    int // of the records that became ready since the last write
	// unsaved are the offsets of messages that are not in the store, read is the highest offset that has come.
	unsaved map[ops.TopicPartition]map[int64]bool
	read    map[ops.TopicPartition]int64
}

func (t *Topics) open(ctx context.Context) (*filling, error) {
	progress, err := t.Store.ReadTopics(ctx)
	return &filling{
		Topics: t, progress: progress, stored: map[int32]ops.Progress{}, chains: map[int32]*chain{}, ready: map[int32][]arrival{},
		unsaved: map[ops.TopicPartition]map[int64]bool{}, read: map[ops.TopicPartition]int64{},
	}, err
}

// fill takes records and writes what they change.
func (f *filling) fill(ctx context.Context, arrivals <-chan arrival, anew func() error) error {
	flush, look := time.NewTicker(topicsFlush), time.NewTicker(topicsAnew)
	defer flush.Stop()
	defer look.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return ctx.Err()
		case a := <-arrivals:
			err = f.take(ctx, a)
			if err == nil && (f.count >= topicsRecord || f.bytes >= topicsBytes) {
				err = f.write(ctx)
			}
		case <-flush.C:
			f.giveUp()
			err = f.write(ctx)
		case <-look.C:
			err = anew()
		}
		if err != nil {
			return err
		}
	}
}

// take puts a record in its place.
func (f *filling) take(ctx context.Context, a arrival) (err error) {
	f.read[a.from] = a.offset
	if a.err != nil || a.sequence == 0 {
		return a.err
	}
	partition := a.partition
	c := f.chains[partition]
	if c == nil {
		if f.stored[partition], err = f.Store.Progress(ctx, partition); err != nil {
			return err
		}
		c = newChain(f.progress.Sequences[partition], f.stored[partition].Position, time.Now())
		f.chains[partition] = c
	}
	ready, done := c.take(a, time.Now())
	if !done {
		if f.unsaved[a.from] == nil {
			f.unsaved[a.from] = map[int64]bool{}
		}
		f.unsaved[a.from][a.offset] = true
	}
	f.add(partition, ready)
	if len(c.held) > mostHeld {
		f.skip(partition, c)
	}
	return nil
}

func (f *filling) add(partition int32, ready []arrival) {
	f.ready[partition] = append(f.ready[partition], ready...)
	f.count += len(ready)
	for _, a := range ready {
		f.bytes += a.size
	}
}

// giveUp goes on without records that have not come for long.
func (f *filling) giveUp() {
	for partition, c := range f.chains {
		if len(c.held) > 0 && time.Since(c.since) > f.Patience {
			f.skip(partition, c)
		}
	}
}

func (f *filling) skip(partition int32, c *chain) {
	after, begins := c.sequence, c.position == 0
	ready, missing := c.skip(time.Now())
	if begins {
		f.Log.Warn("the topics no longer have the first record; the operations store starts later", "partition", partition, "missing", missing)
	} else {
		f.progress.Missing[partition] += missing
		f.Log.Error("records are missing in the topics; the operations store skips them", "partition", partition, "after", after, "missing", missing)
	}
	f.add(partition, ready)
}

// write writes what has its turn, partition by partition.
func (f *filling) write(ctx context.Context) error {
	f.bytes = 0
	for _, partition := range slices.Sorted(maps.Keys(f.ready)) {
		ready := f.ready[partition]
		if len(ready) == 0 {
			continue
		}
		records := make([]*record.Record, 0, len(ready))
		for _, a := range ready {
			delete(f.unsaved[a.from], a.offset)
			if Uses(a.record) {
				records = append(records, a.record)
			}
		}
		f.ready[partition] = nil
		f.count -= len(ready)
		if len(records) == 0 {
			continue
		}
		stored := f.stored[partition]
		topics := &ops.TopicProgress{
			Sequences: map[int32]int64{partition: ready[len(ready)-1].sequence}, Missing: map[int32]int64{partition: f.progress.Missing[partition]}, Offsets: f.offsets(),
		}
		if err := (writer{f.Store, partition, f.Log}).write(ctx, &stored, records, topics); err != nil {
			return err // everything is read again from where the store is
		}
		f.stored[partition] = stored
	}
	return nil
}

// offsets tells from where on messages are still needed.
func (f *filling) offsets() map[ops.TopicPartition]int64 {
	next := make(map[ops.TopicPartition]int64, len(f.read))
	for of, last := range f.read {
		next[of] = last + 1
		for offset := range f.unsaved[of] {
			next[of] = min(next[of], offset)
		}
	}
	return next
}
