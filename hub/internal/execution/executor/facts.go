package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Facts is what the executor needs for the tasks that read a balance or a tally.
type Facts struct {
	// AccountAttributes names the attributes that a tenant's limits, hooks and flows read. It may be nil.
	AccountAttributes func(tenant string) []string
	// AccountAt finds a tenant's account of a party's end, such as payer.savings.
	AccountAt func(p *payment.Payment, tenant, end string) (payment.Leg, *payment.Rejection)
	// Tally validates a request. It may be nil.
	Tally func(contract.TallyRequest) (Tally, error)
	// Engine finds the payment of a hook's separate instance. It may be nil.
	Engine entry.Engine
}

// Tally is one tally of each tenant. Times are ms since the epoch.
type Tally interface {
	// Count counts a payment once, and returns the tally.
	Count(ctx context.Context, tenant string, p *payment.Payment, now int64) (contract.Tally, error)
	// Read counts nothing.
	Read(ctx context.Context, tenant, currency string, now int64) (contract.Tally, error)
}

// factOutput has no report, because reading a fact changes nothing in the payment.
type factOutput struct {
	Balance *contract.Balance `json:"balance,omitempty"`
	Tally   *contract.Tally   `json:"tally,omitempty"`
}

func (e *Executor) factHandler(jobType string, read func(*factTask, context.Context) (factOutput, Verdict, error)) sdk.Handler {
	return sdk.Handle(jobType, func(ctx context.Context, job sdk.Job[factInput]) sdk.Outcome[factOutput] {
		task, err := e.factTaskOf(ctx, jobType, job)
		if unread, is := errors.AsType[unreadError](err); is {
			return sdk.Pending(factOutput{}, time.Second, unread.Error())
		}
		if err != nil {
			return sdk.Fatal[factOutput](fmt.Errorf("%s: %w", jobType, err))
		}
		out, v, err := read(task, ctx)
		task.delays.handBack(e, v.Wait)
		switch {
		case err != nil:
			return sdk.Fatal[factOutput](err)
		case v.Rejection != nil:
			incident := Malformed[factOutput](job.JobInfo, job.Variables.FailJob, v.Rejection)
			return cmp.Or(incident, sdk.Rejected[factOutput](string(v.Rejection.Code), v.Rejection.Reason))
		case v.Wait != nil:
			return sdk.Pending(factOutput{}, v.Wait.For, v.Wait.Reason)
		}
		return sdk.Done(out)
	}, sdk.Lease(lease), sdk.Urgent())
}

// decodeRequest reads the task's variable request. It leaves into as it is if there is none.
func (t *factTask) decodeRequest(into any) error {
	if t.request == nil {
		return nil
	}
	return payment.DecodeRequest(t.request, into)
}

// readTally raises an incident for an invalid request. A flow that caught an error would pay without the review that it has planned.
func (t *factTask) readTally(ctx context.Context) (factOutput, Verdict, error) {
	var r contract.TallyRequest
	if err := t.decodeRequest(&r); err != nil {
		return factOutput{}, Verdict{}, err
	}
	if t.Tally == nil {
		return factOutput{}, Verdict{}, errors.New("a tally needs the hub's settings")
	}
	query, err := t.Tally(r)
	if err != nil {
		return factOutput{}, Verdict{}, err
	}
	var tally contract.Tally
	if t.payment == nil {
		tally, err = query.Read(ctx, t.scope.Tenant, t.currency, t.Now)
	} else {
		tally, err = query.Count(ctx, t.scope.Tenant, t.payment, t.Now)
	}
	if err != nil {
		return factOutput{}, t.wait(nil, payment.PollBackoff(t.since, t.Now), "the tally cannot be read: "+err.Error()), nil
	}
	return factOutput{Tally: &tally}, Verdict{}, nil
}

