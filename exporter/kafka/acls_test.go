//go:build integration || slow

package kafka_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
)

// The ACLs are those that docs/guides/integrate/audit.md lists for exactly-once delivery.
func TestAMissingACLIsNamedAtTheStart(t *testing.T) {
	allow := func(resource kmsg.ACLResourceType, operation kmsg.ACLOperation) kfake.ACL {
		return kfake.ACL{Resource: resource, Name: "payhub", Pattern: kmsg.ACLResourcePatternTypePrefixed, Operation: operation, Allow: true}
	}
	needed := []kfake.ACL{
		allow(kmsg.ACLResourceTypeTopic, kmsg.ACLOperationWrite), allow(kmsg.ACLResourceTypeTopic, kmsg.ACLOperationRead),
		allow(kmsg.ACLResourceTypeTransactionalId, kmsg.ACLOperationWrite), allow(kmsg.ACLResourceTypeGroup, kmsg.ACLOperationRead),
	}
	for lacks, want := range []string{
		"WRITE on topic payhub-records", "READ on topic payhub-records", "WRITE on the transactional ids", "READ on the groups", "",
	} {
		granted := slices.Clone(needed)
		if want != "" {
			granted = slices.Delete(granted, lacks, lacks+1)
		}
		cluster := newFake(t, kfake.EnableSASL(), kfake.EnableACLs(),
			kfake.User("PLAIN", "payhub", "secret", granted...), kfake.SeedTopics(1, "payhub-records"))
		sinks, err := kafka.Sinks(kafka.Settings{
			Brokers: []string{cluster.address}, Delivery: "exactly-once", SASL: &kafka.SASL{Mechanism: "PLAIN", User: "payhub", Password: "secret"},
		})
		if err != nil {
			t.Fatal(err)
		}
		sink := sinks()
		_, err = sink.Open(t.Context(), stream, audit.Head{})
		if want == "" && err == nil {
			err = sink.Deliver(t.Context(), chain(audit.Head{}, 3, 0))
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
		sink.Close()
	}
}

func TestOnlyPaymentEventsHaveTheContentTypeOfCloudEvents(t *testing.T) {
	cluster := newFake(t)
	sink, _ := open(t, kafka.Settings{Brokers: []string{cluster.address}, Payments: true}, audit.Head{})
	items := chain(audit.Head{}, 2, 0)
	items[1].ValueType, items[1].PaymentID, items[1].Seal = audit.PaymentEvent, "t-1", &audit.Seal{}
	if err := sink.Deliver(t.Context(), items); err != nil {
		t.Fatal(err)
	}
	records, events := slices.Concat(read(t, cluster.address,
		"payhub-records")...), slices.Concat(read(t, cluster.address, "payhub-payments")...)
	if len(records) != 1 || len(events) != 1 {
		t.Fatalf("%d records and %d events", len(records), len(events))
	}
	if got := header(events[0], "content-type"); !strings.HasPrefix(got, "application/cloudevents+json") ||
		header(events[0], kafka.HeaderSeal) == "" {
		t.Errorf("the event's headers: %v", events[0].Headers)
	}
	if got := header(records[0], "content-type"); got != "" {
		t.Errorf("a record has the content type %s", got)
	}
}
