package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

// Settings are those of an exporter of the kind kafka; what is not set has the default named.
type Settings struct {
	// Brokers are some of the cluster's, host:port.
	Brokers []string `koanf:"brokers"`
	// Profile is whose consumers are served: payhub, phee (Payment Hub EE's importer) or community (those of the
	// community's exporter for Zeebe). It gives the defaults of topic, topics, key and partitioner.
	Profile string `koanf:"profile"`
	// Topic gets every record that Topics does not name: payhub-records.
	Topic string `koanf:"topic"`
	// Topics are topics of their own, by value type: {JOB: jobs}.
	Topics map[string]string `koanf:"topics"`
	// Payments says that the stream has payment events. They go to PaymentsTopic (payhub-payments), keyed by the payment's id.
	Payments      bool   `koanf:"payments"`
	PaymentsTopic string `koanf:"paymentsTopic"`
	// Key is what records are keyed by: process-instance, so that those of one payment stay in order;
	// partition-position, so that each has its own; community, the same as the community's exporter writes it.
	Key string `koanf:"key"`
	// Partitioner chooses the topic's partition: by key, as Java clients do, or by payhub's partition.
	Partitioner string `koanf:"partitioner"`
	// Delivery is at-least-once or exactly-once: with transactions, for consumers that read committed records.
	Delivery string `koanf:"delivery"`
	// TransactionalID begins the ids of transactions and of the group that keeps how far they came: payhub.
	TransactionalID string `koanf:"transactionalId"`
	// Format is what the values of messages are: json, protobuf or avro; see docs/guides/integrate/audit.md.
	Format string `koanf:"format"`
	// Registry holds the schema of protobuf and avro; avro needs one.
	Registry *Registry `koanf:"registry"`
	// Compression is none, gzip, snappy, lz4 or zstd: gzip, which common consumers read without a further package.
	Compression string `koanf:"compression"`
	// Timeout is how long a broker may take to answer: 15 s.
	Timeout time.Duration `koanf:"timeout"`
	// Create says how topics are made that are missing.
	Create Create `koanf:"create"`
	// TLS encrypts the connections; {} trusts the authorities of the system.
	TLS *TLS `koanf:"tls"`
	// SASL logs in.
	SASL *SASL `koanf:"sasl"`
}

// Create says how topics are made that are missing.
type Create struct {
	// Never leaves it to somebody else.
	Never bool `koanf:"never"`
	// Partitions is their number: 12.
	Partitions int32 `koanf:"partitions"`
	// Replication is the number of copies: the brokers' default.
	Replication int16 `koanf:"replication"`
	// Retention is how long records are kept: without a time limit, because the brokers' default would delete them after days.
	Retention time.Duration `koanf:"retention"`
	// Forever states that there is no Retention.
	Forever bool `koanf:"forever"`
	// MinInSyncReplicas is how many replicas must have a record before it is acknowledged: the brokers' default.
	MinInSyncReplicas int16 `koanf:"minInSyncReplicas"`
}

func (c Create) validate() error {
	switch {
	case c.Forever && c.Retention != 0:
		return errors.New("create.forever and create.retention contradict each other: set one of them")
	case c.MinInSyncReplicas < 0:
		return errors.New("create.minInSyncReplicas cannot be negative")
	case c.Replication > 0 && c.MinInSyncReplicas > c.Replication:
		return errors.New("create.minInSyncReplicas exceeds create.replication, so no write would succeed")
	}
	return nil
}

// configs returns the settings of a new topic that differ from the brokers' defaults.
func (c Create) configs() map[string]*string {
	configs := map[string]*string{retentionMs: new("-1")}
	if c.Retention > 0 {
		configs[retentionMs] = new(fmt.Sprint(c.Retention.Milliseconds()))
	}
	if c.MinInSyncReplicas > 0 {
		configs[minInSyncReplicas] = new(fmt.Sprint(c.MinInSyncReplicas))
	}
	return configs
}

// The words of the settings.
const (
	byInstance   = "process-instance"
	byPosition   = "partition-position"
	byCommunity  = "community" // the community exporter's: an object of both
	byKey        = "key"
	byPartition  = "partition"
	atLeastOnce  = "at-least-once"
	exactlyOnce  = "exactly-once"
	defaultTopic = "payhub-records"
)

// profiles are the defaults for the consumers of other exporters.
var profiles = map[string]Settings{
	"payhub":    {Topic: defaultTopic, Key: byInstance, Partitioner: byKey},
	"phee":      {Topic: "zeebe-export", Key: byInstance, Partitioner: byKey},
	"community": {Topic: "zeebe", Topics: communityTopics(), Key: byCommunity, Partitioner: byPartition},
}

