package server

import (
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/config"
)

func TestThePheeProfileLeavesTimersOut(t *testing.T) {
	n := &node{Loaded: &config.Loaded{}}
	one, err := n.readExporter(t.Context(), map[string]any{"kind": "kafka", "profile": "phee", "brokers": []any{"127.0.0.1:9092"}})
	if err != nil {
		t.Fatal(err)
	}
	for valueType, want := range map[record.ValueType]bool{record.TimerValue: false, record.JobValue: true, record.VariablesValue: true} {
		if got := one.accept(&record.Record{Type: record.Event, ValueType: valueType}); got != want {
			t.Errorf("%s is exported: %v", valueType, got)
		}
	}
}
