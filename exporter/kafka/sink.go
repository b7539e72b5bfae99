package kafka

import (
	"context"
	"log/slog"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

// sink is an audit.Sink for one partition of payhub.
type sink struct {
	settings Settings
	form     *form
	fronts   map[string][]byte // by topic, what stands in front of a value
	stream   audit.Stream
	log      *slog.Logger
	onLoss   func(what string) // may be nil

	client      sarama.Client
	hangUp      context.CancelFunc // ends every connection, whatever waits on it
	topics      map[string]*topic
	producer    *producer
	transaction *transaction // nil: at least once
	resumes     bool         // the sink is being opened for a stream that has records already

	queued   int64     // sequence of the last item that was given to the producer
	messages []message // of the last delivery; the next one uses their memory once all are acknowledged
}

var _ audit.Packer = (*sink)(nil)

// Open connects, makes what topics are missing and, with transactions, finds out what the topics hold.
func (s *sink) Open(ctx context.Context, stream audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	s.stream, s.log, s.queued = stream, stream.Log, 0
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	s.resumes = acknowledged.Sequence > 0
	head, err := s.open(ctx, acknowledged)
	s.resumes = false
	if err != nil && s.client != nil {
		_ = s.Close() // what counts is why it did not open
	}
	return head, err
}

func (s *sink) open(ctx context.Context, acknowledged audit.Head) (_ audit.Head, err error) {
	if s.fronts, err = s.form.fronts(ctx, s.settings.recordTopics()); err != nil {
		return acknowledged, err
	}
	if err := s.connect(ctx); err != nil {
		return acknowledged, err
	}
	defer context.AfterFunc(ctx, s.hangUp)()
	if _, err := s.topic(s.settings.Topic); err != nil {
		return acknowledged, err
	}
	if s.settings.Payments { // consumers subscribe before the first payment
		if _, err := s.topic(s.settings.PaymentsTopic); err != nil {
			return acknowledged, err
		}
	}
	if err := s.checkACLs(s.settings.allTopics()...); err != nil {
		return acknowledged, err
	}
	if s.settings.Delivery != exactlyOnce {
		return acknowledged, nil
	}
	s.transaction = newTransaction(s)
	head, err := s.transaction.open()
	if head.Sequence < acknowledged.Sequence { // nothing is known there yet, or not any more
		head = acknowledged
	}
	return head, err
}

// connect opens a client, whose connections outlive ctx and end with hangUp.
func (s *sink) connect(ctx context.Context) error {
	life, hangUp := context.WithCancel(context.Background())
	defer context.AfterFunc(ctx, hangUp)()
	client, err := s.settings.dial(life)
	if err != nil {
		hangUp()
		return err
	}
	s.client, s.hangUp, s.topics = client, hangUp, map[string]*topic{}
	s.producer = &producer{client: client, settings: &s.settings, log: s.log, id: -1}
	return nil
}

// Pack gives a record the form that the settings name.
func (s *sink) Pack(dst []byte, valueType record.ValueType, json []byte) []byte {
	if s.form.append == nil {
		return dst
	}
	return s.form.append(append(dst, s.fronts[s.settings.topicOf(valueType)]...), valueType, json)
}

// Deliver returns when all replicas have the items. After an error it goes on with what they have not.
func (s *sink) Deliver(ctx context.Context, items []audit.Item) (err error) {
	defer context.AfterFunc(ctx, s.hangUp)()
	defer func() { s.checkTopics(err) }()
	if s.transaction != nil {
		return s.transaction.deliver(ctx, items)
	}
	if err := s.queue(items); err != nil {
		return err
	}
	return s.producer.send(ctx)
}

// queue gives the producer those items that it has not yet.
func (s *sink) queue(items []audit.Item) error {
	for len(items) > 0 && items[0].Link.Sequence <= s.queued {
		items = items[1:]
	}
	if s.producer.busy() || cap(s.messages) < len(items) {
		s.messages = make([]message, len(items))
	}
	s.messages = s.messages[:len(items)]
	for i := range items {
		item, m := &items[i], &s.messages[i]
		name := s.settings.topicOf(item.ValueType)
		t, err := s.topic(name)
		if err != nil {
			return err
		}
		m.write(item, s.settings.Key)
		l := s.producer.lane(name, t.partition(m))
		l.waiting = append(l.waiting, m)
		s.queued = item.Link.Sequence
	}
	return nil
}

// Close ends the connections.
func (s *sink) Close() error {
	if s.client == nil {
		return nil
	}
	s.hangUp()
	err := s.client.Close()
	s.client, s.transaction = nil, nil
	return err
}
