package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// deliver serves the jobs of a step that wait for a worker.
func (r *run) deliver(ctx context.Context, step string) error {
	delete(r.changedSteps, step)
	// One job at a time, because its result may cancel the others. That result marks the step as changed again.
	batch, err := r.lease(step, 1)
	if err != nil || len(batch.JobKeys) == 0 {
		return err
	}
	if err := r.checkMoneyTask(&batch.Jobs[0]); err != nil {
		return err
	}
	return r.execute(ctx, batch.JobKeys[0], &batch.Jobs[0])
}

func (r *run) checkMoneyTask(job *record.Job) (err error) {
	if len(r.Setup.Mocks[job.ElementID])+len(r.Setup.Mocks[job.Type]) > 0 {
		return fmt.Errorf("the money task %s cannot have a mock: mock one of its operations, such as payee.credit", job.ElementID)
	}
	job.CustomHeaders.Each(func(header record.Entry) bool {
		if moneytask.IsResultHeader(header.Name) {
			err = fmt.Errorf("the header %s would replace the result of the money task %s: remove it", header.Name, job.ElementID)
		}
		return err == nil
	})
	return err
}

// execute gives a job to the hub's executor, and its payment to the mocks.
func (r *run) execute(ctx context.Context, key int64, job *record.Job) error {
	var carried executor.Journal
	if variable, ok := job.Variables.Get(record.JournalVariable); ok {
		if err := json.Unmarshal(variable.Value, &carried); err != nil {
			return err
		}
	}
	r.places.payment, r.places.owner = payment.Fold(carried.Entries), carried.Owner
	err := r.hub.perform(ctx, key, job)
	r.places.payment = nil
	return cmp.Or(r.places.err, err)
}

// respondAtPlace ends the wait of an operation, and has the executor query it at once, as a callback does.
func (r *run) respondAtPlace(waiting *request, with response) error {
	if err := r.places.respond(waiting, with); err != nil {
		return err
	}
	return r.signal(waiting.owner, payment.SignalCallback, payment.Signal{Reference: waiting.reference})
}

// decide is an operator's decision about the oldest payment that is in doubt, or else about the case's latest payment.
func (r *run) decide(ctx context.Context, decision contract.Decision) error {
	s := payment.Signal{Decision: &payment.Decision{Decision: decision, By: "scenario"}}
	decided := r.paymentAt(ctx, r.latest().key)
	for _, p := range r.payments(ctx) {
		if o := p.Undecided(); o != nil {
			decided, s.Reference = p, o.Reference
			break
		}
	}
	switch {
	case decided.Payment == nil:
		return errors.New("decide needs a flow with money tasks")
	case s.Reference == "" && decision != contract.DecideRetry:
		return errors.New("no operation has an outcome that is unknown after its deadline, so there is nothing to decide")
	}
	return r.signal(decided.view.Key, payment.SignalDecision+strconv.Itoa(len(decided.view.Journal)), s)
}

func (r *run) signal(owner int64, name string, s payment.Signal) error {
	variables, err := document(s)
	if err == nil {
		_, err = r.engine.send(owner, record.JournalAppend, &record.Journal{Kind: record.JournalSignal, Name: name, Variables: variables})
	}
	return err
}

// cancel cancels the instance that the case has started last.
func (r *run) cancel(ctx context.Context) error {
	view, err := r.client.Lookup(ctx, r.latest().key)
	if err == nil {
		_, err = r.engine.send(view.Key, record.ProcessInstanceCancel, &record.ProcessInstance{TenantID: record.DefaultTenant})
	}
	return err
}
