package scenario

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// transactionID is that of a case's payment, so that correlation keys can be written down. With settings it stands for the real id.
const transactionID = "payment-1"

// run is the state of a running case.
type run struct {
	*testCase
	suite  *suite
	engine *engine
	client *sdk.Client
	hub    runningHub
	books  books
	places *places
	// orders are what the case has started, oldest first. keys are those of all instances, whoever has started them.
	orders  []order
	keys    []sdk.OnceKey
	assumed []*assumed

	open      []*work // jobs and user tasks, oldest first
	incidents map[int64]string
	visited   map[string]bool // ids of elements and processes
	// changedSteps are the job types of money tasks that may have a job for a worker.
	changedSteps map[string]bool
	notes        []string // shown if the case fails
	warned       []string
	screenings   screenings
	nulls        nulls

	mu   sync.Mutex     // a handler may call its mocks in parallel
	used map[string]int // responses of each mock
}

// observe follows the events of a batch.
func (r *run) observe(batch *record.Batch) {
	for i := range batch.Records {
		event := &batch.Records[i]
		if event.Type != record.Event {
			continue
		}
		switch v := event.Value.(type) {
		case *record.Job:
			if moneytask.IsStep(v.Type) {
				r.changedSteps[v.Type] = true
				continue
			}
			if v.Type == contract.JobPaymentStart && event.Intent == record.JobErrorThrown {
				r.notes = append(r.notes, "note: "+v.ElementID+" was rejected: "+v.ErrorMessage)
			}
			if v.Type == contract.JobHooksRun && event.Intent == record.JobCompleted {
				r.observeHooks(event.Key, v)
			}
			opened := event.Intent == record.JobCreated || isAvailableAgain(event.Intent, v)
			r.track(&work{key: event.Key, jobType: v.Type, element: v.ElementID, process: v.BpmnProcessID}, opened)
		case *record.UserTask:
			r.track(&work{key: event.Key, element: v.ElementID}, event.Intent == record.UserTaskCreated)
		case *record.CreatedOnce:
			if event.Intent == record.CreatedOnceCreated {
				r.keys = append(r.keys, sdk.OnceKey{Tenant: v.TenantID, API: v.API, Key: v.IdempotencyKey})
			}
		case *record.Incident:
			if delete(r.incidents, event.Key); event.Intent == record.IncidentCreated {
				r.incidents[event.Key] = v.ElementID + ": " + v.ErrorMessage
			}
		case *record.ProcessInstance:
			r.visited[v.ElementID] = true
			r.suite.cover(event.Intent, v)
		}
	}
	r.locateNulls()
}

func isAvailableAgain(intent record.Intent, job *record.Job) bool {
	return intent == record.JobRecurredAfterBackoff || intent == record.JobFailed && job.Retries > 0 && job.RetryBackoff <= 0
}

func (r *run) track(w *work, isOpen bool) {
	r.open = slices.DeleteFunc(r.open, func(other *work) bool { return other.key == w.key })
	if isOpen {
		r.open = append(r.open, w)
	}
}

// play runs the case and returns what is wrong.
func (r *run) play(ctx context.Context) []string {
	err := r.openHub()
	if err == nil {
		err = r.books.open(ctx)
	}
	if err == nil {
		err = r.start(ctx)
	}
	if err == nil {
		err = r.advance(ctx, 0)
	}
	if err != nil {
		return []string{err.Error()}
	}
	for i, s := range r.Steps {
		problems := r.step(ctx, s)
		if len(problems) > 0 && len(r.Steps) > 1 {
			problems[0] = fmt.Sprintf("step %d: %s", i+1, problems[0])
		}
		if len(problems) > 0 {
			return slices.Concat(problems, r.waiting(), r.startedNotes(ctx), slices.Compact(r.notes))
		}
	}
	var unused []string
	for _, name := range r.ownMocks {
		if have := len(r.Setup.Mocks[name]); r.used[name] < have {
			unused = append(unused, fmt.Sprintf("mock %s has %d responses, but was called %d times", name, have, r.used[name]))
		}
	}
	return unused
}

func (r *run) step(ctx context.Context, s step) []string {
	var wait time.Duration
	var err error
	switch {
	case s.Expect != nil:
		return r.check(ctx, s.Expect)
	case s.Advance != "":
		if wait, err = time.ParseDuration(strings.ReplaceAll(s.Advance, " ", "")); err != nil || wait < 0 {
			err = fmt.Errorf("advance %q must be a duration such as 30s, 5m or 48h", s.Advance)
		}
	case s.Publish != nil:
		message := &record.Message{Name: s.Publish.Name, CorrelationKey: r.idOf(s.Publish.Key), Deadline: -1, TenantID: record.DefaultTenant}
		if message.Variables, err = document(s.Publish.Variables); err == nil {
			_, err = r.engine.send(-1, record.MessagePublish, message)
		}
	case s.Pay != nil:
		for _, p := range s.payments(r.Setup.Payment) {
			err = cmp.Or(err, r.pay(ctx, p))
		}
	case s.Open != nil:
		err = r.openAgreement(ctx, *s.Open)
	case s.Refund != nil:
		err = r.refund(ctx, *s.Refund)
	case s.Confirm != nil:
		err = r.confirm(ctx, *s.Confirm)
	case s.Decide != "":
		err = r.decide(ctx, s.Decide)
	case s.Cancel:
		err = r.cancel(ctx)
	default:
		name := sortedKeys(s.Respond)[0]
		if waiting := r.places.oldestWaiting(name); waiting != nil {
			err = r.respondAtPlace(waiting, s.Respond[name])
		} else if pending := r.pendingStart(name); pending != nil {
			err = r.respondToStart(ctx, pending, s.Respond[name])
		} else if at := slices.IndexFunc(r.open, func(w *work) bool { return w.element == name || w.jobType == name }); at >= 0 {
			err = r.respond(ctx, r.open[at], s.Respond[name])
		} else {
			err = fmt.Errorf("no job, user task or operation %q is open", name)
		}
	}
	if err == nil {
		err = r.advance(ctx, wait)
	}
	if err != nil {
		return []string{err.Error()}
	}
	return nil
}

// advance moves the clock from timer to timer, and serves the jobs in between.
func (r *run) advance(ctx context.Context, by time.Duration) error {
	for until := r.engine.now + by.Milliseconds(); ; {
		var err error
		due, next := r.engine.core.Due(r.engine.now)
		switch at := slices.IndexFunc(r.open, func(w *work) bool { return !w.offered }); {
		case due:
			_, err = r.engine.decide()
		case len(r.changedSteps) > 0:
			err = r.deliver(ctx, sortedKeys(r.changedSteps)[0])
		case at >= 0:
			err = r.offer(ctx, r.open[at])
		case r.engine.now == until:
			return nil
		default:
			r.engine.now = min(next, until)
		}
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
}
