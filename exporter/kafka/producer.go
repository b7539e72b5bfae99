package kafka

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

// usualBatch is the size up to which records go together, in bytes before compression: below the 1 MiB that brokers take
// when nothing else is set.
const usualBatch = 1_000_000

// producer writes records to Kafka's partitions: to each in order, one batch under way at a time, and over retries once,
// because brokers know a batch again by the producer's id and its number. After an error of send the next one goes on
// where it was: nothing is written behind a record that is not acknowledged. sarama's own producer gives up a record and
// goes on with those behind it (docs/adr/0026).
type producer struct {
	client      sarama.Client
	settings    *Settings
	log         *slog.Logger
	transaction *string // id; nil without
	id          int64   // at the brokers, -1 while there is none
	epoch       int16
	lanes       []*lane
}

// lane is the way to one Kafka partition.
type lane struct {
	topic     string
	partition int32
	waiting   []*message          // not acknowledged, in order
	batch     *sarama.RecordBatch // of the first of them, sent again as it is until it is answered
	size      int                 // about the bytes of batch
	largest   int                 // what size may be, if more records than one go together
	number    int32               // Kafka's own of the next record
	end       int64               // the offset behind the last record that was acknowledged
	truncated bool                // a batch was written before end, so the partition has lost records
}

// lane finds or makes the way to a partition.
func (p *producer) lane(topic string, partition int32) *lane {
	for _, l := range p.lanes {
		if l.partition == partition && l.topic == topic {
			return l
		}
	}
	l := &lane{topic: topic, partition: partition, largest: usualBatch}
	p.lanes = append(p.lanes, l)
	return l
}

// busy tells whether anything waits in the lanes.
func (p *producer) busy() bool {
	return slices.ContainsFunc(p.lanes, func(l *lane) bool { return len(l.waiting) > 0 })
}

// send writes everything that waits in the lanes, unless the context ends.
func (p *producer) send(ctx context.Context) error {
	for tried := false; ; {
		moved, err := p.round()
		if err == nil && !moved {
			return nil
		}
		if errors.Is(err, errForgotten) {
			p.id = -1
		}
		if err != nil && (tried || ctx.Err() != nil || p.id < 0 && p.transaction != nil) {
			return err
		}
		if tried = err != nil; tried { // what the client knew of the cluster may have been old
			_ = p.client.RefreshMetadata(p.topics()...) // the next round says what is wrong
		}
	}
}

// round sends one batch of each lane and takes the answers; moved tells whether there was any.
func (p *producer) round() (moved bool, err error) {
	requests := map[*sarama.Broker][]*lane{}
	for _, l := range p.lanes {
		if len(l.waiting) == 0 {
			continue
		}
		leader, err := p.client.Leader(l.topic, l.partition)
		if err != nil {
			return false, l.failed(err)
		}
		requests[leader] = append(requests[leader], l)
	}
	if len(requests) == 0 {
		return false, nil
	}
	if p.id < 0 {
		if err := p.begin(); err != nil {
			return false, err
		}
	}
	results := make(chan error, len(requests))
	var under sync.WaitGroup
	for leader, lanes := range requests {
		under.Go(func() { results <- p.exchange(leader, lanes) })
	}
	under.Wait()
	close(results)
	for result := range results {
		if err == nil {
			err = result
		}
	}
	return true, err
}

// begin gets an id for a producer that needs no transactions.
func (p *producer) begin() error {
	answer, err := p.client.InitProducerID()
	if err == nil && answer.Err != sarama.ErrNoError {
		err = answer.Err
	}
	if err != nil {
		return fmt.Errorf("no id for the producer: %w", err)
	}
	p.take(answer)
	return nil
}

// take begins anew under an id.
func (p *producer) take(answer *sarama.InitProducerIDResponse) {
	p.id, p.epoch = answer.ProducerID, answer.ProducerEpoch
	for _, l := range p.lanes {
		l.batch, l.number = nil, 0
	}
}

