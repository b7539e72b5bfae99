package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// startedMock, followed by the name of a start, is the mock that gives its payment an outcome.
const startedMock = "started."

// stateRejected is the state of an order that the hub has not accepted, so that there is no payment.
const stateRejected contract.State = "REJECTED"

// current is a payment as it is now, with its instance.
type current struct {
	*payment.Payment
	view      sdk.InstanceView
	rejection string
}

func (c current) status() contract.Status {
	if c.rejection != "" {
		return contract.Status{State: stateRejected, Reason: c.rejection}
	}
	return c.Status()
}

// read returns the payment of an order. That of a refund is its transfer, once it has one.
func (r *run) read(ctx context.Context, o order) (current, error) {
	if o.rejection != "" || o.key.Key == "" {
		return current{Payment: journal.Read(sdk.InstanceView{}), rejection: o.rejection}, nil
	}
	view, err := r.client.Lookup(ctx, o.key)
	if err != nil || o.key.API != journal.APIRefund {
		return current{Payment: journal.Read(view), view: view}, err
	}
	request := journal.ReadRequest(view)
	payer := request.Terms.Tenant
	id := cmp.Or(request.Results[contract.VarTransfer].TransactionID, refund.TransferID(payer, o.key.Key))
	transfer, err := r.read(ctx, order{key: sdk.OnceKey{Tenant: payer, API: journal.APITransfer, Key: id}})
	if p := request.Payment(); p != nil && errors.Is(err, sdk.ErrNotFound) {
		return current{Payment: p, view: view}, nil
	}
	return transfer, err
}

// states returns the state of each of the case's own payments and refunds.
func (r *run) states(ctx context.Context) []string {
	states := []string{}
	for _, o := range r.orders {
		if p, err := r.read(ctx, o); err == nil && !o.plain {
			states = append(states, string(p.status().State))
		}
	}
	return states
}

// payments returns every payment with legs, oldest first.
func (r *run) payments(ctx context.Context) (all []current) {
	for _, key := range r.keys {
		if p := r.paymentAt(ctx, key); p.Payment != nil {
			all = append(all, p)
		}
	}
	return all
}

// paymentAt returns no Payment unless the key's instance has legs.
func (r *run) paymentAt(ctx context.Context, key sdk.OnceKey) current {
	view, _ := r.client.Lookup(ctx, key) // It may have passed its retention, and a case that a timer starts has no instance of its own.
	return current{Payment: entry.WithLegs(view), view: view}
}

// started is what a case can expect of a payment that a flow has started.
type started struct {
	name, payer, institution string
	payee                    contract.Party
	amount                   money.Amount
	status                   contract.Status
}

type startedExpectation struct {
	Name        string `yaml:"name"`
	Amount      string `yaml:"amount"`
	Payer       string `yaml:"payer"`
	Payee       string `yaml:"payee"`
	Institution string `yaml:"institution"`
	State       string `yaml:"state"`
	Code        string `yaml:"code"`
}

func (r *run) started(ctx context.Context) (all []started) {
	for _, s := range r.assumed {
		all = append(all, s.shown())
	}
	for _, p := range r.payments(ctx) {
		t := p.Terms
		amount, _ := money.Parse(t.Amount.Value, t.Amount.Currency) // The intake has validated it.
		s := started{
			amount: amount, payer: t.Payer.ID, payee: t.Payee, status: p.Status(),
			institution: cmp.Or(railOf(p.Payment, p.Leg(payment.PayeeLeg)), t.PayeeTenant),
		}
		switch {
		case t.Start != nil && t.Start.Refusal.Code != "": // It only records a refusal, which the task has thrown.
			continue
		case t.Start != nil:
			s.name = t.Start.Name
		case t.IsRepeat(): // Its terms do not have the author's name.
			s.name = "repeat"
		default:
			continue
		}
		all = append(all, s)
	}
	return all
}

// checkStarted compares every started payment, in order.
func (r *run) checkStarted(ctx context.Context, want *[]startedExpectation) (problems []string) {
	if want == nil {
		return nil
	}
	all := r.started(ctx)
	for i, s := range all {
		if i >= len(*want) {
			problems = append(problems, fmt.Sprintf("the started payment %s of %s is not expected", s.name, s.amount))
			continue
		}
		problems = append(problems, s.differences((*want)[i], i+1)...)
	}
	for i := len(all); i < len(*want); i++ {
		problems = append(problems, "the payment "+cmp.Or((*want)[i].Name, strconv.Itoa(i+1))+" was not started")
	}
	return problems
}

func (s started) differences(want startedExpectation, number int) (problems []string) {
	compare := func(field, got, wanted string, same bool) {
		if wanted != "" && !same {
			problems = append(problems, fmt.Sprintf("the %s of started payment %d is %q, want %q", field, number, got, wanted))
		}
	}
	payee, state, code := s.payee.Type+":"+s.payee.ID, string(s.status.State), string(s.status.Code)
	compare("name", s.name, want.Name, s.name == want.Name)
	compare("amount", s.amount.String(), want.Amount, sameAmount(s.amount, want.Amount))
	compare("payer", s.payer, want.Payer, s.payer == want.Payer)
	compare("payee", payee, want.Payee, payee == want.Payee)
	compare("institution", s.institution, want.Institution, s.institution == want.Institution)
	compare("state", state, want.State, strings.EqualFold(state, want.State))
	compare("code", code, want.Code, code == want.Code)
	return problems
}

// startedNotes say why started payments have failed.
func (r *run) startedNotes(ctx context.Context) (notes []string) {
	for _, s := range r.started(ctx) {
		if s.status.Code != "" {
			notes = append(notes, fmt.Sprintf("note: the started payment %s is %s (%s: %s)", s.name, s.status.State, s.status.Code, s.status.Reason))
		}
	}
	return notes
}

func (r *run) outcome(ctx context.Context) *Outcome {
	o := &Outcome{Payments: r.states(ctx), Started: []string{}, Balances: map[string]string{}, Held: map[string]string{}}
	for _, s := range r.started(ctx) {
		o.Started = append(o.Started, s.name+" "+string(s.status.State))
	}
	for _, tenant := range r.settings.TenantIDs() {
		for account := range r.Setup.Tenants[tenant].Accounts {
			name := tenant + "/" + account
			balance, _ := r.books.balance(ctx, name) // The case has opened it.
			o.Balances[name], o.Held[name] = balance.Ledger.String(), balance.Held.String()
		}
	}
	return o
}
