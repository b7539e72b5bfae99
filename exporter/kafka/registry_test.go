//go:build integration || slow

package kafka_test

import (
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/exporter/kafka/internal/typed"
	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

// TestConsumersFindTheSchemaInTheRegistry, under the subject that the settings name, by the number in front of each value.
func TestConsumersFindTheSchemaInTheRegistry(t *testing.T) {
	cluster := newFake(t)
	schemas := srfake.NewRegistry(srfake.WithAuth("Bearer s3cret"))
	server := httptest.NewTLSServer(schemas.Handler())
	defer server.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for naming, subject := range map[string]string{
		"": "payments-value", "record": "payhub.record.v1.Record", "topic-record": "payments-payhub.record.v1.Record",
	} {
		settings := kafka.Settings{
			Brokers: []string{cluster.address}, Topic: "payments", Format: "avro",
			Registry: &kafka.Registry{URL: server.URL, Token: "s3cret", Subject: naming, TLS: &kafka.TLS{CA: ca}},
		}
		sink, _ := open(t, settings, audit.Head{})
		value := sink.(audit.Packer).Pack(nil, record.TimerValue, record.AppendEnvelope(nil, &record.Record{ValueType: record.TimerValue, Value: &record.Timer{Repetitions: 7}}, 1, ""))
		id, text, err := new(sr.ConfluentHeader).DecodeID(value)
		if err != nil {
			t.Fatal(err)
		}
		found, ok := schemas.GetSchema(subject, 1)
		if !ok || found.ID != id {
			t.Fatalf("%s has the schema %d, the value names %d", subject, found.ID, id)
		}
		read, err := typed.ReadAvro(avro.MustParse(found.Schema.Schema), text)
		if err != nil || !strings.Contains(string(read), `"repetitions":7`) {
			t.Errorf("read %s, %v", read, err)
		}
	}
}

// TestASchemaThatIsMissingIsNamed where others register it.
func TestASchemaThatIsMissingIsNamed(t *testing.T) {
	schemas := srfake.New()
	defer schemas.Close()
	cluster := newFake(t)
	settings := kafka.Settings{Brokers: []string{cluster.address}, Format: "avro", Registry: &kafka.Registry{URL: schemas.URL(), Never: true}}
	sinks, err := kafka.Sinks(settings)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sinks().Open(t.Context(), stream, audit.Head{}); err == nil || !strings.Contains(err.Error(), "payhub-records-value") {
		t.Errorf("it opened with %v", err)
	}
	if _, _, err := schemas.RegisterSchema("payhub-records-value", sr.Schema{Schema: typed.AvroSchema()}); err != nil {
		t.Fatal(err)
	}
	open(t, settings, audit.Head{})
}
