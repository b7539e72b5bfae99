package intake

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Request is a routed payment to start. Without Terms it is an instance that moves no money itself.
type Request struct {
	// Once has the idempotency key, the flow, the caller's variables and the companions. Its journal is made from Terms.
	Once  sdk.Once
	Terms payment.Terms
	// Counterparty is the other institution or rail as routing has found it, and may be empty.
	Counterparty string
	// Details go to a Mojaloop scheme, and so does RequestID, the id of the request to pay that the payment follows from.
	Details   Details
	RequestID string
	// Single is true if a caller of the payment API waits for the response, and can repeat the request. Other payments wait for their place.
	Single bool
	// NamesDFSP is true if the caller has named the payee's institution, so that it is not just the tenant's default.
	NamesDFSP bool
	// Superseded is true if one of Terms.RetryOf has succeeded late. The executor finds that out itself, but a flow without legs
	// would pay, so a flow that ends at once takes its place. The variables then give the status.
	Superseded bool
	// Validate checks the terms of a payment with legs after routing. It may be nil.
	Validate func(context.Context, payment.Terms) error
	// Legacy is nil if only a flow with legs can run the payment.
	Legacy *Legacy

	// callerFallsBack is true if the caller starts a flow without legs itself when it gets sdk.ErrNoSteps.
	callerFallsBack bool
}

func (r Request) isPayment() bool { return r.Terms.TransactionID != "" }

// Unprepared returns the start for an engine that is no [Starter]. It has no hooks, pins or routing decision.
func (r Request) Unprepared() sdk.Once {
	if !r.isPayment() {
		return r.Once
	}
	r.Once.Journal = journal.Open(r.Terms)
	if r.Legacy != nil {
		r.Once.Journal = r.Legacy.journal(r.Terms)
	}
	if r.Superseded {
		r.Once.ProcessID, r.Once.Journal = flows.PaymentRecord, nil
	}
	return r.Once
}

// Creator starts instances. The public packages accept any, such as an *sdk.Client, and the server gives them a [Starter].
type Creator interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
}

// StartOn starts a payment on an engine, by [Starter.Start] if the engine has that. created is false for a repeated request.
func StartOn(ctx context.Context, engine Creator, r Request) (created bool, err error) {
	if s, ok := engine.(*Starter); ok && r.isPayment() {
		_, created, err = s.Start(ctx, r)
		return created, err
	}
	_, created, err = engine.CreateOnce(ctx, r.Unprepared())
	return created, err
}
