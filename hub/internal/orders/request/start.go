// Package request starts the transfers that follow from a request to pay or a refund: once each, as payments of their own.
package request

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// API names these transfers' idempotency keys. It is the one of the payment API, so that a transfer that follows from a request is
// found there like any other.
const API = "transfer"

// scenarioRefund is what schemes call a transfer that gives another one back.
const scenarioRefund = "REFUND"

// Engine is what the handlers need of the engine; an [intake.Starter] is one.
type Engine interface {
	intake.Creator
	refund.Engine
}

type starter struct {
	engine  Engine
	tenants *tenant.Directory
	refunds *refund.Service
}

// startInput is the request of a start. A refund's accounts come from its check, because deployed flows do not map them into the request.
type startInput struct {
	Request contract.TransferStartRequest `json:"request" required:"handler"`
	Refund  contract.RefundCheckResult    `json:"refundCheck"`

	TransactionID string `json:"transactionId"`
	ReturnFees    bool   `json:"returnFees"`

	// Ordered is what the caller has said about Payer and Payee. A tenant's flow may name other parties in the request.
	Ordered payment.Instruction `json:"paymentInstruction"`
	Payer   json.RawMessage     `json:"payer"`
	Payee   json.RawMessage     `json:"payee"`
}

// instruction returns that of the transfer.
func (in startInput) instruction() payment.Instruction {
	o := in.Ordered
	instruction := payment.Instruction{
		Kind: payment.KindRequest, Description: o.Description, Purpose: o.Purpose, Attributes: o.Attributes,
		ExpiresAt: o.ExpiresAt, CreatedBy: o.CreatedBy, Entrance: o.Entrance, Labels: o.Labels,
	}
	if in.Request.RefundOf != "" {
		instruction.Kind = payment.KindRefund
	}
	if isParty(in.Payer, in.Request.Payer) {
		instruction.From = o.From
	}
	if isParty(in.Payee, in.Request.Payee) {
		instruction.To = o.To
	}
	return instruction
}

func isParty(variable json.RawMessage, party contract.Party) bool {
	var named contract.Party
	return json.Unmarshal(variable, &named) == nil && named == party
}

func (s starter) start(ctx context.Context, job sdk.Job[startInput]) sdk.Outcome[contract.Answer[contract.TransferStartResult]] {
	request := job.Variables.Request
	answer := func(result contract.TransferStartResult) sdk.Outcome[contract.Answer[contract.TransferStartResult]] {
		return sdk.Done(contract.Answer[contract.TransferStartResult]{Result: result})
	}
	refused := func(code contract.Code, format string, args ...any) sdk.Outcome[contract.Answer[contract.TransferStartResult]] {
		return answer(contract.TransferStartResult{Result: contract.Result{Outcome: contract.Rejected, Code: code, Reason: fmt.Sprintf(format, args...)}})
	}
	payer, known := s.tenants.Get(request.Tenant)
	if !known || request.Origin == "" {
		return refused(contract.CodeUnknownTenant, "the payer's institution %q is not a tenant of this hub", request.Tenant)
	}
	transfer, err := transferOf(payer, job.Variables)
	if err != nil {
		return sdk.Fatal[contract.Answer[contract.TransferStartResult]](err)
	}
	accepted, err := s.accepted(ctx, request)
	if err != nil {
		return sdk.NotSent[contract.Answer[contract.TransferStartResult]](err)
	}
	transfer.Terms.OriginalTimes.CreatedAt = max(accepted.History.CreatedAt(), 0) // Callers see both as one payment.
	if accepted.Terms.Payee == request.Payee {
		transfer.Terms.PayeeAtAcceptance = accepted.Terms.PayeeAtAcceptance
	}
	rejection, err := s.create(ctx, transfer, job.Variables)
	switch {
	case rejection != nil:
		return refused(rejection.Code, "%s", rejection.Reason)
	case err == nil:
		return answer(contract.TransferStartResult{Result: contract.Result{Outcome: contract.Done}, TransactionID: transfer.Once.Key})
	case errors.Is(err, sdk.ErrKeyReused):
		return refused(contract.CodeReferenceConflict, "the request was paid before with other terms")
	case status.Code(err) == codes.NotFound:
		const text = "the flow %q of tenant %q or one of its hooks is not deployed: deploy it, then resolve this incident: %w"
		return sdk.Fatal[contract.Answer[contract.TransferStartResult]](fmt.Errorf(text, payer.Flow(), payer.ID, err))
	}
	return sdk.NotSent[contract.Answer[contract.TransferStartResult]](err) // the log knows whether it was: asking again starts nothing twice
}

