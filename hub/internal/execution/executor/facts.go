package executor

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Facts is what the executor needs for the tasks that read a balance or a tally.
type Facts struct {
	// AccountAttributes names the attributes that a tenant's limits, hooks and flows read. It may be nil.
	AccountAttributes func(tenant string) []string
	// AccountAt finds the account of a party's end, such as payer.savings.
	AccountAt func(p *payment.Payment, end string) (payment.Leg, *payment.Rejection)
	// Tally validates a request. It may be nil.
	Tally func(contract.TallyRequest) (Count, error)
}

// Count counts a payment once, and returns the tally at a time, in ms since the epoch.
type Count = func(ctx context.Context, p *payment.Payment, now int64) (contract.Tally, error)

// factOutput has no report, because reading a fact changes nothing in the payment.
type factOutput struct {
	Balance *contract.Balance `json:"balance,omitempty"`
	Tally   *contract.Tally   `json:"tally,omitempty"`
}

// factHandler serves a task that only a payment's own flow may use. A hook may be another tenant's, and a called process may be a hook.
func (e *Executor) factHandler(jobType string, read func(*delivery, context.Context) (factOutput, Verdict, error)) sdk.Handler {
	return sdk.HandleWith(jobType, sdk.Handling[input, factOutput]{
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[factOutput] {
			in := job.Variables
			if in.Journal.Step == 0 || job.ProcessInstanceKey != in.Journal.Owner {
				return sdk.Fatal[factOutput](errors.New("only a payment's own flow may use " + jobType + ", and no hook or called process"))
			}
			d, err := e.deliver(ctx, contract.Step(jobType), in.Journal, in.payment)
			if err != nil {
				return sdk.Fatal[factOutput](err)
			}
			out, v, err := read(d, ctx)
			d.delays.handBack(e, v.Wait)
			switch {
			case err != nil:
				return sdk.Fatal[factOutput](err)
			case v.Rejection != nil:
				return sdk.Rejected[factOutput](string(v.Rejection.Code), v.Rejection.Reason)
			case v.Wait != nil:
				return sdk.Pending(factOutput{}, v.Wait.For, v.Wait.Reason)
			}
			return sdk.Done(out)
		},
	}, sdk.Lease(lease), sdk.Urgent())
}

// decodeRequest reads the task's variable request from the journal. It leaves into as it is if there is none.
func (d *delivery) decodeRequest(into any) error {
	var step struct {
		Request json.RawMessage `json:"request"`
	}
	if err := json.Unmarshal(d.entry().Variables, &step); err != nil || step.Request == nil {
		return err
	}
	decoder := json.NewDecoder(bytes.NewReader(step.Request))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("request: %w", err)
	}
	return nil
}

// readTally raises an incident for an invalid request. A flow that caught an error would pay without the review that it has planned.
func (d *delivery) readTally(ctx context.Context) (factOutput, Verdict, error) {
	var r contract.TallyRequest
	if err := d.decodeRequest(&r); err != nil {
		return factOutput{}, Verdict{}, err
	}
	if d.Tally == nil {
		return factOutput{}, Verdict{}, errors.New("a tally needs the hub's settings")
	}
	count, err := d.Tally(r)
	if err != nil {
		return factOutput{}, Verdict{}, err
	}
	tally, err := count(ctx, d.payment, d.Now)
	if err != nil {
		return factOutput{}, d.wait(nil, payment.PollBackoff(d.entry().At, d.Now), "the tally cannot be read: "+err.Error()), nil
	}
	return factOutput{Tally: &tally}, Verdict{}, nil
}

func (d *delivery) readBalance(ctx context.Context) (factOutput, Verdict, error) {
	leg, rejection := d.balanceAccount()
	if rejection != nil {
		return factOutput{}, Verdict{Rejection: rejection}, nil
	}
	var balance ams.Balance
	read := func(_ place, ctx context.Context, l *payment.Leg) (found lookedUp) {
		defer contained{delivery: d}.recover(&found.Result)
		system, _ := d.systemAt(l.Place) // The gate has checked that this node has it.
		balance, found = systemPlace{d, l.Place, system}.balance(ctx, l)
		return found
	}
	at, ticket := d.placeAt(leg.Place), lookupTicket(d.payment, contract.VarBalance)
	switch found := at.find(ctx, at.read(laneLookup, ticket), read, &leg); found.State {
	case rail.Done:
		shown := contract.Balance{Available: balance.Available.Decimal(), Currency: string(balance.Available.Currency)}
		shown.Attributes = found.attributes
		return factOutput{Balance: &shown}, Verdict{}, nil
	case rail.Rejected:
		return factOutput{}, Verdict{Rejection: &payment.Rejection{Code: found.Code, Reason: shorten(found.Reason)}}, nil
	default:
		return factOutput{}, d.awaitBalance(ctx, ticket, found), nil
	}
}

func (d *delivery) balanceAccount() (payment.Leg, *payment.Rejection) {
	var r contract.BalanceRequest
	if err := d.decodeRequest(&r); err != nil {
		return payment.Leg{}, &payment.Rejection{Code: contract.CodeInvalidRequest, Reason: err.Error()}
	}
	leg, rejection := d.AccountAt(d.payment, cmp.Or(r.Of, payment.PayerLeg))
	if rejection == nil && d.placeAt(leg.Place).creditOnly() {
		rejection = &payment.Rejection{Code: contract.CodeNotAdmitted, Reason: reasonCreditOnlyEnd}
	}
	return leg, rejection
}

// awaitBalance waits for the account system. A payment that has moved nothing expires, or is cancelled, as it would at a lookup.
func (d *delivery) awaitBalance(ctx context.Context, ticket string, found lookedUp) Verdict {
	p, since, expiry := d.payment, d.entry().At, int64(never)
	const waitsFor = "the account system has not given the balance"
	if !p.MustComplete() && p.Restore == nil {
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
