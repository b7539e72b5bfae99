package timeline

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// Flow is one instance that works for a payment.
type Flow struct {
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
	names, namesErr := ops.ElementNames(ctx, store, instance.DefinitionKey)
	history, historyErr := store.History(ctx, key)
	f = Flow{Names: names, Steps: instance.Steps, History: history}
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

func (f Flow) name(s ops.Step) string { return cmp.Or(f.Names[s.ElementID], s.ElementID) }

// steps has one entry for each step that has ended, however many attempts it took. A money task fails its job in order to wait.
func (f Flow) steps() (entries []Entry) {
	for _, s := range f.Steps {
		if !isShown(s) || s.LeftAt == 0 {
			continue
		}
		e := Entry{At: s.EnteredAt, Kind: Step, Text: f.name(s) + ": completed"}
		if s.State == string(ops.Destroyed) {
			e.Text, e.Detail = f.name(s)+": interrupted", f.lastError(s)
		}
		entries = append(entries, e)
	}
	return entries
}

// lastError returns what a worker has last reported about a step. That of a BPMN error begins with its code.
func (f Flow) lastError(s ops.Step) (text string) {
	for _, e := range slices.Backward(f.History) {
		if e.Kind == ops.Failed && e.ScopeKey == s.Key {
			_ = json.Unmarshal(e.Value, &text) // An attempt without a message has no value.
			break
		}
	}
	return text
}

func (f Flow) waits(facts Facts) (entries []Entry) {
	for _, s := range f.Steps {
		if !isShown(s) || s.LeftAt != 0 {
			continue
		}
		what, until := f.awaited(s, facts)
		for _, timer := range f.Timers {
			if timer.ElementKey == s.Key && (until == 0 || timer.DueAt < until) {
				until = timer.DueAt
			}
		}
		entries = append(entries, Entry{
			At: s.EnteredAt, Kind: Wait, Text: f.name(s) + ": waits for " + what, Until: until, Detail: f.lastError(s),
		})
	}
	return entries
}

// awaited returns what an active step waits for, and its deadline if the payment has one.
func (f Flow) awaited(s ops.Step, facts Facts) (what string, until int64) {
	isStuck := func(i ops.Incident) bool { return i.ElementKey == s.Key && i.ResolvedAt == 0 }
	if slices.ContainsFunc(facts.Incidents, isStuck) {
		return "an operator to resolve its incident", 0
	}
	if s.Type == "USER_TASK" {
		return "a user to complete the task", 0
	}
	for _, job := range f.Jobs {
		switch {
		case job.ElementKey != s.Key:
		case strings.HasPrefix(job.Type, contract.StepPrefix) && facts.Transfer.Payment != nil:
			return awaitedByPayment(facts.Transfer, job)
		default:
			return "a worker of the type " + job.Type, 0
		}
	}
	var messages []string
	for _, subscription := range f.Subscriptions {
		if subscription.ElementKey == s.Key {
			messages = append(messages, subscription.Name)
		}
	}
	if len(messages) > 0 {
		return "the message " + strings.Join(messages, " or "), 0
	}
	if slices.ContainsFunc(f.Timers, func(t ops.Timer) bool { return t.ElementKey == s.Key }) {
		return "its timer", 0
	}
	return "an event", 0
}
