package intake

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// CollectionRepeat is the order by which a flow tries its failed collection again.
type CollectionRepeat struct {
	Tenant tenant.Tenant
	ID     string
	// Content tells the orders under one id apart.
	Content []byte
	First   *payment.Payment
	// CustomData is that variable of the first collection's flow.
	CustomData json.RawMessage
	Amount     money.Amount
	// Reserve is called once the order is valid, so that a rejected one reserves nothing.
	Reserve func(context.Context) error
}

// SubmitRepeat starts a repeat, once for its id. It has the rail, the parties and the caller of the first collection.
func (s *Service) SubmitRepeat(ctx context.Context, o CollectionRepeat) error {
	flow, err := FlowFor(o.Tenant, tenant.PurposeRailCollection)
	if err != nil {
		return err
	}
	terms := payment.RepeatTerms(o.First, o.ID, o.Amount)
	terms.RepeatOf.API = entry.KeyOf(o.First.Terms).API
	_, err = s.start(ctx, Request{
		Once: sdk.Once{
			OnceKey: sdk.OnceKey{Tenant: o.Tenant.ID, API: journal.APICollection, Key: o.ID}, BodyHash: Hash(o.Content), ProcessID: flow,
			Variables: labels{Note: terms.Description, ClientRefID: terms.Labels.Reference, CustomData: o.CustomData},
		},
		Terms: terms, Counterparty: o.Tenant.ID,
		Validate: func(ctx context.Context, _ payment.Terms) error { return o.Reserve(ctx) },
	})
	return err
}
