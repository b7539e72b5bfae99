package intake

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// FlowOrder is the order of a payment that a flow starts. Its payer is an account, and its Key is the payment's id.
type FlowOrder struct {
	Order
	Start payment.Start
	// PayerSystem and PayeeSystem are the further account systems that have the parties' accounts, if those are recorded.
	PayerSystem, PayeeSystem string
	PayeeAtAcceptance        payment.Holder
	// Reserve is called once the order is routed and valid, so that a rejected one reserves nothing.
	Reserve func(context.Context) error
}

// SubmitForFlow is [Service.Submit] for a flow. The payment waits for a place that is down. Its hash is that of the content alone.
func (s *Service) SubmitForFlow(ctx context.Context, o FlowOrder) error {
	o.dial(&o.Payee, FieldPayeeID)
	if err := o.admissible(s.Now()); err != nil {
		return err
	}
	o.Entrance = contract.EntranceFlow
	r, err := s.route(o.Order, o.Key)
	if err != nil {
		return err
	}
	if !r.place(o.Tenant) {
		return ErrNoPlace
	}
	if o.Start.Agreed.Payee != "" && r.Terms.PayeeRail != "" { // The tenant's own account is not reached over its scheme.
		r.keepAt(o.Tenant.ID)
	}
	r.Once.BodyHash, r.Terms.PayeeSystem, r.Terms.PayeeAtAcceptance = Hash(o.Content), o.PayeeSystem, o.PayeeAtAcceptance
	r.Terms.Start, r.Terms.PayerSystem, r.Terms.PinnedPayer.Account = &o.Start, o.PayerSystem, o.Payer.ID
	r.Validate = func(ctx context.Context, t payment.Terms) error {
		if err := s.checkFit(ctx, o.Order, t); err != nil {
			return err
		}
		return o.Reserve(ctx)
	}
	_, err = s.start(ctx, r)
	return err
}

// SubmitBetweenAccounts starts a flow's payment that has its accounts already, so it gets no route, and it runs the built-in flow.
// Of the envelope it uses the creator, the content and the trace. reserve is called right before the payment starts.
func (s *Service) SubmitBetweenAccounts(ctx context.Context, e Envelope, terms payment.Terms, reserve func(context.Context) error) error {
	terms.CreatedBy, terms.Entrance = e.CreatedBy, contract.EntranceFlow
	variables := labels{Note: terms.Description, ClientRefID: terms.Labels.Reference, TraceParent: e.Trace.String(), TraceState: e.Trace.State}
	_, err := StartOn(ctx, s.Engine, Request{
		Terms:    terms,
		Once:     sdk.Once{OnceKey: drawKey(terms), BodyHash: Hash(e.Content), ProcessID: contract.PaymentBetweenAccounts, Variables: variables},
		Validate: func(ctx context.Context, _ payment.Terms) error { return reserve(ctx) },
	})
	return err
}
