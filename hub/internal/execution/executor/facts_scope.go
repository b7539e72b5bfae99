package executor

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

type factInput struct {
	Journal Journal          `json:"payhubJournal"`
	Origin  record.JobOrigin `json:"payhubOrigin"`
	Request json.RawMessage  `json:"request"`
	FailJob string           `json:"payhubFailJob"`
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
	// holder is nil unless the task is in an agreement.
	holder *payment.Leg
}

// unreadError means that the engine has not given a job's subject or payment, so the job is delivered again.
type unreadError struct{ error }

var errNoBalance = errors.New(
	"only a payment's own flow, its committed hooks and an agreement may read a balance, and no process that they call")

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
	subject, found := entry.SubjectOfJob(job.JobInfo, root)
	switch {
	case found && subject.Agreement != nil:
		return e.agreementFactTask(ctx, jobType, job, subject)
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

// agreementFactTask gives the delivery a payment that is never stored, because the gates and adapters take the caller of a read from one.
func (e *Executor) agreementFactTask(ctx context.Context, jobType string, job sdk.Job[factInput], s entry.Subject) (*factTask, error) {
	if jobType != contract.JobPaymentBalance {
		return nil, errors.New("an agreement has no payment to count")
	}
	now, holder := e.now(), s.HolderLeg()
	payer, payee := holder, holder
	payer.ID, payee.ID = payment.PayerLeg, payment.PayeeLeg
	p := &payment.Payment{Legs: []payment.Leg{payer, payee}, History: payment.History{AcceptedAt: now.UnixMilli()}}
	p.Terms.TransactionID, p.Terms.Tenant = s.Agreement.ID, s.Tenant
	d := &delivery{Executor: e, Journal: Journal{Now: now.UnixMilli()}, step: contract.Step(jobType), payment: p, began: now}
	d.memos, d.stop = newMemos(e.Journals, d.Journal), e.ledgerStopOf(ctx, p)
	// No record has the time at which the task began, so it never expires, and polls as one that has waited for a while.
	const waited = 5 * time.Minute
	return &factTask{delivery: d, request: job.Variables.Request, since: now.Add(-waited).UnixMilli(), holder: &holder}, nil
}
