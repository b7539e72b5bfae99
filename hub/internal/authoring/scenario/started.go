package scenario

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/starts"
	"github.com/payhub/payhub/hub/internal/payments/velocity"
	"github.com/payhub/payhub/hub/internal/server/config"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// startedMock, followed by the name of a start, is the mock that gives its payment an outcome.
const startedMock = "started."

// started is a payment that a flow has started. It passes the hub's own checks of authority, but it does not run, and moves no money.
type started struct {
	id      string
	request starts.Request
	plan    starts.Plan
	outcome contract.PaymentOutcome
	// waiting are the jobs that wait for its outcome.
	waiting []*work
}

type startedExpectation struct {
	Name        string `yaml:"name"`
	Amount      string `yaml:"amount"`
	Payer       string `yaml:"payer"`
	Payee       string `yaml:"payee"`
	Institution string `yaml:"institution"`
	State       string `yaml:"state"`
}

// serveStart serves a job of payhub.payment.start.
func (r *run) serveStart(ctx context.Context, w *work) error {
	if len(r.Setup.Mocks[w.element])+len(r.Setup.Mocks[w.jobType]) > 0 {
		return fmt.Errorf("the task %s cannot have a mock: give its payment an outcome by the mock %sNAME", w.element, startedMock)
	}
	if err := r.activate(w); err != nil {
		return err
	}
	request, err := starts.Parse(w.request)
	var s *started
	if err == nil {
		s, err = r.startOnce(ctx, w, request)
	}
	if rejected, ok := errors.AsType[*starts.RejectedError](err); ok {
		r.notes = append(r.notes, "note: "+w.element+" was rejected: "+rejected.Reason)
		return r.respond(ctx, w, response{Error: string(rejected.Code)})
	}
	if incident, ok := errors.AsType[*starts.IncidentError](err); ok {
		return r.respond(ctx, w, response{Fail: incident.Reason})
	}
	switch {
	case err != nil:
		return err
	case !request.Wait:
		return r.completeStart(ctx, w, s.id, contract.PaymentOutcome{State: contract.Received})
	case !s.outcome.State.Final():
		s.waiting = append(s.waiting, w)
		return nil
	}
	return r.completeStart(ctx, w, s.id, s.outcome)
}

func (r *run) completeStart(ctx context.Context, w *work, id string, outcome contract.PaymentOutcome) error {
	result := contract.StartedPayment{TransactionID: id, PaymentOutcome: outcome}
	return r.respond(ctx, w, response{Complete: object{contract.VarStartedPayment: result}})
}

func (r *run) startOnce(ctx context.Context, w *work, request starts.Request) (s *started, err error) {
	id := starts.ID("", strconv.FormatInt(w.origin.Root, 10), request.Name)
	if i := slices.IndexFunc(r.started, func(s *started) bool { return s.id == id }); i >= 0 {
		if !bytes.Equal(r.started[i].request.Content(), request.Content()) {
			return nil, starts.OtherTerms(request.Name)
		}
		return r.started[i], nil
	}
	s = &started{id: id, request: request}
	if s.plan, err = r.planStart(ctx, w, request, id); err != nil {
		return nil, err
	}
	mock, mocked := r.mocked(startedMock+request.Name, true)
	if !mocked {
		mock = response{Fault: faultNone}
	}
	if err := s.resolve(mock); err != nil {
		return nil, err
	}
	r.started = append(r.started, s)
	return s, r.limit(ctx, s)
}

func (r *run) planStart(ctx context.Context, w *work, request starts.Request, id string) (starts.Plan, error) {
	view, _ := r.engine.Lookup(ctx, r.key) // A case that a timer starts has no instance of its own.
	if parent := journal.WithLegs(view); parent != nil && view.Key == w.origin.Root {
		var others []payment.Refund
		for _, other := range r.started {
			if !other.outcome.Void {
				others = append(others, other.plan.Start.Draw)
			}
		}
		return starts.FromLeg(parent, request, id, others)
	}
	var tenants []config.Tenant
	for _, id := range sortedKeys(r.Setup.Tenants) {
		tenants = append(tenants, config.Tenant{ID: id, Grants: r.Setup.Tenants[id].Grants})
	}
	grants, err := starts.NewGrants(tenants, lease)
	if err == nil {
		_, err = grants.Tenant(w.process)
	}
	if err != nil {
		return starts.Plan{}, err
	}
	runs := func(version string) (bool, error) { // A case does not know which number the hub will give to the model.
		_, err := strconv.Atoi(version)
		return err == nil || version == r.suite.processes[w.process].VersionTag, nil
	}
	return grants.Plan(w.process, runs, request)
}

