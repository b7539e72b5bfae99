package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/mask"
)

func TestEachLossySettingOfATopicHasItsCommand(t *testing.T) {
	const retention = 87600 * time.Hour
	c := &config.Config{Backup: config.Backup{Store: "/backups", Archive: "log", ArchiveRetention: retention}}
	for want, change := range map[string]func(*KafkaExporter, *kafka.TopicState){
		"":                             func(x *KafkaExporter, s *kafka.TopicState) { x.Chained, s.Compacted = false, true },
		"ms=$((87600*3600*1000))":      func(_ *KafkaExporter, s *kafka.TopicState) { s.RetentionMillis-- },
		"retention.ms=-1":              func(x *KafkaExporter, _ *kafka.TopicState) { x.Settings.Create.Forever = true },
		"retention.bytes=-1":           func(_ *KafkaExporter, s *kafka.TopicState) { s.RetentionBytes = 1 << 30 },
		"cleanup.policy=delete":        func(_ *KafkaExporter, s *kafka.TopicState) { s.Compacted = true },
		"min.insync.replicas=2":        func(_ *KafkaExporter, s *kafka.TopicState) { s.MinInSyncReplicas = 1 },
		"kafka-reassign-partitions.sh": func(_ *KafkaExporter, s *kafka.TopicState) { s.Replicas = 1 },
		"Fill a gap":                   func(x *KafkaExporter, _ *kafka.TopicState) { x.Topics = nil },
		"DescribeConfigs --topic t":    func(_ *KafkaExporter, s *kafka.TopicState) { *s = kafka.TopicState{Name: "t", Denied: true} },
	} {
		x := KafkaExporter{ID: "audit", Chained: true, Settings: kafka.Settings{Brokers: []string{"broker.invalid:9092"}}}
		x.Topics = []kafka.TopicState{{Name: "t", Replicas: 3, MinInSyncReplicas: 2, RetentionBytes: -1}}
		x.Expected, x.Topics[0].RetentionMillis = []string{"t"}, retention.Milliseconds()
		change(&x, &x.Topics[0])
		got := KafkaTopics(c, x)
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(mask.Text(got[0].Fix), want)) {
			t.Errorf("want %q, got %+v", want, got)
		}
	}
}
