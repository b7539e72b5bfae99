// Package meter counts what the leaders of partitions decide, as Prometheus figures with the names and labels of Zeebe's,
// so that dashboards and alerts that were made for Zeebe go on. It sees each committed batch on the goroutine that
// decides: a record costs it some ten nanoseconds.
//
// This package is not part of the supported API, and may change in any release.
package meter

import (
	"errors"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	// maxKinds bounds the job types of a partition that have figures of their own; those beyond it are counted as "other".
	maxKinds = 500
	// maxBegun bounds the instances and jobs whose begin is remembered. Beyond it all are forgotten, and not timed.
	maxBegun = 100_000
	// elementProcess is the type of the element instance that is the process instance itself.
	elementProcess = "PROCESS"
	// rootInstance is what Zeebe calls an instance that no other one called.
	rootInstance = "ROOT_PROCESS_INSTANCE"
)

// durations are the bounds of times that people and other systems take part in, in seconds.
var durations = []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800, 3600, 86400}

// Engine holds the figures of all partitions of a node.
type Engine struct {
	jobs, elements, instances, incidents, records *prometheus.CounterVec
	committed, processed                          *prometheus.GaugeVec
	instanceTime, jobTime, activationTime         *prometheus.HistogramVec
}

// New registers the figures.
func New(r prometheus.Registerer) (*Engine, error) {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, append([]string{"partition"}, labels...))
	}
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"partition"})
	}
	times := func(name, help string) *prometheus.HistogramVec {
		return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: durations}, []string{"partition"})
	}
	e := &Engine{
		jobs:           counter("zeebe_job_events_total", "Job events, by action.", "action", "type"),
		elements:       counter("zeebe_element_instance_events_total", "BPMN element events, by action.", "action", "type"),
		instances:      counter("zeebe_executed_instances_total", "Root process instances, by action.", "action", "type"),
		incidents:      counter("zeebe_incident_events_total", "Incident events, by action.", "action"),
		records:        counter("zeebe_stream_processor_records_total", "Commands processed and records written.", "action"),
		committed:      gauge("zeebe_log_appender_last_committed_position", "Position of the last committed record, as of this node's last leadership."),
		processed:      gauge("zeebe_stream_processor_last_processed_position", "Position of the last processed record, which is the last committed one."),
		instanceTime:   times("zeebe_process_instance_execution_time_seconds", "From the start of a process instance to its end."),
		jobTime:        times("zeebe_job_life_time_seconds", "From the creation of a job to its completion."),
		activationTime: times("zeebe_job_activation_time_seconds", "From the creation of a job to each activation."),
	}
	var errs []error
	for _, c := range []prometheus.Collector{
		e.jobs, e.elements, e.instances, e.incidents, e.records, e.committed, e.processed, e.instanceTime, e.jobTime, e.activationTime,
	} {
		errs = append(errs, r.Register(c))
	}
	return e, errors.Join(errs...)
}

// Partition makes the meter of a partition.
func (e *Engine) Partition(id int32) *Partition {
	name := strconv.Itoa(int(id))
	events := func(vec *prometheus.CounterVec, kinds bool) *events {
		return &events{vec: vec, partition: name, kinds: kinds, known: map[event]prometheus.Counter{}}
	}
	return &Partition{
		jobs: events(e.jobs, true), elements: events(e.elements, true), instances: events(e.instances, true),
		incidents: events(e.incidents, false),
		committed: e.committed.WithLabelValues(name), processed: e.processed.WithLabelValues(name),
		written: e.records.WithLabelValues(name, "written"), commands: e.records.WithLabelValues(name, "processed"),
		instanceTime: e.instanceTime.WithLabelValues(name), jobTime: e.jobTime.WithLabelValues(name),
		activationTime: e.activationTime.WithLabelValues(name),
	}
}

// Partition counts what is committed while this node leads a partition. It belongs to the goroutine that decides.
type Partition struct {
	jobs, elements, instances, incidents  *events
	written, commands                     prometheus.Counter
	committed, processed                  prometheus.Gauge
	instanceTime, jobTime, activationTime prometheus.Observer
	running                               begun // instances
	open                                  begun // jobs
}

