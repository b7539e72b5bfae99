package timeline

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Flow is one instance that works for a payment.
type Flow struct {
	// CalledBy is the key of the call activity that has started it, or 0.
	Key, CalledBy int64
	// Names are those of the model's elements, by id.
	Names   map[string]string
	Steps   []ops.Step
	History []ops.Event
	// Jobs, Timers and Subscriptions are the open ones.
	Jobs          []ops.Job
	Timers        []ops.Timer
	Subscriptions []ops.Subscription
}

// ReadFlow reads what the context's tenants may see of an instance.
func ReadFlow(ctx context.Context, store *ops.Store, key int64) (f Flow, _ error) {
	instance, err := store.Instance(ctx, key)
	if err != nil {
		return f, err
	}
	names, namesErr := store.ElementNames(ctx, instance.DefinitionKey)
	history, historyErr := store.History(ctx, key)
	f = Flow{Key: key, CalledBy: instance.ParentElementKey, Names: names, Steps: instance.Steps, History: history}
	if err := errors.Join(namesErr, historyErr); err != nil || instance.State != ops.Active {
		return f, err
	}
	jobs, jobsErr := store.Jobs(ctx, ops.JobFilter{InstanceKey: key}, ops.Page{})
	timers, timersErr := store.Timers(ctx, ops.TimerFilter{InstanceKey: key}, ops.Page{Ascending: true})
	subscriptions, subscriptionsErr := store.Subscriptions(ctx, ops.SubscriptionFilter{InstanceKey: key}, ops.Page{})
	f.Jobs, f.Timers, f.Subscriptions = jobs.Items, timers.Items, subscriptions.Items
	return f, errors.Join(jobsErr, timersErr, subscriptionsErr)
}

// isShown reports whether a step works or waits by itself. Other elements only route, or contain such steps.
func isShown(s ops.Step) bool {
	return strings.HasSuffix(s.Type, "TASK") || s.Type == "INTERMEDIATE_CATCH_EVENT" || s.Type == "EVENT_BASED_GATEWAY"
}

func (f Flow) name(elementID string) string { return cmp.Or(f.Names[elementID], elementID) }

// steps has one entry for each step that has ended, however many attempts it took. A money task fails its job in order to wait.
func (f Flow) steps() (entries []Entry) {
	for _, s := range f.Steps {
		if !isShown(s) || s.LeftAt == 0 {
			continue
		}
		step := values{"step": f.name(s.ElementID)}
		e := newEntry(s.LeftAt, Step, "step.completed", step)
		if s.State == string(ops.Destroyed) {
			e = newEntry(s.LeftAt, Step, "step.interrupted", step)
			e.Detail = f.lastError(s)
		}
		if took := s.LeftAt - s.EnteredAt; took >= noticeable {
			e.Took = took
		}
		entries = append(entries, e)
	}
	return entries
}

// restated matches the part of a waiting money task's message that its entry already says.
var restated = regexp.MustCompile(`^waiting for \S+ at [^\s:]+(: |$)|` +
	`^(the payment is scheduled|waiting for the caller's confirmation|the step continues)$`)

// lastError returns what a worker has last reported about a step. That of a BPMN error begins with its code.
func (f Flow) lastError(s ops.Step) (text string) {
	for _, e := range slices.Backward(f.History) {
		if e.Kind == ops.Failed && e.ScopeKey == s.Key {
			_ = json.Unmarshal(e.Value, &text) // An attempt without a message has no value.
			break
		}
	}
	return restated.ReplaceAllString(text, "")
}

func (f Flow) waits(facts Facts) (entries []Entry) {
	for _, s := range f.Steps {
		isStuck := func(i ops.Incident) bool { return i.ElementKey == s.Key && i.ResolvedAt == 0 }
		if i := slices.IndexFunc(facts.Incidents, isStuck); i >= 0 { // A gateway or a call activity can have one too.
			e := newEntry(facts.Incidents[i].CreatedAt, Wait, "wait.incident", values{"step": f.name(s.ElementID)})
			entries = append(entries, e.then("incident", 0))
		} else if isShown(s) && s.LeftAt == 0 {
			e := f.wait(s, facts)
			e.Detail = cmp.Or(e.Detail, f.lastError(s))
			entries = append(entries, e)
		}
	}
	return entries
}

// wait returns what an active step waits for.
func (f Flow) wait(s ops.Step, facts Facts) Entry {
	v := values{"step": f.name(s.ElementID)}
	timer := firstTimer(facts.Flows, s)
	key := f.awaited(s, facts.Transfer.Payment, v)
	if key == "" {
		e := paymentWait(facts, v["step"], s.EnteredAt)
		if timer.DueAt == 0 || e.Until != 0 && e.Until <= timer.DueAt {
			return e
		}
		e.Wording.Values = values{"timer": timer.name}.with(e.Wording.Values)
		return e.then("timer", timer.DueAt)
	}
	e := newEntry(s.EnteredAt, Wait, key, v)
	switch {
	case timer.DueAt == 0:
		return e.then("noTimer", 0)
	case key == "wait.timer":
		return e.then("continues", timer.DueAt)
	}
	v["timer"] = timer.name
	return e.then("timer", timer.DueAt)
}

// awaited returns the key of a step's wait, and adds its values. The key is empty for a money task that has asked no question.
func (f Flow) awaited(s ops.Step, p *payment.Payment, v values) (key string) {
	if s.Type == "USER_TASK" {
		return "wait.task"
	}
	if i := slices.IndexFunc(f.Jobs, func(j ops.Job) bool { return j.ElementKey == s.Key }); i >= 0 {
		job := f.Jobs[i]
		if p == nil || !strings.HasPrefix(job.Type, contract.StepPrefix) {
			v["type"] = job.Type
			return "wait.worker"
		}
		for _, q := range payment.OpenQuestions(p) {
			if q.Job == job.Key {
				v["question"] = q.Name
				return "wait.question." + string(q.Side)
			}
		}
		return ""
	}
	var messages []string
	for _, subscription := range f.Subscriptions {
		if subscription.ElementKey == s.Key {
			messages = append(messages, subscription.Name)
		}
	}
	if len(messages) > 0 {
		v["messageName"] = strings.Join(messages, " / ")
		return "wait.message"
	}
	if slices.ContainsFunc(f.Timers, func(t ops.Timer) bool { return t.ElementKey == s.Key }) {
		return "wait.timer"
	}
	return "wait.event"
}

// lastDate is the end of the year 9999. A suspended timer is due after it.
const lastDate = 253_402_300_800_000

type namedTimer struct {
	ops.Timer
	name string
}

// firstTimer returns the earliest timer of a step, or of what is around it: a sub-process, its flow, or the flow that has called it.
func firstTimer(flows []Flow, s ops.Step) (first namedTimer) {
	parents := map[int64]int64{}
	for _, f := range flows {
		parents[f.Key] = f.CalledBy
		for _, step := range f.Steps {
			parents[step.Key] = cmp.Or(step.ScopeKey, f.Key)
		}
	}
	isAround := map[int64]bool{}
	for key := s.Key; key != 0 && !isAround[key]; key = parents[key] {
		isAround[key] = true
	}
	for _, f := range flows {
		for _, t := range f.Timers {
			if isAround[t.ElementKey] && t.DueAt < lastDate && (first.DueAt == 0 || t.DueAt < first.DueAt) {
				first = namedTimer{t, f.name(t.ElementID)}
			}
		}
	}
	return first
}