// limit fails a payment that exceeds its grant.
func (r *run) limit(ctx context.Context, s *started) error {
	if s.outcome.Void {
		return nil
	}
	p := &payment.Payment{Terms: payment.Terms{
		TransactionID: s.id, Tenant: s.plan.Payer.Tenant, Payer: s.plan.Payer.Party, Amount: payment.Wire(s.plan.Amount),
	}}
	p.Terms.Start, p.History.AcceptedAt = &s.plan.Start, r.engine.now
	rejection, err := starts.Counter{Engine: r.engine, Heads: &velocity.Heads{}}.Claim(ctx, p)
	if rejection != nil {
		return s.resolve(response{Reject: string(rejection.Code)})
	}
	return err
}

func (s *started) resolve(with response) error {
	failure := &contract.PaymentFailure{Code: contract.Code(cmp.Or(with.Reject, string(contract.CodeOther))), Reason: "rejected by a mock"}
	switch {
	case with.Reject != "", with.Fault == faultUnconfirmed:
		s.outcome = contract.PaymentOutcome{State: contract.Aborted, Void: with.Reject != "", Failure: failure}
	case with.Fault == faultNone:
		s.outcome = contract.PaymentOutcome{State: contract.Committed}
	case with.Fault == faultPending:
		s.outcome = contract.PaymentOutcome{State: contract.Reserved}
	default:
		return fmt.Errorf("the response for %s%s must be reject, or the fault none, pending or unconfirmed", startedMock, s.request.Name)
	}
	return nil
}

// pendingStart returns the oldest pending payment that a mock's name stands for; nil if there is none.
func (r *run) pendingStart(name string) *started {
	for _, s := range r.started {
		if startedMock+s.request.Name == name && !s.outcome.State.Final() {
			return s
		}
	}
	return nil
}

func (r *run) respondToStart(ctx context.Context, s *started, with response) error {
	if err := s.resolve(with); err != nil || !s.outcome.State.Final() {
		return err
	}
	for _, w := range s.waiting {
		if !slices.Contains(r.open, w) { // A boundary event has ended the task.
			continue
		}
		if err := r.completeStart(ctx, w, s.id, s.outcome); err != nil {
			return err
		}
	}
	return nil
}

// checkStarted compares every started payment, in order.
func (r *run) checkStarted(want *[]startedExpectation) (problems []string) {
	if want == nil {
		return nil
	}
	for i, s := range r.started {
		if i >= len(*want) {
			problems = append(problems, fmt.Sprintf("the started payment %s of %s is not expected", s.request.Name, s.plan.Amount))
			continue
		}
		problems = append(problems, s.differences((*want)[i], i+1)...)
	}
	for _, missing := range (*want)[min(len(r.started), len(*want)):] {
		problems = append(problems, "the payment "+missing.Name+" was not started")
	}
	return problems
}

func (s *started) differences(want startedExpectation, number int) (problems []string) {
	compare := func(field, got, wanted string, same bool) {
		if wanted != "" && !same {
			problems = append(problems, fmt.Sprintf("the %s of started payment %d is %q, want %q", field, number, got, wanted))
		}
	}
	payee, state := s.request.Payee.Type+":"+s.request.Payee.ID, string(s.outcome.State)
	compare("name", s.request.Name, want.Name, s.request.Name == want.Name)
	compare("amount", s.plan.Amount.String(), want.Amount, sameAmount(s.plan.Amount, want.Amount))
	compare("payer", s.plan.Payer.Account, want.Payer, s.plan.Payer.Account == want.Payer)
	compare("payee", payee, want.Payee, payee == want.Payee)
	compare("institution", s.request.Payee.FSP, want.Institution, s.request.Payee.FSP == want.Institution)
	compare("state", state, want.State, strings.EqualFold(state, want.State))
	return problems
}

// originOf reads the origin of an activated job.
func originOf(job *record.Job) (origin record.JobOrigin, err error) {
	variable, _ := job.Variables.Get(record.OriginVariable)
	err = json.Unmarshal(variable.Value, &origin)
	return origin, err
}
