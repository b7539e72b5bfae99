package main

import (
	"context"
	"fmt"
	"time"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/internal/chaos/bank"
	"github.com/payhub/payhub/test/kafka"
)

// measureExporters compares throughput with and without an exporter to a real Kafka on the same cores.
func measureExporters(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	topics := 0
	export := func(settings string) []string {
		topics++
		return []string{"--exporters", kafkaExporter(broker.Address, fmt.Sprint("run-", topics), settings)}
	}
	exportInstances := func() (result, error) { return b.onCluster(ctx, "exported", 1, 1, b.closedLoop(m), export("")...) }
	if _, err := exportInstances(); err != nil { // warms the broker's JVM
		return err
	}
	instances, err := b.inTurns(func() (result, error) { return b.onCluster(ctx, "unexported", 1, 1, b.closedLoop(m)) }, exportInstances)
	if err != nil {
		return err
	}
	payments, err := b.inTurns(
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
	for _, c := range []struct {
		name          string
		with, without result
		kept          float64
	}{
		{"one task, all records to Kafka", instances[1], instances[0], 0.75},
		{"local payment, all records to Kafka", payments[1], payments[0], 0.75},
		{"local payment, only payment events to Kafka", payments[2], payments[0], 0.95},
	} {
		b.table.add(
			figure{name: c.name + ": rate", unit: "/s", value: c.with.perSecond, baseline: c.without.perSecond, against: "no exporter", target: ratioAtLeast(c.kept)},
			figure{name: c.name + ": CPU", unit: "ms", value: c.with.cpu, baseline: c.without.cpu, against: "no exporter"},
		)
	}
	return nil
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
