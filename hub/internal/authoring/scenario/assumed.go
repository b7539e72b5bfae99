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

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

// assumed is a payment that a flow has started in a case without settings. It passes the hub's checks of authority, but does not run.
type assumed struct {
	id      string
	request starts.Request
	plan    starts.Plan
	outcome contract.PaymentOutcome
	// waiting are the jobs that wait for its outcome.
	waiting []*work
}

// assumeStart serves a job of payhub.payment.start in a case without settings.
func (r *run) assumeStart(ctx context.Context, w *work) error {
	if err := r.activate(w); err != nil {
		return err
	}
	request, err := starts.Parse(w.request())
	if request.Grant != "" {
		return fmt.Errorf("the task %s names a grant, which needs the hub's settings: name them, as in settings: init", w.element)
	}
	var s *assumed
	if err == nil {
		s, err = r.startOnce(ctx, w, request)
	}
	if rejected, ok := errors.AsType[*starts.RejectedError](err); ok {
		thrown := &record.Job{ErrorCode: string(rejected.Code), ErrorMessage: rejected.Reason, TenantID: record.DefaultTenant}
		_, err = r.engine.send(w.key, record.JobThrowError, thrown)
		return err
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

func (r *run) startOnce(ctx context.Context, w *work, request starts.Request) (s *assumed, err error) {
	id := starts.ID("", strconv.FormatInt(rootOf(w), 10), request.Name)
	if i := slices.IndexFunc(r.assumed, func(s *assumed) bool { return s.id == id }); i >= 0 {
		if !bytes.Equal(r.assumed[i].request.Content(), request.Content()) {
			return nil, starts.OtherTerms(request.Name)
		}
		return r.assumed[i], nil
	}
	s = &assumed{id: id, request: request}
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
	r.assumed = append(r.assumed, s)
	return s, r.limit(ctx, s)
}

func (r *run) planStart(ctx context.Context, w *work, request starts.Request, id string) (starts.Plan, error) {
	if parent := r.paymentAt(ctx, r.latest().key); parent.Payment != nil && parent.view.Key == rootOf(w) {
		var others []payment.Refund
		for _, other := range r.assumed {
			if !other.outcome.Void {
				others = append(others, other.plan.Start.Draw)
			}
		}
		return starts.FromLeg(parent.Payment, parent.Terms.Owner(), request, id, others)
	}
	var tenants []tenant.Tenant
	for _, id := range sortedKeys(r.Setup.Tenants) {
		tenants = append(tenants, tenant.Tenant{ID: id, Grants: r.Setup.Tenants[id].Grants})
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
func (r *run) limit(ctx context.Context, s *assumed) error {
	if s.outcome.Void {
		return nil
	}
	p := &payment.Payment{Terms: payment.Terms{
		TransactionID: s.id, Tenant: s.plan.Payer.Tenant, Payer: s.plan.Payer.Party, Amount: payment.Wire(s.plan.Amount),
	}}
	p.Terms.Start, p.History.AcceptedAt = &s.plan.Start, r.engine.now
	rejection, err := starts.Counter{Engine: r.client, Heads: &velocity.Heads{}}.Claim(ctx, p)
	if rejection != nil {
		return s.resolve(response{Reject: string(rejection.Code)})
	}
	return err
}

func (s *assumed) resolve(with response) error {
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
func (r *run) pendingStart(name string) *assumed {
	for _, s := range r.assumed {
		if startedMock+s.request.Name == name && !s.outcome.State.Final() {
			return s
		}
	}
	return nil
}

func (r *run) respondToStart(ctx context.Context, s *assumed, with response) error {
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

func (s *assumed) shown() started {
	return started{
		name: s.request.Name, amount: s.plan.Amount, payer: s.plan.Payer.Account, payee: s.request.Payee,
		institution: s.request.Payee.FSP,
		status:      contract.Status{State: s.outcome.State, Code: cmp.Or(s.outcome.Failure, &contract.PaymentFailure{}).Code},
	}
}

// rootOf returns the key of the top instance of an activated job.
func rootOf(w *work) int64 {
	var origin record.JobOrigin
	variable, _ := w.job.Variables.Get(record.OriginVariable)
	_ = json.Unmarshal(variable.Value, &origin) // The engine wrote it.
	return origin.Root
}

func (r *run) warnings() (all []string) {
	for _, s := range r.assumed {
		all = append(all, "the started payment "+s.request.Name+" was only assumed, and moved no money: name the hub's settings to run it")
	}
	return slices.Compact(all)
}
