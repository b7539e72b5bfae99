package opsstore

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/entry"
)

// projection gathers what records change in the store.
type projection struct {
	*ops.Changes
	created map[int64]bool // jobs that came to be in this run
}

// project gathers what a run of records of a partition changes in a store that has reached a position. The same records, cut into
// runs anywhere, change the same.
func project(partition int32, after int64, records []*record.Record) *ops.Changes {
	p := projection{ops.NewChanges(partition, after), map[int64]bool{}}
	for _, r := range records {
		p.add(r)
		p.Progress = ops.Progress{Position: r.Position + r.Span() - 1, Timestamp: r.Timestamp}
	}
	return p.Changes
}

func (p projection) add(r *record.Record) {
	if p.migration(r) || p.model(r) {
		return
	}
	switch v := r.Value.(type) {
	case *record.ProcessInstance:
		p.instance(r, v)
		p.actionEnded(r, v)
		p.batchInstance(r, v)
		p.settlementEnded(r, v)
	case *record.Variables:
		v.Document.Each(func(e record.Entry) bool {
			p.variable(r, v.ProcessInstanceKey, v.BpmnProcessID, ops.Event{Key: v.ScopeKey + e.KeyOffset, ScopeKey: v.ScopeKey, Name: e.Name, Value: json.RawMessage(e.Value)})
			return true
		})
	case *record.Variable:
		p.variable(r, v.ProcessInstanceKey, v.BpmnProcessID, ops.Event{Key: r.Key, ScopeKey: v.ScopeKey, Name: v.Name, Value: v.Value})
	case *record.Journal:
		p.journal(r, v)
	case *record.Job:
		p.job(r, v)
	case *record.JobBatch:
		p.jobBatch(r, v)
	case *record.UserTask:
		p.userTask(r, v)
	case *record.Form:
		p.form(r, v)
	case *record.Incident:
		p.incident(r, v)
	case *record.Message:
		p.message(r, v)
	case *record.MessageMemory:
		p.receipt(r, v)
	case *record.ProcessMessageSubscription:
		p.subscription(r, v)
	case *record.MessageStartEventSubscription:
		p.startedByMessage(r, v)
	case *record.Timer:
		p.timer(r, v)
	case *record.Process:
		p.process(r, v)
	}
}

// change is what happens to an instance in this run.
func (p projection) change(key int64) *ops.InstanceChange {
	c := p.Instances[key]
	if c == nil {
		c = &ops.InstanceChange{}
		p.Instances[key] = c
	}
	return c
}

// payment is what is new about a payment in this run.
func (p projection) payment(key int64) *ops.PaymentChange {
	c := p.Payments[key]
	if c == nil {
		c = &ops.PaymentChange{Facts: map[string]json.RawMessage{}}
		p.Payments[key] = c
	}
	return c
}

// journal notes an entry of a payment's journal.
func (p projection) journal(r *record.Record, v *record.Journal) {
	if e, ok := entry.OfRecord(r); ok {
		c := p.payment(v.ProcessInstanceKey)
		c.Journal, c.Positions, c.ChangedAt = append(c.Journal, e), append(c.Positions, r.Position), r.Timestamp
	}
}

// receipt notes an inbound message that was delivered without an instance of its own.
func (p projection) receipt(r *record.Record, v *record.MessageMemory) {
	if r.Intent != record.MessageMemoryTaken || !v.HasReceipt() || len(v.ProcessInstanceKeys) == 0 {
		return
	}
	if c := ops.InboundOfReceipt(v.Receipt.AppendJSON(nil), v.ProcessInstanceKeys[0], r.Timestamp); c != nil {
		p.Inbound[r.Key] = c
	}
}

// variable notes the value of a variable, and whether it tells something about a payment or a message from outside.
func (p projection) variable(r *record.Record, instance int64, process string, e ops.Event) {
	e.Kind, e.At = ops.Set, r.Timestamp
	c := p.change(instance)
	c.Add(instance, e)
	if e.ScopeKey == instance && r.Intent == record.VariableCreated {
		c.Early = true
		c.ForPayee = c.ForPayee || e.Name == "role" && string(e.Value) == `"`+contract.RolePayee+`"`
	}
	switch {
	case e.ScopeKey != instance:
	case process == ops.InboundProcess:
		c := p.Inbound[instance]
		if c == nil {
			c = &ops.InboundChange{}
		}
		if c.Note(e.Name, e.Value, r.Timestamp) {
			p.Inbound[instance] = c
		}
	case ops.IsSettlementVariable(process, e.Name):
		p.settlement(r, instance).Variables[e.Name] = e.Value
	case ops.IsSettlement(process):
	case process == ops.ActionProcess:
		if ops.IsActionVariable(e.Name) {
			p.action(r, instance).Variables[e.Name] = e.Value
		}
	case process == ops.BatchProcess:
		if ops.IsBatchVariable(e.Name) {
			p.batch(r, instance).Variables[e.Name] = e.Value
		}
	case ops.BatchEventOf(process, e.Name) != "":
		p.batchMoment(r, instance, ops.BatchEventOf(process, e.Name)).Variables[e.Name] = e.Value
	case ops.IsAboutPayment(process): // the payment has a row of its own
	default:
		if fact, matters := ops.Fact(e.Name, e.Value); matters {
			c := p.payment(instance)
			c.Facts[e.Name], c.ChangedAt = fact, r.Timestamp
		}
	}
}

// end forgets something that is open no more. What came to be in this run needs no row at all.
func end[T any](open map[int64]*T, key int64) {
	if open[key] != nil {
		delete(open, key)
		return
	}
	open[key] = nil
}
