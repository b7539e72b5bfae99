package kafka

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
)

// fetchBytes is the most that is asked for at once; a record that is larger comes all the same.
const fetchBytes = 4 << 20

// Sources reads back the topics of these settings, one source for each of their partitions. Of transactions only what is
// committed is read, and without Follow only what is there now. What is opened ends with the context.
func (s Settings) Sources(ctx context.Context, reading verify.Reading) ([]verify.Source, error) {
	if err := s.complete(); err != nil {
		return nil, err
	}
	form, err := s.form()
	if err != nil {
		return nil, err
	}
	client, err := s.dial(ctx)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = client.Close() }) // its connections are gone by then
	topics := s.allTopics()
	var sources []verify.Source
	for _, name := range topics {
		partitions, err := client.Partitions(name)
		if errors.Is(err, sarama.ErrUnknownTopicOrPartition) && len(topics) > 1 {
			continue // there was no record for it yet
		}
		if err != nil {
			return nil, fmt.Errorf("topic %s: %w", name, err)
		}
		for _, partition := range partitions {
			source := &source{client: client, form: form, topic: name, partition: partition, track: int32(len(sources) + 1), follow: reading.Follow}
			if err := source.seek(reading.Last); err != nil {
				return nil, fmt.Errorf("topic %s: %w", name, err)
			}
			sources = append(sources, source)
		}
	}
	return sources, nil
}

// source reads one partition of a topic.
type source struct {
	client    sarama.Client
	form      *form
	topic     string
	partition int32
	track     int32
	follow    bool
	next, end int64 // offsets
	cut       bool
	aborted   map[int64]bool // producers whose transaction that is read now was given up
	waiting   []found
	item      verify.Item
}

// found is a record with its offset.
type found struct {
	*sarama.Record
	offset int64
}

// seek finds out where the partition begins and ends.
func (s *source) seek(last int64) error {
	first, err := s.client.GetOffset(s.topic, s.partition, sarama.OffsetOldest)
	if err != nil {
		return err
	}
	s.end, err = s.client.GetOffset(s.topic, s.partition, sarama.OffsetNewest)
	s.next, s.cut, s.aborted = first, first > 0, map[int64]bool{}
	if last > 0 {
		s.next = max(first, s.end-last)
	}
	return err
}

// Next implements verify.Source.
func (s *source) Next(ctx context.Context) (*verify.Item, error) {
	for len(s.waiting) == 0 {
		if !s.follow && s.next >= s.end {
			return nil, io.EOF
		}
		if err := s.fetch(ctx); err != nil {
			return nil, fmt.Errorf("topic %s, partition %d: %w", s.topic, s.partition, err)
		}
	}
	r := s.waiting[0]
	s.waiting = s.waiting[1:]
	s.item = verify.Item{Packed: r.Value, Track: s.track, Cut: s.cut}
	err := readHeaders(r.Headers, &s.item)
	if err == nil {
		s.item.JSON, err = s.form.read(ctx, r.Value)
	}
	if errors.Is(err, errRegistry) {
		return nil, err
	}
	if err == nil {
		err = s.item.Describe()
	}
	if err != nil {
		s.item = verify.Item{Broken: fmt.Sprintf("topic %s, partition %d, offset %d: %v", s.topic, s.partition, r.offset, err)}
	}
	return &s.item, nil
}

// readHeaders reads an item's place in the chain.
func readHeaders(headers []*sarama.RecordHeader, item *verify.Item) (err error) {
	for _, h := range headers {
		if err != nil {
			return err
		}
		switch string(h.Key) {
		case HeaderSequence:
			item.Link.Sequence, err = strconv.ParseInt(string(h.Value), 10, 64)
		case HeaderHash:
			item.Link.Hash, err = audit.ParseHash(string(h.Value))
		case HeaderSeal:
			item.Seal, err = audit.ParseSeal(h.Value)
		case HeaderOmitted:
			item.Omitted = &audit.Omitted{}
			err = json.Unmarshal(h.Value, item.Omitted)
		}
	}
	if err == nil && item.Link.Sequence == 0 {
		err = fmt.Errorf("there is no header %s", HeaderSequence)
	}
	return err
}

// fetch asks the partition's leader for the next records. After an error that passes it looks for the leader again.
func (s *source) fetch(ctx context.Context) error {
	for try := 1; ; try++ {
		err := s.fetchOnce()
		var kind sarama.KError
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case try == 10, errors.As(err, &kind) && (errors.Is(kind, sarama.ErrTopicAuthorizationFailed) || errors.Is(kind, sarama.ErrOffsetOutOfRange)):
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Duration(try) * 100 * time.Millisecond):
		}
		_ = s.client.RefreshMetadata(s.topic) // the next try says what is wrong
	}
}

func (s *source) fetchOnce() error {
	leader, err := s.client.Leader(s.topic, s.partition)
	if err != nil {
		return err
	}
	_ = leader.Open(s.client.Config()) // it is open already, or Fetch says what is wrong
	request := &sarama.FetchRequest{Version: 10, MinBytes: 1, MaxWaitTime: 250, MaxBytes: fetchBytes, Isolation: sarama.ReadCommitted, SessionEpoch: -1}
	request.AddBlock(s.topic, s.partition, s.next, fetchBytes, -1)
	response, err := leader.Fetch(request)
	if err != nil {
		_ = leader.Close() // the next try opens it anew
		return err
	}
	block := response.GetBlock(s.topic, s.partition)
	if block == nil {
		return errors.New("it is missing from the broker's response")
	}
	if !errors.Is(block.Err, sarama.ErrNoError) {
		return block.Err
	}
	s.take(block)
	return nil
}

// take keeps the committed records of an answer. Where a transaction was given up, the broker says so beside its
// records, and a marker ends it.
func (s *source) take(block *sarama.FetchResponseBlock) {
	given := slices.SortedFunc(slices.Values(block.AbortedTransactions), func(a, b *sarama.AbortedTransaction) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
	for _, records := range block.RecordsSet {
		batch := records.RecordBatch
		if batch == nil || batch.PartialTrailingRecord && len(batch.Records) == 0 {
			continue
		}
		last := batch.LastOffset()
		for ; len(given) > 0 && given[0].FirstOffset <= last; given = given[1:] {
			s.aborted[given[0].ProducerID] = true
		}
		switch {
		case batch.Control:
			if len(batch.Records) > 0 && len(batch.Records[0].Key) >= 4 && binary.BigEndian.Uint16(batch.Records[0].Key[2:]) == 0 {
				delete(s.aborted, batch.ProducerID)
			}
		case batch.IsTransactional && s.aborted[batch.ProducerID]:
		default:
			for _, r := range batch.Records {
				if offset := batch.FirstOffset + r.OffsetDelta; offset >= s.next {
					s.waiting = append(s.waiting, found{r, offset})
				}
			}
		}
		s.next = max(s.next, last+1)
	}
}
