package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
)

// KafkaExporter is an exporter with the state of its topics.
type KafkaExporter struct {
	ID       string
	Settings kafka.Settings
	Topics   []kafka.TopicState
	// Expected are the topics that must exist.
	Expected []string
	// Failure is why the topics could not be read.
	Failure error
	// Chained is true if its messages are links of a hash chain, which compaction breaks.
	Chained bool
}

// KafkaTopics names the settings of an exporter's topics that lose records. payhub never changes a topic, so each fix is a Kafka command.
func KafkaTopics(c *config.Config, x KafkaExporter) []Finding {
	e := &examination{Facts: Facts{Config: c}}
	if x.Failure != nil {
		e.find("kafka", Warning, "Fix the cause, and check again.", "The topics of the exporter %s could not be checked: %v.", x.ID, x.Failure)
		return e.findings
	}
	for _, name := range x.Expected {
		if !slices.ContainsFunc(x.Topics, func(t kafka.TopicState) bool { return t.Name == name }) {
			e.find("kafka", Error, "See payhub exporter list. If the topic was deleted, see \"Fill a gap\" in docs/guides/integrate/audit.md.",
				"The Kafka topic %s does not exist: it was deleted with its records, or the exporter %s has not created it.", name, x.ID)
		}
	}
	for _, t := range x.Topics {
		if t.Denied {
			e.deniedTopic(x, t)
			continue
		}
		e.topicRetention(x, t)
		e.topicReplicas(x, t)
	}
	return e.findings
}

func (e *examination) deniedTopic(x KafkaExporter, t kafka.TopicState) {
	user := "USER"
	if sasl := x.Settings.SASL; sasl != nil {
		user = cmp.Or(sasl.User, user)
	}
	const command = "Run kafka-acls.sh --bootstrap-server %s --add --allow-principal User:%s --operation DescribeConfigs --topic %s"
	e.find("kafka", Warning, fmt.Sprintf(command, x.Settings.Brokers[0], user, t.Name),
		"The Kafka topic %s could not be checked, because the exporter %s lacks the ACL DESCRIBE_CONFIGS on it.", t.Name, x.ID)
}

func (e *examination) topicRetention(x KafkaExporter, t kafka.TopicState) {
	wanted, setting := wantedRetention(e.Config, x.Settings.Create)
	// The shell computes the milliseconds, because so long a number would be masked as a phone number.
	millis, period := fmt.Sprintf("$((%d*3600*1000))", (wanted+time.Hour-1)/time.Hour), wanted.String()
	if wanted == 0 {
		millis, period = "-1", "forever"
	}
	if t.RetentionMillis >= 0 && (wanted == 0 || t.RetentionMillis < wanted.Milliseconds()) {
		e.find("kafka", Warning, alterTopic(x, t, "retention.ms="+millis),
			"The Kafka topic %s deletes records after %s, but %s is %s.", t.Name, time.Duration(t.RetentionMillis)*time.Millisecond, setting, period)
	}
	if t.RetentionBytes >= 0 {
		e.find("kafka", Warning, alterTopic(x, t, "retention.bytes=-1"),
			"The Kafka topic %s deletes records of any age once a partition has %d bytes.", t.Name, t.RetentionBytes)
	}
	if t.Compacted && x.Chained {
		e.find("kafka", Warning, alterTopic(x, t, "cleanup.policy=delete"),
			"The Kafka topic %s is compacted, which removes records from the audit stream.", t.Name)
	}
}

// wantedRetention returns how long topics should keep their records, which is 0 for ever, and the setting that says so.
func wantedRetention(c *config.Config, create kafka.Create) (time.Duration, string) {
	switch {
	case create.Forever || create.Retention > 0:
		return create.Retention, "the exporter's retention"
	case c.Backup.ArchivesLog():
		return c.Backup.ArchiveRetention, "backup.archiveRetention"
	}
	return c.Operations.Retention, "operations.retention"
}

func (e *examination) topicReplicas(x KafkaExporter, t kafka.TopicState) {
	switch {
	case t.Replicas == 1:
		const command = "List three brokers for each partition in plan.json, and run " +
			"kafka-reassign-partitions.sh --bootstrap-server %s --reassignment-json-file plan.json --execute"
		e.find("kafka", Warning, fmt.Sprintf(command, x.Settings.Brokers[0]),
			"The Kafka topic %s has a single replica, so the loss of one broker's disk loses records.", t.Name)
	case t.Replicas >= 3 && t.MinInSyncReplicas == 1: // A broker that omits the setting has no such choice.
		e.find("kafka", Warning, alterTopic(x, t, "min.insync.replicas=2"),
			"The Kafka topic %s may acknowledge a record that only one replica has.", t.Name)
	}
}

func alterTopic(x KafkaExporter, t kafka.TopicState, setting string) string {
	const command = "Run kafka-configs.sh --bootstrap-server %s --alter --entity-type topics --entity-name %s --add-config %s"
	return fmt.Sprintf(command, x.Settings.Brokers[0], t.Name, setting)
}
