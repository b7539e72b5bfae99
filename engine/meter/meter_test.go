package meter_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/meter"
	"github.com/payhub/payhub/engine/record"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
)

// oneInstance is what a process with one job leaves in the log, in five batches.
func oneInstance(job string) [][]record.Record {
	process := &record.ProcessInstance{BpmnElementType: "PROCESS", ProcessInstanceKey: 1, ParentProcessInstanceKey: -1}
	task := &record.ProcessInstance{BpmnElementType: "SERVICE_TASK", ProcessInstanceKey: 1}
	position := int64(0)
	at := func(now int64, t record.Type, key int64, intent record.Intent, v record.Value) record.Record {
		position++
		return record.Record{Position: position, Timestamp: now, Type: t, Key: key, Intent: intent, ValueType: v.ValueType(), Value: v}
	}
	return [][]record.Record{
		{
			at(1000, record.Command, -1, record.ActivateElement, process),
			at(1000, record.Event, 1, record.ElementActivated, process),
			at(1000, record.Event, 2, record.ElementActivated, task),
			at(1000, record.Event, 3, record.JobCreated, &record.Job{Type: job}),
		},
		{at(1200, record.Event, 9, record.JobBatchActivated, &record.JobBatch{Type: job, JobKeys: []int64{3}})},
		{at(1300, record.Event, 4, record.IncidentCreated, &record.Incident{}), at(1400, record.Event, 4, record.IncidentResolved, &record.Incident{})},
		{at(1500, record.Event, 3, record.JobCompleted, &record.Job{Type: job})},
		{at(2000, record.Event, 2, record.ElementCompleted, task), at(2000, record.Event, 1, record.ElementCompleted, process)},
	}
}

func TestADecisionIsCountedUnderZeebesNames(t *testing.T) {
	registry := prometheus.NewRegistry()
	engine, err := meter.New(registry)
	if err != nil {
		t.Fatal(err)
	}
	p := engine.Partition(2)
	for _, batch := range oneInstance("pay") {
		p.Committed(batch)
	}
	p.Committed(nil)
	want := `
# HELP zeebe_job_events_total Job events, by action.
# TYPE zeebe_job_events_total counter
zeebe_job_events_total{action="activated",partition="2",type="pay"} 1
zeebe_job_events_total{action="completed",partition="2",type="pay"} 1
zeebe_job_events_total{action="created",partition="2",type="pay"} 1
# HELP zeebe_element_instance_events_total BPMN element events, by action.
# TYPE zeebe_element_instance_events_total counter
zeebe_element_instance_events_total{action="activated",partition="2",type="PROCESS"} 1
zeebe_element_instance_events_total{action="activated",partition="2",type="SERVICE_TASK"} 1
zeebe_element_instance_events_total{action="completed",partition="2",type="PROCESS"} 1
zeebe_element_instance_events_total{action="completed",partition="2",type="SERVICE_TASK"} 1
# HELP zeebe_executed_instances_total Root process instances, by action.
# TYPE zeebe_executed_instances_total counter
zeebe_executed_instances_total{action="activated",partition="2",type="ROOT_PROCESS_INSTANCE"} 1
zeebe_executed_instances_total{action="completed",partition="2",type="ROOT_PROCESS_INSTANCE"} 1
# HELP zeebe_incident_events_total Incident events, by action.
# TYPE zeebe_incident_events_total counter
zeebe_incident_events_total{action="created",partition="2"} 1
zeebe_incident_events_total{action="resolved",partition="2"} 1
# HELP zeebe_stream_processor_records_total Commands processed and records written.
# TYPE zeebe_stream_processor_records_total counter
zeebe_stream_processor_records_total{action="processed",partition="2"} 1
zeebe_stream_processor_records_total{action="written",partition="2"} 10
# HELP zeebe_log_appender_last_committed_position Position of the last committed record, as of this node's last leadership.
# TYPE zeebe_log_appender_last_committed_position gauge
zeebe_log_appender_last_committed_position{partition="2"} 10
`
	err = testutil.GatherAndCompare(registry, strings.NewReader(want), "zeebe_job_events_total", "zeebe_element_instance_events_total",
		"zeebe_executed_instances_total", "zeebe_incident_events_total", "zeebe_stream_processor_records_total", "zeebe_log_appender_last_committed_position")
	if err != nil {
		t.Error(err)
	}
	for name, seconds := range map[string]float64{
		"zeebe_process_instance_execution_time_seconds": 1, "zeebe_job_life_time_seconds": 0.5, "zeebe_job_activation_time_seconds": 0.2,
	} {
		if got := sum(t, registry, name); got != seconds {
			t.Errorf("%s is %v s, want %v", name, got, seconds)
		}
	}
}

// sum is the sum of a histogram with one observation.
func sum(t *testing.T, registry *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if h := f.GetMetric()[0].GetHistogram(); f.GetName() == name && h.GetSampleCount() == 1 {
			return h.GetSampleSum()
		}
	}
	t.Fatalf("%s has no observation", name)
	return 0
}

func TestJobTypesWithoutEndDoNotBecomeSeriesWithoutEnd(t *testing.T) {
	registry := prometheus.NewRegistry()
	engine, err := meter.New(registry)
	if err != nil {
		t.Fatal(err)
	}
	p := engine.Partition(1)
	for i := range 2000 {
		for _, batch := range oneInstance(fmt.Sprint("type-", i)) {
			p.Committed(batch)
		}
	}
	if n, err := testutil.GatherAndCount(registry, "zeebe_job_events_total"); err != nil || n > 510 {
		t.Errorf("%d series, want about 500: %v", n, err)
	}
}

// What counting costs per record; a payment has about a hundred.
func BenchmarkCommitted(b *testing.B) {
	engine, err := meter.New(prometheus.NewRegistry())
	if err != nil {
		b.Fatal(err)
	}
	p, batches := engine.Partition(1), oneInstance("pay")
	b.ReportAllocs()
	for b.Loop() {
		for _, batch := range batches {
			p.Committed(batch)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*10), "ns/record")
}
