package scenario

import (
	"cmp"
	"context"
	"fmt"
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
	// payment is that of the current delivery.
	payment *payment.Payment

	mu      sync.Mutex             // a delivery sends its operations in parallel
	waiting map[string]*request    // by the name of the mock
	decided map[string]rail.Result // by reference: the rejections, and the results of the rail
	err     error                  // the first response that did not fit its request
}

// request is an operation or a lookup on its way to a place.
type request struct {
	name, reference string
	onRail          bool
	// execute has the place carry it out.
	execute func()
	// shown is what the place says while the request waits for a step.
	shown rail.Result
}

var silence = rail.Result{Reason: "the mock gave no response"}

func (p *places) operation(reference string, execute func()) *request {
	o := p.payment.Operation(reference)
	name := cmp.Or(o.Leg, payment.PayerLeg) + "." + string(o.Kind)
	return &request{name: name, reference: reference, onRail: p.payment.PlaceOf(o).OnRail(), execute: execute}
}

// send applies the next response of a request's mock. It returns Done if the request was executed and the caller gets its result.
func (p *places) send(r *request) rail.Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	if waiting := p.waiting[r.name]; waiting != nil {
		return waiting.shown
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
		r.shown, p.waiting[r.name] = silence, r
	case with.Fault == faultPending && r.onRail:
		r.shown, p.waiting[r.name] = rail.Result{State: rail.Pending}, r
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
	for _, l := range p.payment.Legs {
		if l.Checked || !matches(l) {
			continue
		}
		name := l.ID + "." + lookupKind
		if known := p.query(name); known.State != rail.None {
			return known
		}
		return p.send(&request{name: name, reference: name, execute: func() {}})
	}
	return rail.Result{State: rail.Done}
}

// respond ends the wait of a request, and returns its reference.
func (p *places) respond(name string, with response) (reference string, err error) {
	r := p.waiting[name]
	delete(p.waiting, name)
	p.apply(r, with)
	return r.reference, p.err
}

// mockRail is every rail of a case. It is idempotent, and executes an operation at once unless a mock says otherwise.
type mockRail struct{ *places }

// Capabilities implements rail.Rail.
func (mockRail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, Idempotent: true}, nil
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