// Committed counts the records of a batch that is committed.
func (p *Partition) Committed(records []record.Record) {
	if len(records) == 0 {
		return
	}
	commands := 0
	for i := range records {
		r := &records[i]
		if r.Type != record.Event {
			commands++ // also one that was rejected
			continue
		}
		switch v := r.Value.(type) {
		case *record.ProcessInstance:
			p.element(r, v)
		case *record.Job:
			p.job(r, v)
		case *record.JobBatch:
			p.activated(r, v)
		case *record.Incident:
			p.incident(r)
		}
	}
	last := &records[len(records)-1]
	position := float64(last.Position + last.Span() - 1)
	p.committed.Set(position)
	p.processed.Set(position)
	p.written.Add(float64(len(records)))
	if commands > 0 {
		p.commands.Add(float64(commands))
	}
}

func (p *Partition) element(r *record.Record, v *record.ProcessInstance) {
	var action string
	switch r.Intent {
	case record.ElementActivated:
		action = "activated"
	case record.ElementCompleted:
		action = "completed"
	case record.ElementTerminated:
		action = "terminated"
	default:
		return
	}
	p.elements.add(action, v.BpmnElementType, 1)
	if v.BpmnElementType != elementProcess {
		return
	}
	if v.ParentProcessInstanceKey <= 0 {
		p.instances.add(action, rootInstance, 1)
	}
	if action == "activated" {
		p.running.note(r.Key, r.Timestamp)
	} else if since, ok := p.running.take(r.Key); ok {
		p.instanceTime.Observe(seconds(since, r.Timestamp))
	}
}

func (p *Partition) job(r *record.Record, v *record.Job) {
	switch r.Intent {
	case record.JobCreated:
		p.jobs.add("created", v.Type, 1)
		p.open.note(r.Key, r.Timestamp)
	case record.JobCompleted:
		p.jobs.add("completed", v.Type, 1)
		if since, ok := p.open.take(r.Key); ok {
			p.jobTime.Observe(seconds(since, r.Timestamp))
		}
	case record.JobFailed:
		p.jobs.add("failed", v.Type, 1)
	case record.JobTimedOut:
		p.jobs.add("timed out", v.Type, 1)
	case record.JobCanceled:
		p.jobs.add("canceled", v.Type, 1)
		p.open.take(r.Key)
	case record.JobErrorThrown:
		p.jobs.add("error thrown", v.Type, 1)
		p.open.take(r.Key)
	}
}

func (p *Partition) activated(r *record.Record, v *record.JobBatch) {
	if r.Intent != record.JobBatchActivated || len(v.JobKeys) == 0 {
		return
	}
	p.jobs.add("activated", v.Type, len(v.JobKeys))
	for _, key := range v.JobKeys {
		if since, ok := p.open[key]; ok {
			p.activationTime.Observe(seconds(since, r.Timestamp))
		}
	}
}

func (p *Partition) incident(r *record.Record) {
	switch r.Intent {
	case record.IncidentCreated:
		p.incidents.add("created", "", 1)
	case record.IncidentResolved:
		p.incidents.add("resolved", "", 1)
	}
}

// events are the counters of one figure by what happened to what kind of thing. Each is looked up in the figure once.
type events struct {
	vec       *prometheus.CounterVec
	partition string
	kinds     bool // whether the figure has a label for the kind
	known     map[event]prometheus.Counter
}

type event struct{ action, kind string }

func (e *events) add(action, kind string, n int) {
	c, ok := e.known[event{action, kind}]
	if !ok {
		c = e.first(action, kind)
	}
	c.Add(float64(n))
}

// first takes up a counter that was not needed yet.
func (e *events) first(action, kind string) prometheus.Counter {
	labels := []string{e.partition, action}
	if len(e.known) >= maxKinds {
		kind = "other"
	}
	if e.kinds {
		kind = strings.ToValidUTF8(strings.Clone(kind), "?") // records are not kept
		labels = append(labels, kind)
	}
	c := e.vec.WithLabelValues(labels...)
	if len(e.known) < maxKinds {
		e.known[event{action, kind}] = c
	}
	return c
}

// begun is when instances or jobs began, by key, in the log's time: ms since the epoch.
type begun map[int64]int64

func (b *begun) note(key, at int64) {
	if *b == nil || len(*b) >= maxBegun {
		*b = begun{}
	}
	(*b)[key] = at
}

func (b begun) take(key int64) (since int64, ok bool) {
	if since, ok = b[key]; ok {
		delete(b, key)
	}
	return since, ok
}

func seconds(since, now int64) float64 { return float64(now-since) / 1000 }
