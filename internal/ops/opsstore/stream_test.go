package opsstore_test

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"pgregory.net/rapid"
)

// stream writes records as the engine does, one after the other.
type stream struct {
	records []record.Record
	now     int64
}

func (s *stream) event(key int64, intent record.Intent, value record.Value) {
	r := record.Record{Position: 1, SourcePosition: -1, Key: key, Timestamp: s.now, ValueType: value.ValueType(), Intent: intent, Value: value}
	if n := len(s.records); n > 0 {
		last := &s.records[n-1]
		r.Position = last.Position + last.Span()
	}
	s.records = append(s.records, r)
	s.now++
}

// element writes an event of a service task.
func (s *stream) element(instance, key int64, id string, intent record.Intent) {
	s.event(key, intent, &record.ProcessInstance{
		BpmnProcessID: "pay", Version: 3, ProcessDefinitionKey: 7, ProcessInstanceKey: instance, ElementID: id, FlowScopeKey: instance,
		BpmnElementType: "SERVICE_TASK", ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1,
	})
}

// process writes an event of a process instance itself.
func (s *stream) process(instance int64, intent record.Intent) {
	s.event(instance, intent, &record.ProcessInstance{
		BpmnProcessID: "pay", Version: 3, ProcessDefinitionKey: 7, ProcessInstanceKey: instance, ElementID: "pay", FlowScopeKey: -1,
		BpmnElementType: "PROCESS", ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1,
	})
}

func (s *stream) start(instance int64) {
	s.process(instance, record.ElementActivating)
	s.process(instance, record.ElementActivated)
}

func (s *stream) end(instance int64, how record.Intent) { s.process(instance, how) }

// variables sets variables of the instance, given as JSON; their keys count up from 100 after it.
func (s *stream) variables(instance int64, text string) { s.local(instance, instance, text) }

// local sets variables of a scope.
func (s *stream) local(instance, scope int64, text string) {
	document, err := record.ParseDocument([]byte(text))
	if err != nil {
		panic(err)
	}
	s.event(-1, record.VariableCreated, &record.Variables{ScopeKey: scope, ProcessInstanceKey: instance, Document: document.WithKeys(100)})
}

func (s *stream) job(key, instance int64, intent record.Intent, change func(*record.Job)) {
	j := &record.Job{Type: "hold", Retries: 3, Deadline: -1, ElementID: "task", BpmnProcessID: "pay", ProcessInstanceKey: instance}
	if change != nil {
		change(j)
	}
	s.event(key, intent, j)
}

// content is all that lists show, as JSON.
func content(t rapid.TB, store *ops.Store) string {
	t.Helper()
	ctx, page := context.Background(), ops.Page{Limit: 1000, Total: true}
	var all []any
	add := func(list any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, list)
	}
	instances, err := store.Instances(ctx, ops.InstanceFilter{}, page)
	add(instances, err)
	for _, i := range instances.Items {
		add(store.Instance(ctx, i.Key))
		add(store.History(ctx, i.Key))
		add(store.Variables(ctx, ops.VariableFilter{InstanceKey: i.Key}, page))
		add(store.Elements(ctx, ops.ElementFilter{InstanceKey: i.Key}, page))
	}
	add(store.Transfers(ctx, ops.TransferFilter{}, page))
	add(store.Transfers(ctx, ops.TransferFilter{Reference: "1"}, page))
	add(store.Transfers(ctx, ops.TransferFilter{Requests: true}, page))
	add(store.Elements(ctx, ops.ElementFilter{}, page))
	add(store.ElementCounts(ctx, 7))
	add(store.Jobs(ctx, ops.JobFilter{}, page))
	add(store.JobTypes(ctx))
	add(store.Incidents(ctx, ops.IncidentFilter{}, page))
	add(store.Messages(ctx, ops.MessageFilter{}, page))
	add(store.Subscriptions(ctx, ops.SubscriptionFilter{}, page))
	add(store.Timers(ctx, ops.TimerFilter{}, page))
	add(store.Definitions(ctx, ops.DefinitionFilter{}, page))
	add(store.Inbox(ctx, ops.InboundFilter{}, page))
	add(batches(t, store))
	overview, err := store.Overview(ctx, time.Now())
	overview.Minutes = nil // they depend on the time of the question
	for i := range overview.Partitions {
		overview.Partitions[i].WrittenAt, overview.Partitions[i].Lag = 0, 0
	}
	add(overview, err)
	text, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// history draws what the engine could write: things come to be, change and end, each under a key
