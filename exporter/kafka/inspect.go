package kafka

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/IBM/sarama"
)

// Kafka's names of a topic's settings.
const (
	retentionMs       = "retention.ms"
	retentionBytes    = "retention.bytes"
	cleanupPolicy     = "cleanup.policy"
	minInSyncReplicas = "min.insync.replicas"
)

// TopicState has the settings of an existing topic that decide whether it keeps its records.
type TopicState struct {
	Name string
	// Denied is true if an ACL prevents reading the settings. The other fields are then zero.
	Denied bool
	// Replicas is the lowest number of any partition.
	Replicas int64
	// MinInSyncReplicas is 0 if the broker does not report it.
	MinInSyncReplicas int64
	// RetentionMillis and RetentionBytes are negative if there is no limit.
	RetentionMillis, RetentionBytes int64
	Compacted                       bool
}

// Inspect reads the state of some topics, or else of all topics of these settings. It omits those that do not exist.
func (s Settings) Inspect(ctx context.Context, topics ...string) (states []TopicState, err error) {
	if err := s.complete(); err != nil {
		return nil, err
	}
	client, err := s.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	if len(topics) == 0 {
		topics = s.allTopics()
	}
	for _, name := range topics {
		state, err := inspect(client, name)
		switch {
		case errors.Is(err, sarama.ErrUnknownTopicOrPartition):
		case errors.Is(err, sarama.ErrTopicAuthorizationFailed):
			states = append(states, TopicState{Name: name, Denied: true})
		case err != nil:
			return nil, fmt.Errorf("topic %s: %w", name, err)
		default:
			states = append(states, state)
		}
	}
	return states, nil
}

// StandingTopics lists the topics that an exporter creates when it opens. It creates the others with their first record.
func (s Settings) StandingTopics() ([]string, error) {
	if err := s.complete(); err != nil {
		return nil, err
	}
	s.Topics = nil
	return s.allTopics(), nil
}

func inspect(client sarama.Client, name string) (TopicState, error) {
	state := TopicState{Name: name}
	partitions, err := client.Partitions(name)
	if err != nil {
		return state, err
	}
	for i, partition := range partitions {
		replicas, err := client.Replicas(name, partition)
		if err != nil && !errors.Is(err, sarama.ErrReplicaNotAvailable) { // a replica that is down still counts
			return state, err
		}
		if count := int64(len(replicas)); i == 0 || count < state.Replicas {
			state.Replicas = count
		}
	}
	configs, err := topicConfigs(client, name)
	if err != nil {
		return state, err
	}
	state.Compacted = strings.Contains(configs[cleanupPolicy], "compact")
	numbers := map[string]*int64{
		retentionMs: &state.RetentionMillis, retentionBytes: &state.RetentionBytes, minInSyncReplicas: &state.MinInSyncReplicas,
	}
	for setting, number := range numbers {
		if setting == minInSyncReplicas && configs[setting] == "" {
			continue
		}
		if *number, err = strconv.ParseInt(configs[setting], 10, 64); err != nil {
			return state, fmt.Errorf("the broker reports %q for %s", configs[setting], setting)
		}
	}
	return state, nil
}

// topicConfigs returns a topic's settings, including those that it inherits from the brokers.
func topicConfigs(client sarama.Client, name string) (map[string]string, error) {
	admin, err := sarama.NewClusterAdminFromClient(client)
	if err != nil {
		return nil, err
	}
	results, err := admin.DescribeConfigs([]*sarama.ConfigResource{{Type: sarama.TopicResource, Name: name}}, sarama.DescribeConfigsOptions{})
	if err != nil {
		return nil, err
	}
	configs := map[string]string{}
	for _, result := range results {
		if result.ErrorCode != sarama.ErrNoError {
			return nil, result.ErrorCode
		}
		for _, entry := range result.Configs {
			configs[entry.Name] = entry.Value
		}
	}
	return configs, nil
}
