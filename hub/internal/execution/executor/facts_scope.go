package executor

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

type factInput struct {
	Journal Journal          `json:"payhubJournal"`
	Origin  record.JobOrigin `json:"payhubOrigin"`
	Request json.RawMessage  `json:"request"`
}

// factTask is the delivery of a task that reads a fact, with the proof of its tenant and side. Its payment is nil for a quote, and once the
// engine has forgotten it.
type factTask struct {
	*delivery
	scope   payment.Scope
	request json.RawMessage
	// since is when the task may have begun to wait, in ms since the epoch.
	since int64
	// currency is that of a tally's sums if there is no payment. ticket distinguishes the hooks of one payment in a place's queue.
	currency, ticket string
}

// unreadError means that the engine has not given a job's subject or payment, so the job is delivered again.
type unreadError struct{ error }

var errNoBalance = errors.New("only a payment's own flow and its committed hooks may read a balance, and no process that they call")

// factTaskOf returns an error for a process that may not use the task.
func (e *Executor) factTaskOf(ctx context.Context, jobType string, job sdk.Job[factInput]) (*factTask, error) {
	in := job.Variables
	if in.Journal.Step == 0 {
		return e.separateFactTask(ctx, jobType, job)
	}
	d, err := e.deliver(ctx, contract.Step(jobType), in.Journal, payment.Fold(in.Journal.Entries))
	if err != nil {
		return nil, err
	}
	task := &factTask{delivery: d, scope: payment.FlowScope(d.payment), request: in.Request, since: d.entry().At}
	switch {
	case job.ProcessInstanceKey == in.Journal.Owner:
	case jobType == contract.JobPaymentBalance:
		err = errNoBalance
	default:
		task.scope, err = payment.CheckScope(d.payment.Terms, job.ProcessID)
	}
	return task, err
}

// separateFactTask is factTaskOf for an instance outside a payment.
func (e *Executor) separateFactTask(ctx context.Context, jobType string, job sdk.Job[factInput]) (*factTask, error) {
	if e.Engine == nil {
		return nil, errors.New("a hook's separate instance needs the hub's settings")
	}
	root, err := e.Journals.LookupInstance(ctx, job.Variables.Origin.Root)
	if err != nil {
		return nil, unreadError{err}
	}
	subject, found := journal.SubjectOfJob(job.JobInfo, root)
	switch {
	case jobType == contract.JobPaymentBalance && (!found || subject.Hook != contract.HookCommitted):
		return nil, errNoBalance
	case !found || subject.Hook == contract.HookNotification:
		return nil, errors.New("only a payment's own flow and its screening, fees and committed hooks may count it, and no process they call")
	}
	p, _, err := subject.ReadPayment(ctx, e.Engine)
	if err != nil {
		return nil, unreadError{err}
	}
	now := e.now()
	d := &delivery{Executor: e, Journal: Journal{Now: now.UnixMilli()}, step: contract.Step(jobType), payment: p, began: now}
	if d.memos = newMemos(e.Journals, d.Journal); p != nil {
		d.stop = e.ledgerStopOf(ctx, p)
	}
	return &factTask{
		delivery: d, scope: subject.Scope(), request: job.Variables.Request, since: root.CreatedAt.UnixMilli(),
		currency: subject.Currency, ticket: strconv.FormatInt(root.Key, 10),
	}, nil
}
