package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// newExecutor returns the hub's executor on the books and mocks of the case. It needs no Journals, because the ledger writes no memos.
func (r *run) newExecutor() *executor.Executor {
	e := executor.New(func(id string) (ams.System, bool) { return r.systemAt(payment.Place{Tenant: id}) }, nil, executor.Alone{})
	e.Further = r.furtherSystems()
	e.Rails = func(payment.Place) (rail.Rail, bool) { return mockRail{r.places}, true }
	e.Suspense = func(tenant string, currency money.Currency) string {
		return r.Setup.Tenants[tenant].SuspenseAccounts[string(currency)]
	}
	e.Screen = hooks.Screener{Engine: r.engine, Evaluate: r.evaluate, Tenants: r.directory}.Screen
	e.Clock = func() time.Time { return time.UnixMilli(r.engine.now) }
	return e
}

// deliver serves the jobs of a step that wait for a worker.
func (r *run) deliver(ctx context.Context, step string) error {
	delete(r.changedSteps, step)
	response, err := r.engine.send(-1, record.JobBatchActivate, &record.JobBatch{
		Type: step, Worker: "scenario", Timeout: lease.Milliseconds(), MaxJobsToActivate: 1,
		TenantIDs: []string{record.DefaultTenant}, FetchVariables: []string{record.JournalVariable},
	})
	if err != nil {
		return err
	}
	// One job at a time, because its result may cancel the others. That result marks the step as changed again.
	batch := response.(*record.JobBatch)
	if len(batch.JobKeys) == 0 {
		return nil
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

// execute does what the executor's worker does with one delivery.
func (r *run) execute(ctx context.Context, key int64, job *record.Job) error {
	var carried executor.Journal
	if variable, ok := job.Variables.Get(record.JournalVariable); ok {
		if err := json.Unmarshal(variable.Value, &carried); err != nil {
			return err
		}
	}
	r.places.payment = payment.Fold(carried.Entries)
	verdict, failure := r.newExecutor().Execute(ctx, contract.Step(job.Type), carried)
	output := executor.Output{Report: verdict.Report, Prepared: verdict.Prepared}
	if job.ProcessInstanceKey != carried.Owner {
		current, _ := job.Variables.Get(contract.VarPaymentOutcome)
		output.Outcome = verdict.OutcomeForCaller(json.RawMessage(current.Value))
	}
	variables, err := document(output)
	if err = cmp.Or(r.places.err, err); err != nil {
		return err
	}
	intent, command := record.JobComplete, &record.Job{TenantID: record.DefaultTenant, Variables: variables}
	switch {
	case failure != nil:
		intent, command.ErrorMessage = record.JobFail, failure.Error()
	case verdict.Wait != nil:
		intent, command.Retries, command.RetryBackoff = record.JobFail, job.Retries, verdict.Wait.For.Milliseconds()
	case verdict.Rejection != nil:
		intent, command.ErrorCode, command.ErrorMessage = record.JobThrowError, string(verdict.Rejection.Code), verdict.Rejection.Reason
	}
	_, err = r.engine.send(key, intent, command)
	return err
}

// respondAtPlace ends the wait of an operation, and has the executor query it at once, as a callback does.
func (r *run) respondAtPlace(ctx context.Context, name string, with response) error {
	reference, err := r.places.respond(name, with)
	if err != nil {
		return err
	}
	return r.signal(ctx, payment.SignalCallback, payment.Signal{Reference: reference})
}

// decide is an operator's decision about the operation that puts the payment in doubt.
func (r *run) decide(ctx context.Context, decision contract.Decision) error {
	view, err := r.engine.Lookup(ctx, r.key)
	if err != nil {
		return err
	}
	p := journal.WithLegs(view)
	if p == nil {
		return errors.New("decide needs a flow with money tasks")
	}
	s := payment.Signal{Decision: &payment.Decision{Decision: decision, By: "scenario"}}
	if o := p.Undecided(); o != nil {
		s.Reference = o.Reference
	} else if decision != contract.DecideRetry {
		return errors.New("no operation has an outcome that is unknown after its deadline, so there is nothing to decide")
	}
	return r.signal(ctx, payment.SignalDecision+strconv.Itoa(len(view.Journal)), s)
}

func (r *run) signal(ctx context.Context, name string, s payment.Signal) error {
	view, lookupErr := r.engine.Lookup(ctx, r.key)
	variables, err := document(s)
	if err = cmp.Or(lookupErr, err); err != nil {
		return err
	}
	_, err = r.engine.send(view.Key, record.JournalAppend, &record.Journal{Kind: record.JournalSignal, Name: name, Variables: variables})
	return err
}

// cancel cancels the instance that the case started.
func (r *run) cancel(ctx context.Context) error {
	view, err := r.engine.Lookup(ctx, r.key)
	if err == nil {
		_, err = r.engine.send(view.Key, record.ProcessInstanceCancel, &record.ProcessInstance{TenantID: record.DefaultTenant})
	}
	return err
}