// accepted returns a request as the hub has accepted it; the zero value if no entrance of the hub has started it.
func (s starter) accepted(ctx context.Context, request contract.TransferStartRequest) (none journal.Request, _ error) {
	key := sdk.OnceKey{Tenant: request.PayeeTenant, API: journal.APIRequest, Key: request.Origin}
	if request.RefundOf != "" {
		key.Tenant, key.API = request.Tenant, journal.APIRefund
	}
	if key.Tenant == "" {
		return none, nil
	}
	view, err := s.engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return none, nil
	}
	return *journal.ReadRequest(view), err
}

// starting is what the transfer begins with.
type starting struct {
	contract.Times
	contract.Start
	LatePolicy contract.LatePolicy        `json:"latePolicy,omitempty"`
	Accounts   []contract.RecordedAccount `json:"refundAccounts,omitempty"`
	// CustomData is that of a refund's original, because the refund runs the same flow.
	CustomData json.RawMessage `json:"customData,omitempty"`
}

// transferOf returns the transfer as the payment API would start it.
func transferOf(payer tenant.Tenant, in startInput) (intake.Request, error) {
	request, check := in.Request, in.Refund
	body, err := json.Marshal(request)
	if err != nil {
		return intake.Request{}, err
	}
	hash := sha256.Sum256(body)
	id := refund.TransferID(payer.ID, request.Origin)
	variables := contract.Start{
		TransactionID: id, Tenant: payer.ID, PayeeTenant: request.PayeeTenant,
		Payer: request.Payer, Payee: request.Payee, Amount: request.Amount, RefundOf: request.RefundOf,
		Compat: contract.Compat{
			ClientCorrelationID: request.Origin, IsRtpRequest: request.Scenario != scenarioRefund, InitiatorFSP: request.PayeeTenant, DestinationFSP: request.PayeeTenant,
			PartyIDType: request.Payee.Type, PartyID: request.Payee.ID, Currency: request.Amount.Currency,
			Initiator: "PAYEE", Scenario: request.Scenario,
		},
	}
	accounts := []contract.RecordedAccount{check.PayerAccount, check.PayeeAccount}
	accounts = slices.DeleteFunc(accounts, func(a contract.RecordedAccount) bool { return a.Account == "" })
	transfer := intake.Request{
		Counterparty: request.PayeeTenant,
		Once: sdk.Once{
			OnceKey: sdk.OnceKey{Tenant: payer.ID, API: API, Key: id}, BodyHash: hash[:], ProcessID: payer.Flow(),
			Variables: starting{Times: payer.FlowTimes(), Start: variables, LatePolicy: payer.LatePolicy, Accounts: accounts},
		},
		Terms: payment.Terms{
			TransactionID: id, Tenant: payer.ID, PayeeTenant: request.PayeeTenant, Payer: request.Payer, Payee: request.Payee,
			Amount: request.Amount, CorrelationID: request.Origin, RefundOf: request.RefundOf, Instruction: in.instruction(),
		},
		Unplaced: true, PayerAccount: check.PayerAccount.Account, PayeeAccount: check.PayeeAccount.Account,
	}
	if variables.IsRtpRequest {
		transfer.RequestID = request.Origin
	}
	return transfer, nil
}
