package start

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// StartIncoming starts the payment of a transfer that a Mojaloop scheme offers. It returns sdk.ErrNoSteps if the released flow has to
// take the transfer instead.
func (s *Starter) StartIncoming(ctx context.Context, once sdk.Once, terms payment.Terms) (created bool, err error) {
	owner, _ := s.tenants.Get(terms.Owner())
	flow, bound := owner.FlowFor(tenant.PurposeIncomingTransfer)
	if !bound {
		return false, sdk.ErrNoSteps
	}
	if flow == contract.PaymentCollection && s.Defaults != nil {
		if legs, err := s.Defaults.HasLegs(ctx, owner); !legs {
			return false, cmp.Or(err, sdk.ErrNoSteps)
		}
	}
	once.ProcessID = flow
	terms.CreatedBy = payment.CreatedByRail(terms.PayerRail)
	if err := s.pin(ctx, &once); err != nil {
		return false, err
	}
	_, created, err = s.withLegs(ctx, Request{Once: once, Terms: terms})
	return created, err
}

// details are the parts of a caller's request that a quote passes on to the payee's institution.
type details struct {
	AmountType      json.RawMessage `json:"amountType,omitempty"`
	TransactionType json.RawMessage `json:"transactionType,omitempty"`
	Note            json.RawMessage `json:"note,omitempty"`
	GeoCode         json.RawMessage `json:"geoCode,omitempty"`
	ExtensionList   json.RawMessage `json:"extensionList,omitempty"`
}

// withDetails adds the details to the terms of a payout that may go over a Mojaloop scheme.
func withDetails(terms payment.Terms, variables any) payment.Terms {
	if terms.PayeeRail != tenant.SchemeMojaloop && !slices.Contains(terms.Route, tenant.SchemeMojaloop) {
		return terms
	}
	var given contract.Compat
	var all struct {
		details
		TransactionRequestID string `json:"transactionRequestId,omitempty"`
	}
	// The callers have validated these. A refund or a request to pay has no request of a caller.
	text, _ := json.Marshal(variables)
	_ = json.Unmarshal(text, &given)
	_ = json.Unmarshal([]byte(given.ChannelRequest), &all.details)
	if given.IsRtpRequest {
		all.TransactionRequestID = given.ClientCorrelationID
	}
	terms.Details, _ = json.Marshal(all)
	return terms
}
