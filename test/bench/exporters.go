package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/test/kafka"
)

// startWarmKafka starts a broker and sends it records until its JVM has compiled their path.
func (b *bench) startWarmKafka(ctx context.Context) (*kafka.Broker, error) {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return nil, err
	}
	broker, err := kafka.Start(ctx)
	if err != nil {
		return nil, err
	}
	w := b.openLoop(m, pacedRate)
	if _, err := b.onCluster(ctx, "warm-up", 1, 1, w, "--exporters", kafkaExporter(broker.Address, "warm-up", "")); err != nil {
		return nil, errors.Join(err, broker.Stop())
	}
	return broker, nil
}

// exportTo returns a function that gives each server a topic of its own.
func exportTo(broker *kafka.Broker) func(settings string) []string {
	topics := 0
	return func(settings string) []string {
		topics++
		return []string{"--exporters", kafkaExporter(broker.Address, fmt.Sprint("run-", topics), settings)}
	}
}

// measureExporters compares payments with and without an exporter to a real Kafka on the same cores.
func measureExporters(ctx context.Context, b *bench) error {
	broker, err := b.startWarmKafka(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	export := exportTo(broker)
	r, err := b.inTurns(
		func() (result, error) { return b.payOnDev(ctx, "payments-unexported", to(bank.PayeePhone)) },
		func() (result, error) {
			return b.payOnDev(ctx, "payments-exported", to(bank.PayeePhone), export("payments: true")...)
		},
		func() (result, error) {
			return b.payOnDev(ctx, "payment-events", to(bank.PayeePhone), export("payments: true, filter: {records: [none]}")...)
		},
	)
	if err != nil {
		return err
	}
	b.table.add(keptFigures("local payment, all records to Kafka", r[1], r[0], "no exporter", 0.8)...)
	b.table.add(keptFigures("local payment, only payment events to Kafka", r[2], r[0], "no exporter", 0.95)...)
	return nil
}

// measureEventTopics compares what `payhub init --kafka` sets up with the same without the events and actions topics.
func measureEventTopics(ctx context.Context, b *bench) error {
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	const removeTopics = `/^  - id: events$/,/^      retention:/d`
	var sides []*installation
	for _, edit := range []string{removeTopics, ""} {
		s, err := install(ctx, b, setup{flags: "--kafka " + broker.Address, edit: edit})
		if err != nil {
			return err
		}
		defer s.end()
		sides = append(sides, s)
	}
	r, err := b.compareRounds(ctx, throughV1, defaultWindow, sides...)
	if err == nil {
		b.table.add(figure{
			name: "production with the events and actions topics: CPU of all nodes", unit: "ms", value: r[1].cpu, baseline: r[0].cpu,
			against: "without them", target: ratioAtMost(1.05),
		})
	}
	return err
}

// measureExportedTasks does what measureExporters does with one-task instances.
func measureExportedTasks(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	broker, err := b.startWarmKafka(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	export := exportTo(broker)
	r, err := b.inTurns(
		func() (result, error) { return b.onCluster(ctx, "unexported", 1, 1, b.closedLoop(m)) },
		func() (result, error) { return b.onCluster(ctx, "exported", 1, 1, b.closedLoop(m), export("")...) },
	)
	if err == nil {
		b.table.add(keptFigures("one task, all records to Kafka", r[1], r[0], "no exporter", 0.75)...)
	}
	return err
}

// keptFigures show what share of the rate remains under a burden.
func keptFigures(name string, with, without result, against string, share float64) []figure {
	return []figure{
		{name: name + ": rate", unit: "/s", value: with.perSecond, baseline: without.perSecond, against: against, target: ratioAtLeast(share)},
		{name: name + ": CPU", unit: "ms", value: with.cpu, baseline: without.cpu, against: against},
	}
}

func kafkaExporter(address, topic, settings string) string {
	return fmt.Sprintf(`[{kind: kafka, brokers: ["%s"], topic: %s, %s}]`, address, topic, settings)
}

// measureBacklog lets records gather while Kafka is down, and measures how fast they are written when it is back.
func measureBacklog(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	broker.Kill()
	s, err := b.startPayhub(ctx, "server", "--exporters", kafkaExporter(broker.Address, "backlog", ""))
	if err != nil {
		return err
	}
	defer s.end()
	w := work{address: s.addresses["grpc"], servers: []*process{s.process}, model: m, inFlight: 64, warm: time.Second, window: b.window(20 * time.Second)}
	if _, err := b.load.run(ctx, w); err != nil {
		return err
	}
	if err := broker.Restart(ctx); err != nil {
		return err
	}
	client, err := sarama.NewClient([]string{broker.Address}, nil)
	if err != nil {
		return err
	}
	defer client.Close()
	// The exporter looks for Kafka every 30 seconds by now. What counts begins with the first records.
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	var first, last point
	for equal := 0; equal < 10; {
		if err := pause(ctx, 100*time.Millisecond); err != nil {
			return err
		}
		now := point{at: time.Now(), records: recordsOf(client, "backlog"), cpu: s.cpu(), kafka: broker.CPU()}
		switch {
		case now.records == 0:
			continue
		case first.records == 0:
			first, last = now, now
		case now.records > last.records:
			last, equal = now, 0
		default:
			equal++
		}
	}
	count, took := float64(last.records-first.records), last.at.Sub(first.at).Seconds()
	b.say("%d records in the topic, %.0f of them in %.1f s", last.records, count, took)
	b.table.add(
		figure{name: "records/s to Kafka from a backlog", unit: "/s", value: count / took, target: atLeast(50_000)},
		figure{name: "payhub CPU per record", unit: "µs", value: (last.cpu - first.cpu).Seconds() * 1e6 / count},
		figure{name: "Kafka CPU per record", unit: "µs", value: (last.kafka - first.kafka).Seconds() * 1e6 / count},
	)
	return nil
}

// point is how far a backlog was written at a time.
type point struct {
	at         time.Time
	records    int64
	cpu, kafka time.Duration
}

// recordsOf counts the records of a topic; 0 while it is not there.
func recordsOf(client sarama.Client, topic string) (sum int64) {
	partitions, err := client.Partitions(topic)
	if err != nil {
		return 0
	}
	for _, n := range partitions {
		if end, err := client.GetOffset(topic, n, sarama.OffsetNewest); err == nil {
			sum += end
		}
	}
	return sum
}
