package audit_test

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

type eventSink struct{ items []audit.Item }

func (*eventSink) Open(_ context.Context, _ audit.Stream, h audit.Head) (audit.Head, error) {
	return h, nil
}
func (*eventSink) Close() error { return nil }

func (s *eventSink) Deliver(_ context.Context, items []audit.Item) error {
	s.items = append(s.items, items...)
	return nil
}

// cancelledAndBookedLate is the journal of a payment.
var cancelledAndBookedLate = [][3]string{
	{record.JournalClient, "payment", `{"transactionId":"t","tenantId":"green","payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},"amount":{"amount":"1.00","currency":"USD"}}`},
	{record.JournalSet, "", `{"quote":{"outcome":"done","fee":{"amount":"0.10","currency":"USD"}}}`},
	{record.JournalJob, "ams.hold", `{"request":{"key":"t:hold"}}`},
	{record.JournalClient, "note green do:t:hold", `{}`},
	{record.JournalResult, "ams.hold", `{"result":{"outcome":"done","reference":"r1"}}`},
	{record.JournalSet, "", `{"hold":{"outcome":"done","reference":"r1"}}`},
	{record.JournalEnd, record.InstanceTerminated, `{}`},
	{record.JournalClient, "decision 1", `{"decision":"done"}`},
	{record.JournalClient, "status", `{"terms":{"transactionId":"t"},"state":"COMMITTED"}`},
}

// exportPayments exports that journal with a new exporter from entry number restart on.
func exportPayments(t *testing.T, restart int) []audit.Item {
	return exportJournal(t, cancelledAndBookedLate, restart, false)
}

func exportJournal(t *testing.T, entries [][3]string, restart int, updates bool) []audit.Item {
	var journal []record.JournalEntry
	for _, e := range entries {
		variables, err := record.ParseDocument([]byte(e[2]))
		if err != nil {
			t.Fatal(err)
		}
		journal = append(journal, record.JournalEntry{Kind: e[0], Name: e[1], Variables: variables})
		if e[0] == record.JournalResult {
			journal[len(journal)-1].Ref = 3
		}
	}
	sink := &eventSink{}
	var head []byte
	for _, run := range [][2]int{{0, restart}, {restart, len(journal)}} {
		e := audit.New(sink, audit.Options{Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Payments: true, Updates: updates})
		err := e.Configure(export.Context{
			Partition: 1, Log: slog.Default(), Acknowledged: export.Position{Metadata: head},
			Journal: func(context.Context, int64) ([]record.JournalEntry, error) { return journal, nil },
		})
		for i := run[0]; i < run[1] && err == nil; i++ {
			j := journal[i]
			err = e.Export(t.Context(), &record.Record{
				Position: int64(i + 1), Key: 7, Timestamp: 1000, ValueType: record.JournalValue, Intent: record.JournalAppended,
				Value: &record.Journal{ProcessInstanceKey: 7, Sequence: int32(i + 1), Kind: j.Kind, Name: j.Name, Ref: j.Ref, Variables: j.Variables},
			})
		}
		if err == nil {
			head, err = e.Flush(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return sink.items
}

func TestPaymentEventsAreTheSameWhereverTheExporterRestarts(t *testing.T) {
	links := func(items []audit.Item) (all []audit.Link) {
		for _, item := range items {
			all = append(all, item.Link)
		}
		return all
	}
	whole := links(exportPayments(t, 0))
	for restart := range cancelledAndBookedLate {
		if got := links(exportPayments(t, restart)); len(got) == 0 || !slices.Equal(got, whole) {
			t.Errorf("a restart after entry %d gives another chain: %v", restart, got)
		}
	}
}

func TestPaymentEventsFollowTheirSchema(t *testing.T) {
	var schema openapi3.Schema
	text, err := os.ReadFile("../../docs/reference/payment-event.schema.json")
	if err == nil {
		err = json.Unmarshal(text, &schema)
	}
	if err != nil {
		t.Fatal(err)
	}
	var types []string
	for _, item := range exportPayments(t, 0) {
		if item.ValueType != audit.PaymentEvent {
			continue
		}
		var event map[string]any
		if err = json.Unmarshal(item.JSON, &event); err == nil {
			err = schema.VisitJSON(event)
		}
		if err != nil {
			t.Fatalf("%s: %v", item.JSON, err)
		}
		types = append(types, strings.TrimPrefix(event["type"].(string), "payhub.payment."))
	}
	if got := strings.Join(types, " "); got != "received reserved in_doubt committed" {
		t.Errorf("the events are %s", got)
	}
}