// communityTopics are the topics that the community's exporter has for value types; the others go to its default one.
func communityTopics() map[string]string {
	topics := map[string]string{record.MessageStartEventSubscriptionValue.String(): "zeebe-message-subscription-start-event"}
	for _, t := range []record.ValueType{
		record.DeploymentValue, record.ErrorValue, record.IncidentValue, record.JobBatchValue, record.JobValue, record.MessageValue,
		record.MessageSubscriptionValue, record.ProcessValue, record.ProcessEventValue, record.ProcessInstanceValue,
		record.ProcessInstanceResultValue, record.ProcessMessageSubscriptionValue, record.TimerValue, record.VariableValue,
	} {
		topics[t.String()] = "zeebe-" + strings.ReplaceAll(strings.ToLower(t.String()), "_", "-")
	}
	return topics
}

var codecs = map[string]sarama.CompressionCodec{
	"none": sarama.CompressionNone, "gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy,
	"lz4": sarama.CompressionLZ4, "zstd": sarama.CompressionZSTD,
}

// Sinks checks the settings and gives what makes a sink for each partition.
func Sinks(s Settings) (func() audit.Sink, error) {
	if err := s.complete(); err != nil {
		return nil, err
	}
	if _, err := s.client(); err != nil {
		return nil, err
	}
	form, err := s.form()
	return func() audit.Sink { return &sink{settings: s, form: form} }, err
}

// complete fills in the defaults and says what is wrong.
func (s *Settings) complete() error {
	if len(s.Brokers) == 0 {
		return errors.New("brokers is empty: name some of the cluster's brokers, host:port")
	}
	profile, err := choose("profile", cmp.Or(s.Profile, "payhub"), profiles)
	if err != nil {
		return err
	}
	topics := maps.Clone(profile.Topics)
	if s.Topic != "" { // one topic asked for is one topic
		topics = map[string]string{}
	}
	for name, topic := range s.Topics {
		valueType := strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		if !slices.ContainsFunc(record.ValueTypes(), func(t record.ValueType) bool { return t.String() == valueType }) {
			return fmt.Errorf("topics has %q, which is not a value type", name)
		}
		if topics == nil {
			topics = map[string]string{}
		}
		topics[valueType] = topic
	}
	s.Topics = topics
	s.Topic = cmp.Or(s.Topic, profile.Topic)
	s.PaymentsTopic = cmp.Or(s.PaymentsTopic, "payhub-payments")
	if s.Payments && slices.Contains(s.recordTopics(), s.PaymentsTopic) {
		return fmt.Errorf("paymentsTopic is %q, which gets records too: name a topic of its own", s.PaymentsTopic)
	}
	s.Key = cmp.Or(s.Key, profile.Key)
	s.Partitioner = cmp.Or(s.Partitioner, profile.Partitioner)
	s.Format = cmp.Or(s.Format, formatJSON)
	s.Delivery = cmp.Or(s.Delivery, atLeastOnce)
	s.TransactionalID = cmp.Or(s.TransactionalID, "payhub")
	s.Compression = cmp.Or(s.Compression, "gzip")
	s.Timeout = cmp.Or(s.Timeout, 15*time.Second)
	s.Create.Partitions = cmp.Or(s.Create.Partitions, 12)
	s.Create.Replication = cmp.Or(s.Create.Replication, -1)
	if s.Timeout < 0 || s.Create.Partitions < 0 || s.Create.Retention < 0 {
		return errors.New("timeout, create.partitions and create.retention cannot be negative")
	}
	if s.Format != formatJSON && cmp.Or(s.Profile, "payhub") != "payhub" {
		return fmt.Errorf("format is %q, but the consumers that profile %s is for read json", s.Format, s.Profile)
	}
	return errors.Join(
		s.Create.validate(),
		oneOf("format", s.Format, formatJSON, formatProtobuf, formatAvro),
		oneOf("key", s.Key, byInstance, byPosition, byCommunity), oneOf("partitioner", s.Partitioner, byKey, byPartition),
		oneOf("delivery", s.Delivery, atLeastOnce, exactlyOnce), second(choose("compression", s.Compression, codecs)),
	)
}

// topicOf gives the topic of a value type.
func (s *Settings) topicOf(valueType record.ValueType) string {
	if valueType == audit.PaymentEvent {
		return s.PaymentsTopic
	}
	if name, own := s.Topics[valueType.String()]; own {
		return name
	}
	return s.Topic
}

// allTopics lists every topic once.
func (s *Settings) allTopics() []string {
	if s.Payments {
		return append(s.recordTopics(), s.PaymentsTopic)
	}
	return s.recordTopics()
}

func (s *Settings) recordTopics() []string {
	topics := append(slices.Collect(maps.Values(s.Topics)), s.Topic)
	slices.Sort(topics)
	return slices.Compact(topics)
}

// choose finds what a setting names, or says what there is.
func choose[V any](setting, name string, from map[string]V) (V, error) {
	found, ok := from[name]
	if !ok {
		return found, fmt.Errorf("%s is %q: there are %s", setting, name, strings.Join(slices.Sorted(maps.Keys(from)), ", "))
	}
	return found, nil
}

func second[V any](_ V, err error) error { return err }

// oneOf refuses a word that is not among those of a setting.
func oneOf(setting, name string, words ...string) error {
	if !slices.Contains(words, name) {
		return fmt.Errorf("%s is %q: there are %s", setting, name, strings.Join(words, ", "))
	}
	return nil
}
