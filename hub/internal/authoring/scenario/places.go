package scenario

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// lookupKind names the lookup of a leg's party in a mock, as if it were a kind of operation.
const lookupKind = "lookup"

// places applies the mocks of a case to the requests that the executor sends to account systems and rails. A mock is named LEG.KIND.
type places struct {
	run *run
	// payment is that of the money task in progress, or nil. owner is the key of its journal.
	payment *payment.Payment
	owner   int64
	// paymentOf returns the payment of an operation, and the key of its journal.
	paymentOf func(reference string) (*payment.Payment, int64)

	mu      sync.Mutex             // a delivery sends its operations in parallel
	waiting []*request             // oldest first
	decided map[string]rail.Result // by reference: the rejections, and the results of the rail
	err     error                  // the first response that did not fit its request
}

// request is an operation or a lookup on its way to a place.
type request struct {
	name, reference string
	owner           int64
	onRail          bool
	// execute has the place carry it out.
	execute func()
	// shown is what the place says while the request waits for a step.
	shown rail.Result
}

var silence = rail.Result{Reason: "the mock gave no response"}

func (p *places) operation(reference string, execute func()) *request {
	paid, owner := p.paymentOf(reference)
	o := paid.Operation(reference)
	return &request{name: p.nameOf(paid, o), reference: reference, owner: owner, onRail: paid.PlaceOf(o).OnRail(), execute: execute}
}

func (p *places) inProgress(string) (*payment.Payment, int64) { return p.payment, p.owner }

// nameOf returns the name of an operation's mock. The name of a start also stands for the operation that decides its payment.
func (p *places) nameOf(paid *payment.Payment, o *payment.Operation) string {
	name := prefixOf(paid) + cmp.Or(o.Leg, payment.PayerLeg) + "." + string(o.Kind)
	paysPayee := o.Kind == payment.Transfer || o.Leg == payment.PayeeLeg && o.Kind != payment.Reverse
	decides := o.Kind == payment.Collect || paysPayee && paid.Terms.PayerRail == ""
	if start := paid.Terms.Start; start != nil && decides && len(p.run.Setup.Mocks[name]) == 0 {
		return startedMock + start.Name
	}
	return name
}

// prefixOf keeps the mocks of the case's own payments from those that its flows start.
func prefixOf(paid *payment.Payment) string {
	if start := paid.Terms.Start; start != nil {
		return startedMock + start.Name + "."
	}
	return ""
}

// send applies the next response of a request's mock. It returns Done if the request was executed and the caller gets its result.
func (p *places) send(r *request) rail.Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, waiting := range p.waiting {
		if waiting.name == r.name && waiting.owner == r.owner {
			return waiting.shown
		}
	}
	delete(p.decided, r.reference) // a rejected booking is tried again under the same reference
	mock, mocked := p.run.mocked(r.name, true)
	if !mocked {
		mock = response{Fault: faultNone}
	}
	return p.apply(r, mock)
}

func (p *places) apply(r *request, with response) rail.Result {
	switch {
	case with.Reject != "":
		p.decided[r.reference] = rail.Result{State: rail.Rejected, Code: contract.Code(with.Reject)}
		return p.decided[r.reference]
	case with.Fault == faultNone:
		r.execute()
		return rail.Result{State: rail.Done}
	case with.Fault == faultLostResponse:
		r.execute()
	case with.Fault == faultUnreachable:
		return rail.Result{State: rail.NotSent, Reason: "the mock cannot be reached"}
	case with.Fault == faultTimeout:
		r.shown, p.waiting = silence, append(p.waiting, r)
	case with.Fault == faultPending && r.onRail:
		r.shown, p.waiting = rail.Result{State: rail.Pending}, append(p.waiting, r)
		return r.shown
	case with.Fault != faultLostRequest:
		p.err = cmp.Or(p.err, fmt.Errorf("%s is an operation, so its response must be reject or fault; only a rail can be pending", r.name))
	}
	return silence
}

// query returns what the mocks know about a reference; None if they know nothing.
func (p *places) query(reference string) rail.Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.waiting {
		if r.reference == reference {
			return r.shown
		}
	}
	if result, ok := p.decided[reference]; ok {
		return result
	}
	return rail.Result{State: rail.None}
}

// lookUp applies the mock of the first leg that matches.
func (p *places) lookUp(matches func(l payment.Leg) bool) rail.Result {
	if p.payment == nil {
		return rail.Result{State: rail.Done}
	}
	for _, l := range p.payment.Legs {
		if l.Checked || !matches(l) {
			continue
		}
		name := prefixOf(p.payment) + l.ID + "." + lookupKind
		reference := p.payment.Terms.TransactionID + ":" + name
		if known := p.query(reference); known.State != rail.None {
			return known
		}
		return p.send(&request{name: name, reference: reference, owner: p.owner, execute: func() {}})
	}
	return rail.Result{State: rail.Done}
}

// oldestWaiting returns nil if no request of a mock waits.
func (p *places) oldestWaiting(name string) *request {
	if i := slices.IndexFunc(p.waiting, func(r *request) bool { return r.name == name }); i >= 0 {
		return p.waiting[i]
	}
	return nil
}

// respond ends the wait of a request.
func (p *places) respond(r *request, with response) error {
	p.waiting = slices.DeleteFunc(p.waiting, func(other *request) bool { return other == r })
	p.apply(r, with)
	return p.err
}

// mockRail is every rail of a case. It is idempotent, and executes an operation at once unless a mock says otherwise.
type mockRail struct{ *places }

// Capabilities implements rail.Rail.
func (mockRail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, Idempotent: true, Issuer: "mock", BankCodes: "mock"}, nil
}

// Send implements rail.Rail.
func (m mockRail) Send(_ context.Context, op rail.Operation) rail.Result {
	return m.send(m.operation(op.Reference, func() { m.decided[op.Reference] = rail.Result{State: rail.Done} }))
}

// Query implements rail.Rail.
func (m mockRail) Query(_ context.Context, op rail.Operation) rail.Result {
	return m.query(op.Reference)
}

// FindParty implements rail.PartyFinder.
func (m mockRail) FindParty(context.Context, contract.Party) (string, rail.Result) {
	return "", m.lookUp(payment.Leg.OnRail)
}