// exchange sends the first batch of each lane to their leader. It touches nothing but those lanes and reads the rest.
func (p *producer) exchange(leader *sarama.Broker, lanes []*lane) error {
	request := &sarama.ProduceRequest{
		Version: 8, TransactionalID: p.transaction, RequiredAcks: sarama.WaitForAll,
		Timeout: int32(p.settings.Timeout.Milliseconds()) * 2 / 3, // the broker shall answer before we hang up
	}
	for _, l := range lanes {
		if l.batch == nil {
			l.batch = p.batch(l)
		}
		request.AddBatch(l.topic, l.partition, l.batch)
	}
	answer, err := leader.Produce(request)
	if err != nil {
		_ = leader.Close() // the next round opens it again
		return fmt.Errorf("broker %s: %w", leader.Addr(), err)
	}
	for _, l := range lanes {
		block := answer.GetBlock(l.topic, l.partition)
		failure := l.failed(sarama.ErrIncompleteResponse)
		if block != nil {
			failure = p.settle(l, block)
		}
		if err == nil {
			err = failure
		}
	}
	return err
}

// batch takes as many of the lane's records as go together.
func (p *producer) batch(l *lane) *sarama.RecordBatch {
	now := time.Now()
	b := &sarama.RecordBatch{
		Version: 2, Codec: codecs[p.settings.Compression], CompressionLevel: sarama.CompressionLevelDefault, FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: p.id, ProducerEpoch: p.epoch, FirstSequence: l.number, IsTransactional: p.transaction != nil,
	}
	l.size = 0
	for i, m := range l.waiting {
		size := m.size()
		if l.size+size > l.largest && i > 0 {
			break
		}
		l.size += size
		m.record.OffsetDelta = int64(i)
		b.Records = append(b.Records, &m.record)
	}
	b.LastOffsetDelta = int32(len(b.Records) - 1)
	return b
}

// settle takes the answer to a lane's batch.
func (p *producer) settle(l *lane, answer *sarama.ProduceResponseBlock) error {
	count := len(l.batch.Records)
	switch answer.Err {
	case sarama.ErrNoError, sarama.ErrDuplicateSequenceNumber: // the second: an earlier answer was lost
		if answer.Err == sarama.ErrNoError {
			l.truncated = l.truncated || answer.Offset < l.end
			l.end = answer.Offset + int64(count)
		}
		l.number = int32((int64(l.number) + int64(count)) & math.MaxInt32)
		clear(l.waiting[:count])
		l.waiting, l.batch, l.largest = l.waiting[count:], nil, min(2*l.largest, usualBatch)
		return nil
	case sarama.ErrMessageSizeTooLarge, sarama.ErrMessageSetSizeTooLarge:
		l.batch = nil
		if count > 1 {
			l.largest = l.size / 2
			return nil
		}
		return p.shorten(l, answer.Err)
	case sarama.ErrOutOfOrderSequenceNumber, sarama.ErrUnknownProducerID, sarama.ErrInvalidProducerEpoch, sarama.ErrProducerFenced:
		// The partition has forgotten this producer, or has lost what was acknowledged: a new one goes on.
		return errors.Join(errForgotten, l.failed(answer.Err))
	}
	return l.failed(answer.Err)
}

// errForgotten means that the producer needs a new id.
var errForgotten = errors.New("kafka does not know this producer any more")

// shorten makes a record smaller that its topic does not take, so that those behind it do not wait for ever.
func (p *producer) shorten(l *lane, refused error) error {
	m := l.waiting[0]
	if m.item == nil { // a Publisher's message is written whole
		return fmt.Errorf("%w (fix: raise max.message.bytes of the topic)", l.failed(refused))
	}
	omitted, ok := m.shorten()
	if !ok {
		return l.failed(refused)
	}
	p.log.Error("a record is too big for its topic; it is written without its large fields (fix: raise max.message.bytes of the topic)",
		"topic", l.topic, "position", m.item.Position, "valueType", m.item.ValueType, "bytes", omitted.Bytes, "missing", omitted.Fields)
	return nil
}

func (l *lane) failed(err error) error {
	return fmt.Errorf("topic %s, partition %d: %w", l.topic, l.partition, err)
}

// topics are those that records wait for.
func (p *producer) topics() (names []string) {
	for _, l := range p.lanes {
		if len(l.waiting) > 0 {
			names = append(names, l.topic)
		}
	}
	return names
}
