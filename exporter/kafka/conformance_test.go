//go:build integration || slow

package kafka_test

import (
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit/exportertest"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestConformance(t *testing.T) {
	cluster := newFake(t)
	var refused, silent atomic.Bool
	cluster.ControlKey(int16(kmsg.Produce), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		switch {
		case refused.Load():
			return refuse(request.(*kmsg.ProduceRequest), codes["not enough replicas"]), nil, true
		case silent.Load():
			return nil, net.ErrClosed, true
		}
		return nil, nil, false
	})
	faults := []exportertest.Fault{
		{Name: "replicas are missing", Begin: func() { refused.Store(true) }, End: func() { refused.Store(false) }},
		{Name: "connections are closed", Begin: func() { silent.Store(true) }, End: func() { silent.Store(false) }},
		{Name: "responses are lost", Begin: func() { cluster.lose.Store(1 << 30) }, End: func() { cluster.lose.Store(0) }},
	}
	for _, delivery := range []string{"at-least-once", "exactly-once"} {
		t.Run(delivery, func(t *testing.T) {
			exportertest.RunListed(t, "Kafka, "+delivery, subjects(cluster.address, delivery, faults))
		})
	}
}

var subject atomic.Int64

// subjects have a topic each, with one partition: the kit looks at the order of all items.
func subjects(address, delivery string, faults []exportertest.Fault) exportertest.Factory {
	return func() (exportertest.Subject, error) {
		topic := fmt.Sprint("kit-", subject.Add(1))
		sinks, err := kafka.Sinks(kafka.Settings{Brokers: []string{address}, Topic: topic, Delivery: delivery, Create: kafka.Create{Partitions: 1}})
		read := func() ([]audit.Item, error) { return itemsOf(address, topic) }
		return exportertest.Subject{Sink: sinks, Read: read, Exact: delivery == "exactly-once", Faults: faults}, err
	}
}

// itemsOf reads a topic as a consumer does that checks the chain.
func itemsOf(address, topic string) (items []audit.Item, err error) {
	partitions, err := consume(address, topic)
	if err != nil {
		return nil, err
	}
	for _, r := range partitions[0] {
		item := audit.Item{JSON: r.Value}
		partition, err := strconv.Atoi(header(r, kafka.HeaderPartition))
		if err != nil {
			return nil, err
		}
		item.Stream.Partition = int32(partition)
		if item.Link.Sequence, err = strconv.ParseInt(header(r, kafka.HeaderSequence), 10, 64); err != nil {
			return nil, err
		}
		if item.Link.Hash, err = audit.ParseHash(header(r, kafka.HeaderHash)); err != nil {
			return nil, err
		}
		if seal := header(r, kafka.HeaderSeal); seal != "" {
			if item.Seal, err = audit.ParseSeal([]byte(seal)); err != nil {
				return nil, err
			}
		}
		items = append(items, item)
	}
	return items, nil
}
