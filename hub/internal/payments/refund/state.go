package refund

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

const (
	// claimTTL is how long a claim counts although its flow has not started. It outlasts the request that made it.
	claimTTL = time.Minute
	// cancelGrace is how long the worker of a cancelled refund may still start its transfer.
	cancelGrace = 10 * time.Minute
)

// State is a refund with its status.
type State struct {
	payment.Refund
	Status contract.Status

	// known is false if neither the engine nor the operations store has the refund. Its reservation still counts then.
	known bool
	// void is true if the refund has moved no money and will move none.
	void bool
	// back is how many of its minor units have come back to the original's payee.
	back int64
	// undoings are the payments that have brought those back.
	undoings []*payment.Payment
	// transfer is nil until the refund's payment has started.
	transfer *payment.Payment
}

func transferKey(r payment.Refund) sdk.OnceKey {
	return sdk.OnceKey{Tenant: r.Tenant, API: apiTransfer, Key: r.TransferID}
}

// state reads a refund: its transfer, or before that starts its flow.
func (b *Book) state(ctx context.Context, r reservation) (State, error) {
	s := b.service
	view, err := s.engine.Lookup(ctx, transferKey(r.Refund))
	if err == nil {
		return b.transferState(ctx, r.Refund, journal.Read(view))
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return State{}, err
	}
	view, err = s.engine.Lookup(ctx, sdk.OnceKey{Tenant: r.Tenant, API: apiRequest, Key: r.TransactionID})
	if err == nil {
		return s.requestState(r.Refund, view), nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return State{}, err
	}
	unknown := State{Refund: r.Refund, Status: contract.Status{State: contract.Received}}
	if !r.Amount.IsPositive() {
		unknown.void = s.now().Sub(r.at) > claimTTL
		return unknown, nil
	}
	old, err := s.archive.Payment(ctx, r.TransferID, func(p *payment.Payment) bool { return p.Terms.Owner() == r.Tenant })
	if errors.Is(err, sdk.ErrNotFound) {
		unknown.void = b.neverStarted(r)
		return unknown, nil
	}
	if err != nil {
		return State{}, err
	}
	transfer, err := s.WithLateReturns(ctx, old.Payment)
	if err != nil {
		return State{}, err
	}
	return b.transferState(ctx, r.Refund, transfer)
}

func (b *Book) transferState(ctx context.Context, r payment.Refund, transfer *payment.Payment) (state State, err error) {
	drawn, drawsHere := transfer.Terms.DrawOn(b.Original.Terms.TransactionID)
	if transfer.Terms.RefundOf != "" && transfer.Terms.RefundOf != b.Original.Terms.TransactionID {
		if !drawsHere { // The caller's key refunded another payment, or a reversal has found its money elsewhere.
			return State{Refund: r, void: true}, nil
		}
		r = drawn
	}
	if transfer.Terms.Kind == payment.KindAssignment { // It is a correction, although its reservation has the form of a refund.
		r.Leg = payment.PayeeLeg
	}
	if r.ByFlow {
		r = payment.AsDebited(transfer, r)
	}
	state = State{Refund: r, Status: transfer.Status(), known: true, transfer: transfer}
	state.void = payment.IsVoid(transfer) || r.Waived && state.Status.State == contract.Aborted
	if transfer.Terms.PassesOn() && !state.void {
		state.undoings, err = b.service.undoingsOf(ctx, transfer)
	}
	for _, undoing := range state.undoings {
		state.back += undoing.Leg(payment.PayeeLeg).Amount.Minor
	}
	return state, err
}

func (s *Service) requestState(r payment.Refund, view sdk.InstanceView) State {
	state := State{Refund: r, Status: contract.Status{State: contract.Received}, known: true}
	request := entry.RequestState(view)
	over := view.Completed || view.Ended && s.now().Sub(view.EndedAt) > cancelGrace
	switch {
	case request.State == contract.RequestRejected:
		state.Status = contract.Status{State: contract.Aborted, Code: request.Code, Reason: request.Reason}
		state.void = view.Ended
	case request.State != contract.RequestAccepted && view.Ended: // a tenant's flow may have moved the money by its own tasks
		state.Status = journal.StatusOfVariables(view.Variables)
		hasFailed := state.Status.State == contract.Aborted
		state.void = hasFailed && over || r.Waived && state.isWaivable()
	}
	return state
}

// List returns the refunds that have passed their check, oldest first. It leaves out those that are no longer stored anywhere.
func (b *Book) List(ctx context.Context) ([]State, error) {
	states, err := b.states(ctx)
	return slices.DeleteFunc(states, func(s State) bool { return !s.Amount.IsPositive() }), err
}

// Latest returns the latest refund that is not ABORTED, or else the last one; sdk.ErrNotFound if there is none.
func (b *Book) Latest(ctx context.Context) (id string, status contract.Status, err error) {
	states, err := b.states(ctx)
	if err != nil {
		return "", status, err
	}
	states = slices.DeleteFunc(states, isCorrection)
	if len(states) == 0 {
		return "", status, sdk.ErrNotFound
	}
	latest := states[len(states)-1]
	for _, s := range states {
		if s.Status.State != contract.Aborted {
			latest = s
		}
	}
	return latest.TransactionID, latest.Status, nil
}

// states is all without the refunds that are stored nowhere.
func (b *Book) states(ctx context.Context) ([]State, error) {
	states, err := b.all(ctx)
	return slices.DeleteFunc(states, func(s State) bool { return !s.known }), err
}

func (b *Book) all(ctx context.Context) ([]State, error) {
	refunds := b.refunds
	if b.expired && !b.seeded {
		recorded, err := b.recorded(ctx)
		if err != nil {
			return nil, err
		}
		refunds = recorded
	}
	var states []State
	for _, r := range refunds {
		state, err := b.state(ctx, r)
		if err != nil {
			return nil, err
		}
		state.void = state.void || r.freed && !state.known
		states = append(states, state)
	}
	return states, nil
}

// Check returns why a refund could not be reserved now; nil if it could. It reserves nothing.
func Check(ctx context.Context, b *Book, wanted payment.Refund) (*payment.Rejection, error) {
	states, err := b.states(ctx)
	if err != nil {
		return nil, err
	}
	others := drawsOf(slices.DeleteFunc(states, func(s State) bool { return s.TransactionID == wanted.TransactionID }))
	wanted.Tenant = b.tenant()
	reversals, err := unbookedReversals(ctx, b)
	if err != nil {
		return nil, err
	}
	_, rejection := b.plan(wanted, others, reversals)
	return rejection, nil
}

// isCorrection reports whether a draw is on one leg and no assignment, which releases have always listed among the refunds.
func isCorrection(s State) bool { return s.Of.ID != "" }
