package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/platform/pglock"
)

// TopicPartition is a partition of a Kafka topic.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// TopicProgress is how far a store that is filled from Kafka has come.
type TopicProgress struct {
	// Sequences are the numbers of the last items in the chains of the engine's partitions.
	Sequences map[int32]int64
	// Missing counts the records that the store went on without, because Kafka or the log no longer had them. It is kept for either source.
	Missing map[int32]int64
	// Offsets are where to go on reading.
	Offsets map[TopicPartition]int64
}

// ReadTopics tells how far the store has come with its topics; all maps are empty before the first record.
func (s *Store) ReadTopics(ctx context.Context) (TopicProgress, error) {
	p := TopicProgress{Sequences: map[int32]int64{}, Missing: map[int32]int64{}, Offsets: map[TopicPartition]int64{}}
	err := s.each(ctx, "SELECT partition, sequence, missing FROM chains", nil, func(r row) error {
		var partition int32
		var sequence, missing int64
		err := r.Scan(&partition, &sequence, &missing)
		p.Sequences[partition], p.Missing[partition] = sequence, missing
		return err
	})
	if err != nil {
		return p, err
	}
	return p, s.each(ctx, "SELECT topic, partition, next FROM topics", nil, func(r row) error {
		var of TopicPartition
		var next int64
		err := r.Scan(&of.Topic, &of.Partition, &next)
		p.Offsets[of] = next
		return err
	})
}

// Alone runs something while no other node runs the same on this store, and gives its error. It waits until then.
// A frozen node loses its turn after pglock.Lease.
func (s *Store) Alone(ctx context.Context, do func(context.Context) error) error {
	if !s.server {
		return do(ctx)
	}
	if err := s.ready(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	err := pglock.Lock{DB: s.write, Key: "hashtext('payhub operations ' || current_schema())"}.Do(ctx, do)
	if errors.Is(err, pglock.ErrNotHeld) {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return err
}

// topics writes how far topics are read, in the transaction that writes what was in them.
func (t *transaction) topics(partition int32, p *TopicProgress) {
	t.exec("INSERT INTO chains (partition, sequence, missing) VALUES (?, ?, ?) ON CONFLICT (partition) DO UPDATE SET sequence = excluded.sequence, missing = excluded.missing",
		partition, p.Sequences[partition], p.Missing[partition])
	for _, of := range slices.SortedFunc(maps.Keys(p.Offsets), func(a, b TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	}) {
		t.exec("INSERT INTO topics (topic, partition, next) VALUES (?, ?, ?) ON CONFLICT (topic, partition) DO UPDATE SET next = excluded.next",
			of.Topic, of.Partition, p.Offsets[of])
	}
}
