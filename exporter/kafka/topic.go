package kafka

import (
	"errors"
	"fmt"

	"github.com/IBM/sarama"
)

// topic is a topic that is there. Its partitions are counted once, so that no key moves while payhub writes.
type topic struct {
	partitions int32
	byKey      sarama.Partitioner // nil: by payhub's partition
	asked      sarama.ProducerMessage
	key        sarama.ByteEncoder
}

// partition chooses the Kafka partition of a record.
func (t *topic) partition(m *message) int32 {
	if t.byKey == nil {
		return m.item.Stream.Partition % t.partitions
	}
	t.key = m.record.Key
	chosen, _ := t.byKey.Partition(&t.asked, t.partitions) // only a key that cannot be encoded fails
	return chosen
}

// topic finds a topic, or makes it.
func (s *sink) topic(name string) (*topic, error) {
	if t := s.topics[name]; t != nil {
		return t, nil
	}
	partitions, err := s.client.Partitions(name)
	switch {
	case errors.Is(err, sarama.ErrUnknownTopicOrPartition) && !s.settings.Create.Never:
		if err = s.create(name); err == nil {
			partitions, err = s.client.Partitions(name)
		}
	case err == nil:
		s.compare(name, len(partitions))
	}
	if err != nil {
		return nil, fmt.Errorf("topic %s: %w", name, err)
	}
	t := &topic{partitions: int32(len(partitions))}
	t.asked.Key = &t.key
	if s.settings.Partitioner == byKey || s.settings.Payments && name == s.settings.PaymentsTopic {
		t.byKey = sarama.NewMurmur2Partitioner(name)
	}
	s.topics[name] = t
	return t, nil
}

// create makes a topic; that another partition of payhub was faster is no error.
func (s *sink) create(name string) error {
	admin, err := sarama.NewClusterAdminFromClient(s.client)
	if err != nil {
		return err
	}
	detail := &sarama.TopicDetail{NumPartitions: s.settings.Create.Partitions, ReplicationFactor: s.settings.Create.Replication}
	detail.ConfigEntries = s.settings.Create.configs()
	err = admin.CreateTopic(name, detail, false)
	if errors.Is(err, sarama.ErrTopicAlreadyExists) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("it cannot be created (fix: create it yourself and set create.never): %w", err)
	}
	s.log.Info("created a Kafka topic", "topic", name, "partitions", detail.NumPartitions, "replication", detail.ReplicationFactor)
	if name == s.settings.Topic && s.resumes {
		s.reportLoss(name, "it did not exist when the exporter resumed")
	}
	return nil
}

// compare says where a topic that was there is not as the settings would have made it. It is left as it is.
func (s *sink) compare(name string, partitions int) {
	want := s.settings.Create
	if want.Never {
		return
	}
	if int32(partitions) != want.Partitions {
		s.log.Warn("the Kafka topic has another number of partitions than create.partitions; it is used as it is", "topic", name, "partitions", partitions, "setting", want.Partitions)
	}
	if replicas, err := s.client.Replicas(name, 0); err == nil && want.Replication > 0 && len(replicas) != int(want.Replication) {
		s.log.Warn("the Kafka topic has another number of replicas than create.replication; it is used as it is", "topic", name, "replicas", len(replicas), "setting", want.Replication)
	}
	retention := want.configs()[retentionMs]
	if retention == nil {
		return
	}
	found, err := topicConfigs(s.client, name)
	if err != nil { // it may be forbidden to ask; writing is not
		s.log.Info("the retention of the Kafka topic cannot be read", "topic", name, "error", err)
		return
	}
	if found[retentionMs] != *retention {
		s.log.Warn("the Kafka topic has another retention than create.retention; it is used as it is",
			"topic", name, retentionMs, found[retentionMs], "setting", *retention)
	}
}
