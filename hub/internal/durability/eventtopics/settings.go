package eventtopics

import (
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/exporter/kafka"
)

// Kind is the kind of the exporter in the configuration.
const Kind = "kafka-events"

// Settings are those of an exporter of that kind. A topic without a name is off. The others are as in [kafka.Settings].
type Settings struct {
	EventsTopic  string        `koanf:"eventsTopic"`
	ActionsTopic string        `koanf:"actionsTopic"`
	Brokers      []string      `koanf:"brokers"`
	Compression  string        `koanf:"compression"`
	Timeout      time.Duration `koanf:"timeout"`
	Create       kafka.Create  `koanf:"create"`
	TLS          *kafka.TLS    `koanf:"tls"`
	SASL         *kafka.SASL   `koanf:"sasl"`
}

// Validate connects to nothing.
func (s Settings) Validate() error {
	if s.EventsTopic == s.ActionsTopic {
		return errors.New("set eventsTopic, actionsTopic or both, each to a topic of its own")
	}
	_, err := kafka.Sinks(s.Kafka())
	return err
}

// Kafka returns the settings of the connection and of new topics.
func (s Settings) Kafka() kafka.Settings {
	return kafka.Settings{Brokers: s.Brokers, Compression: s.Compression, Timeout: s.Timeout, Create: s.Create, TLS: s.TLS, SASL: s.SASL}
}

// Topics lists the topics that are on.
func (s Settings) Topics() []string {
	return slices.DeleteFunc([]string{s.EventsTopic, s.ActionsTopic}, func(name string) bool { return name == "" })
}