// of its own.
type history struct {
	stream
	t    *rapid.T
	last int64
	// open are the keys of what has not ended, by kind.
	open map[string][]int64
	// owner is the instance of an element, timer or subscription.
	owner map[int64]int64
}

// begin makes a key for something of a kind.
func (h *history) begin(kind string, instance int64) int64 {
	h.last++
	h.open[kind] = append(h.open[kind], h.last)
	h.owner[h.last] = instance
	return h.last
}

// any gives one of a kind, and forgets it when it ends; 0 when there is none.
func (h *history) any(kind string, ends bool) (key int64) {
	list := h.open[kind]
	if len(list) == 0 {
		return 0
	}
	i := rapid.IntRange(0, len(list)-1).Draw(h.t, kind)
	key = list[i]
	if ends {
		h.open[kind] = append(list[:i:i], list[i+1:]...)
	}
	return key
}

// step writes one event, of a kind that is drawn.
func (h *history) step() {
	instance := h.any("instance", false)
	if instance == 0 || rapid.IntRange(0, 7).Draw(h.t, "new") == 0 {
		key := h.begin("instance", 0)
		h.start(key)
		if key%2 == 0 { // the others are no payments, or are found to be some later
			h.variables(key, fmt.Sprintf(`{"transactionId":"t-%d","batchId":"b-%d","batchRow":%d,"amount":{"amount":"1.00","currency":"EUR"}}`, key, key%4/2, key))
		}
		return
	}
	kinds := []func(int64){
		h.values, h.values, h.elements, h.elements, h.jobs, h.jobs, h.incidents, h.messages, h.subscriptions, h.timers, h.lates, h.lates,
		func(int64) {
			key := h.any("instance", true)
			h.open["ended"] = append(h.open["ended"], key)
			h.end(key, record.ElementCompleted)
		},
	}
	kinds[rapid.IntRange(0, len(kinds)-1).Draw(h.t, "kind")](instance)
}

func (h *history) values(instance int64) {
	texts := []string{
		`{"credit":{"outcome":"unknown"}}`, `{"hold":{"outcome":"done","reference":"1"},"unrelated":1}`, `{"a\tb\n":"\t<ü>\u0000"}`,
		`{"transactionId":"late","payer":{"partyIdType":"MSISDN","partyIdentifier":"1"}}`, `{"consentTime":"PT1H","transactionId":"r"}`,
		`{"payeeLookup":{"fspId":"blue"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`, `{"batchId":"b-0"}`,
		`{"hold":{"outcome":"rejected"}}`, `{"body":{"transferId":"s","amount":{"amount":"2","currency":"EUR"}},"tenantId":"blue"}`, `{"transferState":"RESERVED"}`,
	}
	text := rapid.SampledFrom(texts).Draw(h.t, "values")
	if scope := h.any("element", false); scope != 0 && rapid.Bool().Draw(h.t, "local") {
		h.local(h.owner[scope], scope, text)
		return
	}
	h.variables(instance, text)
}

func (h *history) elements(instance int64) {
	if key := h.any("element", true); key != 0 && rapid.Bool().Draw(h.t, "ends") {
		h.element(h.owner[key], key, "task", rapid.SampledFrom([]record.Intent{record.ElementCompleted, record.ElementTerminated}).Draw(h.t, "how"))
		return
	}
	h.element(instance, h.begin("element", instance), "task", record.ElementActivating)
}

