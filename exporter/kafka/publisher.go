package kafka

import (
	"context"
	"log/slog"

	"github.com/IBM/sarama"
)

// Message is a message outside the audit stream's chain.
type Message struct {
	Topic      string
	Key, Value []byte
}

// Publisher writes messages at least once, and those of one key in order. One goroutine uses it.
type Publisher struct{ sink sink }

// OpenPublisher connects, and creates those of the topics that are missing. It uses the settings of the connection, Compression and Create.
func (s Settings) OpenPublisher(ctx context.Context, log *slog.Logger, topics ...string) (*Publisher, error) {
	s.Partitioner, s.Delivery = byKey, atLeastOnce
	if err := s.complete(); err != nil {
		return nil, err
	}
	p := &Publisher{sink{settings: s, log: log}}
	if err := p.sink.connect(ctx); err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, p.sink.hangUp)()
	if err := p.prepare(topics); err != nil {
		_ = p.Close() // what counts is why it did not open
		return nil, err
	}
	return p, nil
}

func (p *Publisher) prepare(topics []string) error {
	for _, name := range topics {
		if _, err := p.sink.topic(name); err != nil {
			return err
		}
	}
	return p.sink.checkACLs(topics...)
}

// Publish returns when all in-sync replicas have the messages. After an error, the next call must have the same messages.
func (p *Publisher) Publish(ctx context.Context, messages []Message) (err error) {
	s := &p.sink
	defer context.AfterFunc(ctx, s.hangUp)()
	defer func() { s.checkTopics(err) }()
	for _, one := range messages[s.queued:] {
		t, err := s.topic(one.Topic)
		if err != nil {
			return err
		}
		m := &message{record: sarama.Record{Key: one.Key, Value: one.Value}}
		l := s.producer.lane(one.Topic, t.partition(m))
		l.waiting = append(l.waiting, m)
		s.queued++
	}
	if err := s.producer.send(ctx); err != nil {
		return err
	}
	s.queued = 0
	return nil
}

// Close ends the connections.
func (p *Publisher) Close() error { return p.sink.Close() }