func (t *factTask) readBalance(ctx context.Context) (factOutput, Verdict, error) {
	d := t.delivery
	leg, rejection, err := t.balanceAccount()
	if rejection != nil || err != nil {
		return factOutput{}, Verdict{Rejection: rejection}, err
	}
	var balance ams.Balance
	read := func(_ place, ctx context.Context, l *payment.Leg) (found lookedUp) {
		defer contained{delivery: d}.recover(&found.Result)
		system, _ := d.systemAt(l.Place) // The gate has checked that this node has it.
		balance, found = systemPlace{d, l.Place, system}.balance(ctx, l)
		return found
	}
	at, ticket := d.placeAt(leg.Place), lookupTicket(d.payment, contract.VarBalance+t.ticket)
	switch found := at.find(ctx, at.read(laneLookup, ticket), read, &leg); found.State {
	case rail.Done:
		shown := contract.Balance{Available: balance.Available.Decimal(), Currency: string(balance.Available.Currency)}
		shown.Attributes = found.attributes
		return factOutput{Balance: &shown}, Verdict{}, nil
	case rail.Rejected:
		return factOutput{}, Verdict{Rejection: &payment.Rejection{Code: found.Code, Reason: shorten(found.Reason)}}, nil
	default:
		return factOutput{}, t.awaitBalance(ctx, ticket, found), nil
	}
}

// balanceAccount returns an error for an account that the task may never read.
func (t *factTask) balanceAccount() (payment.Leg, *payment.Rejection, error) {
	var r contract.BalanceRequest
	if err := t.decodeRequest(&r); err != nil {
		return payment.Leg{}, &payment.Rejection{Code: contract.CodeInvalidRequest, Reason: err.Error(), Malformed: true}, nil
	}
	end := cmp.Or(r.Of, t.scope.Side, payment.PayerLeg)
	switch party, _, _ := strings.Cut(end, "."); {
	case t.holder != nil && r.Of != "" && r.Of != contract.VarHolder:
		return payment.Leg{}, nil, fmt.Errorf("an agreement reads only the balance of its holder, and not of %.40q", r.Of)
	case t.holder != nil:
		return *t.holder, nil, nil
	case !t.scope.Serves(party):
		return payment.Leg{}, nil, fmt.Errorf("a hook of the %s reads only that side's accounts, and not %.40q", t.scope.Side, end)
	case t.payment == nil:
		return payment.Leg{}, payment.Forgotten(), nil
	}
	leg, rejection := t.AccountAt(t.payment, t.scope.Tenant, end)
	if rejection != nil {
		rejection.Malformed = rejection.Code == contract.CodeInvalidRequest
	}
	if rejection == nil && t.placeAt(leg.Place).creditOnly() {
		rejection = &payment.Rejection{Code: contract.CodeNotAdmitted, Reason: reasonCreditOnlyEnd}
	}
	return leg, rejection, nil
}

// awaitBalance waits for the account system. A payment that has moved nothing expires, or is cancelled, as it would at a lookup.
func (t *factTask) awaitBalance(ctx context.Context, ticket string, found lookedUp) Verdict {
	d, p, since, expiry := t.delivery, t.payment, t.since, int64(never)
	const waitsFor = "the account system has not given the balance"
	if t.holder == nil && !p.MustComplete() && p.Restore == nil {
		expiry = expiresAt(ctx, d, since, found.Busy)
	}
	switch {
	case p.Failure != nil && !p.MustComplete():
		return Verdict{Rejection: p.Failure}
	case d.Now >= expiry:
		return Verdict{Rejection: &payment.Rejection{Code: contract.CodeTimeout, Reason: waitsFor + " in time"}}
	}
	held, _ := d.delays.of(ticket)
	return d.wait(nil, cmp.Or(held.For, pollPause(d, since, expiry)), waitsFor+": "+found.Reason)
}

func (s systemPlace) balance(ctx context.Context, l *payment.Leg) (ams.Balance, lookedUp) {
	ctx, cancel := s.call(ctx)
	defer cancel()
	outcome := s.system.Balance(ctx, s.local(l.Account))
	balance, isKnown := outcome.Value()
	if !isKnown {
		return balance, lookedUp{Result: failure(s, outcome)}
	}
	found := lookedUp{LookedUpLeg: payment.LookedUpLeg{Account: l.Account}, Result: rail.Result{State: rail.Done}}
	return balance, s.readAttributes(ctx, l, found)
}
