package kafka

import (
	"errors"
	"fmt"
	"slices"

	"github.com/IBM/sarama"
)

// checkTopics runs after each attempt at a delivery. It finds the topics that were deleted or created again, and prepares the sink to
// write to them as they are now.
func (s *sink) checkTopics(failure error) {
	for name, known := range s.topics {
		isTruncated := func(l *lane) bool { return l.topic == name && l.truncated }
		cause := ""
		switch {
		case slices.ContainsFunc(s.producer.lanes, isTruncated):
			cause = "its offsets went back, so it was created again or truncated"
		case errors.Is(failure, sarama.ErrUnknownTopicOrPartition):
			cause = s.missingPartitions(name, known)
		}
		if cause != "" {
			s.reportLoss(name, cause)
			s.forget(name)
		}
	}
}

// missingPartitions says why a topic no longer has all its partitions. It returns "" if it has them, or if the brokers do not respond.
func (s *sink) missingPartitions(name string, known *topic) string {
	err := s.client.RefreshMetadata(name)
	if errors.Is(err, sarama.ErrUnknownTopicOrPartition) {
		return "it was deleted"
	}
	partitions, err := s.client.Partitions(name)
	if err == nil && len(partitions) < int(known.partitions) {
		return fmt.Sprintf("it was created again with %d partitions instead of %d", len(partitions), known.partitions)
	}
	return ""
}

// OnLoss sets a function that is called when a topic has lost its records. Call it before Open.
func (s *sink) OnLoss(report func(what string)) { s.onLoss = report }

func (s *sink) reportLoss(topic, cause string) {
	if s.onLoss != nil {
		s.onLoss(fmt.Sprintf("the Kafka topic %s has a gap, because %s", topic, cause))
	}
	s.log.Error("the Kafka topic has a gap: earlier messages are lost, and the exporter continues with new ones "+
		"(fix: see \"Fill a gap\" in docs/guides/integrate/audit.md)", "topic", topic, "cause", cause)
}

// forget drops what is known of a topic. A failed delivery then starts again from its first record, under a new producer id.
func (s *sink) forget(name string) {
	delete(s.topics, name)
	p := s.producer
	p.lanes = slices.DeleteFunc(p.lanes, func(l *lane) bool { return l.topic == name })
	for _, l := range p.lanes {
		l.waiting, l.batch = nil, nil
	}
	p.id, s.queued = -1, 0
}