func (h *history) jobs(instance int64) {
	what := rapid.IntRange(0, 4).Draw(h.t, "what")
	key := h.any("job", what < 2)
	switch {
	case key == 0 || what == 4:
		h.job(h.begin("job", instance), instance, record.JobCreated, nil)
	case what == 0:
		h.job(key, h.owner[key], record.JobCompleted, nil)
	case what == 1:
		h.job(key, h.owner[key], record.JobErrorThrown, func(j *record.Job) { j.ErrorCode = "E" })
	case what == 2:
		h.job(key, h.owner[key], record.JobFailed, func(j *record.Job) { j.ErrorMessage, j.Retries = "no\n\x00", 1 })
	case what == 3:
		h.event(-1, record.JobBatchActivated, &record.JobBatch{Type: "hold", Worker: "w", JobKeys: []int64{key}, Jobs: []record.Job{{
			Type: "hold", Retries: 3, Deadline: 99, ElementID: "task", BpmnProcessID: "pay", ProcessInstanceKey: h.owner[key],
		}}})
	}
}

func (h *history) incidents(instance int64) {
	if key := h.any("incident", true); key != 0 {
		h.event(key, record.IncidentResolved, &record.Incident{ProcessInstanceKey: h.owner[key]})
		return
	}
	h.event(h.begin("incident", instance), record.IncidentCreated, &record.Incident{ErrorType: "JOB_NO_RETRIES", ProcessInstanceKey: instance, JobKey: -1})
}

func (h *history) messages(int64) {
	if key := h.any("message", true); key != 0 {
		h.event(key, record.MessageExpired, &record.Message{Name: "m", TimeToLive: 5})
		return
	}
	h.event(h.begin("message", 0), record.MessagePublished, &record.Message{Name: "m", TimeToLive: 5})
}

func (h *history) subscriptions(instance int64) {
	intent, key := record.ProcessMessageSubscriptionCreating, h.any("subscription", true)
	if key != 0 {
		instance = h.owner[key]
		intent = rapid.SampledFrom([]record.Intent{record.ProcessMessageSubscriptionCorrelated, record.ProcessMessageSubscriptionDeleting}).Draw(h.t, "how")
	} else {
		key = h.begin("subscription", instance)
	}
	h.event(key, intent, &record.ProcessMessageSubscription{ProcessInstanceKey: instance, MessageName: "m", CorrelationKey: "c", MessageKey: 5, IsInterrupting: true})
}

func (h *history) timers(instance int64) {
	if key := h.any("timer", true); key != 0 {
		h.event(key, record.TimerTriggered, &record.Timer{ProcessInstanceKey: h.owner[key]})
		return
	}
	h.event(h.begin("timer", instance), record.TimerCreated, &record.Timer{ProcessInstanceKey: instance, ElementInstanceKey: -1, DueDate: h.now + 9})
}

// lates writes what comes about a payment after its end, or before: the message, the flow that settles it, and how that ends.
func (h *history) lates(instance int64) {
	if ended := h.any("ended", false); ended != 0 {
		instance = ended
	}
	of := fmt.Sprint("late ", instance)
	switch stage := len(h.open[of]); stage {
	case 0:
		h.of(h.begin(of, instance), contract.InboundMessage, fmt.Sprintf(`{"inbound":{"key":"m-%d","outcome":"late","next":"desk","after":%d},"message":{"tenant":"green"}}`, instance, instance))
	case 1:
		h.of(h.begin(of, instance), contract.LateBooking, fmt.Sprintf(`{"decision":{"action":"compensate"},"late":{"processInstanceKey":%d}}`, instance))
	default:
		h.of(h.open[of][1], contract.LateBooking, `{"book":{"outcome":"done"}}`)
	}
}

// of sets variables of an instance of a process.
func (s *stream) of(key int64, process, text string) {
	document, err := record.ParseDocument([]byte(text))
	if err != nil {
		panic(err)
	}
	s.event(-1, record.VariableCreated, &record.Variables{BpmnProcessID: process, ScopeKey: key, ProcessInstanceKey: key, Document: document.WithKeys(100)})
}

// draw writes a random history.
func draw(t *rapid.T) []record.Record {
	h := &history{stream: stream{now: 1000}, t: t, open: map[string][]int64{}, owner: map[int64]int64{}}
	for i := range 2 {
		h.batch(h.begin("batch", 0), fmt.Sprint("b-", i))
	}
	for range rapid.IntRange(1, 60).Draw(t, "events") {
		h.step()
	}
	return h.records
}
