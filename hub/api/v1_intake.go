package api

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/v1"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// V1 returns what starts the orders of /v1. They take the same path as those of /channel.
func V1(a *API) v1.Intake { return v1Intake{a} }

type v1Intake struct{ api *API }

func intakeOf(r *rest.Request, order any) (posted, error) {
	key, err := r.IdempotencyKey()
	if err != nil {
		return posted{}, err
	}
	if r.Header.Get(headerCallback) != "" {
		return posted{}, rest.Invalid(headerCallback, "belongs to /channel: register a webhook instead")
	}
	in := posted{caller: r.Tenant, callerID: key, createdBy: auth.Origin(r.Context())}
	in.trace, _ = trace.Parse(r.Header.Get(trace.Parent), r.Header.Get(trace.State))
	in.order, err = json.Marshal(order)
	return in, err
}

// Pay implements [v1.Intake].
func (i v1Intake) Pay(r *rest.Request, order v1.PaymentRequest) (v1.Started, error) {
	in, err := intakeOf(r, order)
	if err != nil {
		return v1.Started{}, err
	}
	request := channelRequestOf(order)
	validatePublicParty(&in.mistakes, "from.", order.From)
	validatePublicParty(&in.mistakes, "to.", order.To)
	validateMoney(&in.mistakes, "amount", "currency", request.Amount)
	if p := in.mistakes.problem(); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	in.instruction = order.Instruction()
	if in.body, err = request.channel(); err != nil {
		return v1.Started{}, err
	}
	ctx, from := r.Context(), order.From.Institution
	pulls := order.Pulls(in.caller.ID)
	if pulls && !in.caller.HasRail(from) {
		return i.request(r, in, request)
	}
	if p := i.api.identify(ctx, &in, apiTransfer); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	if pulls {
		return i.started(ctx, in, apiTransfer, from, routeCollection(ctx, i.api, in, request, apiTransfer, from, ""))
	}
	return i.started(ctx, in, apiTransfer, order.To.Institution, i.api.routeTransfer(r.Request, in, request, "", ""))
}

// request starts a request to pay.
func (i v1Intake) request(r *rest.Request, in posted, request TransferRequest) (v1.Started, error) {
	ctx, from := r.Context(), request.Payer.PartyIDInfo.FSP
	if p := i.api.identify(ctx, &in, apiRequest); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	switch _, unknown := i.api.tenants.Payee(in.caller, from); {
	case unknown != nil:
		in.mistakes.add(codeFormat, "from.institution", "must be a tenant of this hub, or one of the rails %v", in.caller.Rails)
	case request.Confirm:
		in.mistakes.add(codeFormat, "confirm", "must be absent: the payer confirms a request to pay")
	case in.instruction.ExecuteAt != 0:
		in.mistakes.add(codeFormat, "executeAt", "must be absent: a request to pay is paid when its payer confirms it")
	}
	obstacle := in.mistakes.problem()
	if obstacle == nil {
		obstacle = i.claimKey(ctx, in, apiRequest)
	}
	if obstacle == nil {
		return i.started(ctx, in, apiRequest, from, routeRequest(i.api, r.Request, in, request))
	}
	// It may repeat a request whose tenant, or a collection whose rail, was removed since.
	first := repeat{api: apiRequest, named: from}.or(ctx, i.api.engine, in, refuse(obstacle))
	if first.problem != obstacle {
		return startedBy(in, apiRequest, first)
	}
	if p := i.api.identify(ctx, &in, apiTransfer); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	return i.started(ctx, in, apiTransfer, from, refuse(obstacle))
}

// started returns the outcome of an order. A repeated one gets its payment, whatever today's configuration says.
func (i v1Intake) started(ctx context.Context, in posted, api, named string, today reply) (v1.Started, error) {
	today.problem = finalIfUndeployed(today.problem)
	return startedBy(in, api, repeat{api: api, named: named}.or(ctx, i.api.engine, in, today))
}

func startedBy(in posted, api string, answer reply) (v1.Started, error) {
	if answer.problem != nil {
		return v1.Started{}, v1Problem(answer.problem)
	}
	key := sdk.OnceKey{Tenant: in.caller.ID, API: api, Key: answer.transactionID}
	return v1.Started{Key: key, Replayed: answer.header.Get(headerReplayed) != ""}, nil
}

// channelRequestOf spells an order as flows and schemes read it.
func channelRequestOf(order v1.PaymentRequest) TransferRequest {
	request := TransferRequest{
		ClientRefID: order.Reference, Payer: PartyRef{order.From.Identifier()}, Payee: PartyRef{order.To.Identifier()},
		Amount: contract.Amount{Value: order.Amount, Currency: order.Currency}, Note: order.Description, Confirm: order.Confirm,
	}
	for _, key := range slices.Sorted(maps.Keys(order.Attributes)) {
		request.ExtensionList.Extension = append(request.ExtensionList.Extension, KeyValue{key, order.Attributes[key]})
	}
	for _, key := range slices.Sorted(maps.Keys(order.Metadata)) {
		value, _ := json.Marshal(order.Metadata[key]) // a string always has a JSON form
		request.CustomData = append(request.CustomData, CustomDatum{key, value})
	}
	return request
}

func validatePublicParty(v *violations, prefix string, p public.Party) {
	validateIdentifier(v, prefix+"type", p.Type, prefix+"id", p.ID)
	pathSegment(v, prefix+"subId", p.SubID)
}

// CheckParty implements [v1.Intake].
func (v1Intake) CheckParty(p public.Party) error {
	var v violations
	validatePublicParty(&v, "", p)
	return v1Problem(v.problem())
}

// Refund implements [v1.Intake].
func (i v1Intake) Refund(r *rest.Request, original *payment.Payment, order v1.RefundRequest) (v1.Started, error) {
	in, err := intakeOf(r, order)
	if err != nil {
		return v1.Started{}, err
	}
	request := RefundRequest{Reason: order.Description, ReturnFees: order.ReturnFees}
	if order.Amount != "" {
		request.Amount = &contract.Amount{Value: order.Amount, Currency: original.Terms.Amount.Currency}
		validateMoney(&in.mistakes, "amount", "currency", *request.Amount)
	}
	if p := in.mistakes.problem(); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	if p := i.claimKey(r.Context(), in, apiRefund); p != nil {
		return v1.Started{}, v1Problem(p)
	}
	in.refunded = original
	in.instruction.Description = order.Description
	in.instruction.Labels = payment.Labels{Reference: order.Reference, Metadata: order.Metadata}
	return startedBy(in, apiRefund, i.api.startRefund(r.Context(), in, original.Terms.TransactionID, request))
}

// SubmitOTP implements [v1.Intake].
func (i v1Intake) SubmitOTP(r *rest.Request, id, otp string) error {
	return v1Problem(submitOTP(r.Context(), i.api, r.Tenant.ID, id, otp))
}

// RequestStatus implements [v1.Intake].
func (i v1Intake) RequestStatus(ctx context.Context, key sdk.OnceKey) (contract.Status, error) {
	s, err := i.api.look(ctx, key.Tenant, key.API, key.Key)
	return s.status, err
}
