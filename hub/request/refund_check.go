package request

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/legacy/current"
)

type refundAnswer = contract.Answer[contract.RefundCheckResult]

type refundInput struct {
	Request       contract.RefundCheckRequest `json:"request"`
	TransactionID string                      `json:"transactionId"`
	CallerID      string                      `json:"clientCorrelationId"`
	// Further is true if the payment had another refund that had not failed when this one was accepted.
	Further bool `json:"furtherRefund"`
	// ReturnFees is no part of the request, because deployed flows do not map it.
	ReturnFees bool `json:"returnFees"`
}

// checkRefund finds the payment that is to be given back, whichever tenant made it, and turns its parties around.
func (s starter) checkRefund(ctx context.Context, job sdk.Job[refundInput]) sdk.Outcome[refundAnswer] {
	asked := job.Variables.Request
	book, err := s.refunds.Find(ctx, asked.Tenant, asked.Original)
	if err == nil {
		return s.checkWithLegs(ctx, job, book)
	}
	if !errors.Is(err, refund.ErrNoLegs) {
		return sdk.NotSent[refundAnswer](err)
	}
	original, err := s.original(ctx, asked)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return rejectCheck(contract.CodeOriginalNotFound,
			"%q did not receive this payment; only the tenant that was paid can refund it", asked.Tenant)
	case err != nil:
		return sdk.NotSent[refundAnswer](err)
	case original.status.State != contract.Committed && original.running && job.Retries > 1:
		// The payee may have heard of the money before the payer's side was done with it.
		return sdk.NotSent[refundAnswer](fmt.Errorf("the payment is %s", original.status.State))
	case original.status.State != contract.Committed:
		return rejectCheck(contract.CodeNotReversible, "the payment is %s, and only a COMMITTED payment can be refunded", original.status.State)
	case original.credited.Account == "":
		return rejectCheck(contract.CodeNotReversible,
			"the payment records no account of %q that it was credited to: refund it where it was paid out", asked.Tenant)
	case original.payerTenant != "" && original.debited.Account == "":
		return rejectCheck(contract.CodeNotReversible, "the payment records no account that it was debited from")
	case job.Variables.ReturnFees:
		return rejectCheck(contract.CodeUnsupported, "the flow of the payment recorded no legs, so its fees cannot be returned")
	}
	amount := original.amount
	if asked.Amount != nil {
		amount = *asked.Amount
	}
	if code, reason := within(amount, original.amount); code != "" {
		return rejectCheck(code, "%s", reason)
	}
	if outcome, claimed := s.claimKey(ctx, job.Variables); !claimed {
		return outcome
	}
	id := job.Variables.TransactionID
	err = current.ReserveRefund(ctx, s.engine, original.key,
		legacy.Refund{TransactionID: id, TransferID: TransferID(asked.Tenant, id), Tenant: asked.Tenant, Amount: amount})
	switch unjournaled := errors.Is(err, sdk.ErrNotFound); {
	case errors.Is(err, current.ErrOverRefund):
		return rejectCheck(contract.CodeLimitExceeded, "%s", err)
	case unjournaled && job.Variables.Further:
		return rejectCheck(contract.CodeLimitExceeded, "a payment that was started on data format 1 can be refunded only once")
	case err != nil && !unjournaled:
		return sdk.NotSent[refundAnswer](err)
	}
	return sdk.Done(refundAnswer{Result: contract.RefundCheckResult{
		Result: contract.Result{Outcome: contract.Done}, Tenant: asked.Tenant, PayeeTenant: original.payerTenant,
		Payer: original.payee, Payee: original.payer, Amount: amount, Original: original.transaction,
		PayerAccount: recordedAccount(asked.Tenant, original.payee, original.credited),
		PayeeAccount: recordedAccount(original.payerTenant, original.payer, original.debited),
	}})
}

func rejectCheck(code contract.Code, format string, args ...any) sdk.Outcome[refundAnswer] {
	return sdk.Done(refundAnswer{Result: contract.RefundCheckResult{
		Result: contract.Result{Outcome: contract.Rejected, Code: code, Reason: fmt.Sprintf(format, args...)},
	}})
}

// claimKey binds the caller's key to the refund. If it cannot, it returns the outcome of the check.
func (s starter) claimKey(ctx context.Context, in refundInput) (_ sdk.Outcome[refundAnswer], claimed bool) {
	err := current.ClaimRefundKey(ctx, s.engine, in.Request.Tenant, in.CallerID, in.TransactionID)
	if errors.Is(err, sdk.ErrKeyReused) {
		return rejectCheck(contract.CodeReferenceConflict, "the caller's id belongs to another refund"), false
	}
	if err != nil {
		return sdk.NotSent[refundAnswer](err), false
	}
	return nil, true
}

func recordedAccount(tenant string, party contract.Party, found contract.LookupResult) contract.RecordedAccount {
	if found.Account == "" {
		return contract.RecordedAccount{}
	}
	return contract.RecordedAccount{Tenant: tenant, Party: party, Account: found.Account, Name: found.Name}
}

// original is the payment by which a tenant was paid, from another tenant or over a scheme; sdk.ErrNotFound when there is none.
func (s starter) original(ctx context.Context, asked contract.RefundCheckRequest) (received, error) {
	if err := restored.Check(ctx, s.engine, time.Time{}); err != nil { // a backup may lack the payment, or its refunds
		return received{}, err
	}
	for _, t := range s.tenants.All() {
		key := sdk.OnceKey{Tenant: t.ID, API: API, Key: asked.Original}
		view, err := s.engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		var start contract.Start
		if err == nil {
			err = json.Unmarshal(view.Variables, &start)
		}
		if err != nil {
			return received{}, err
		}
		if start.PayeeTenant == asked.Tenant {
			now, err := current.Status(ctx, s.engine, t.ID, asked.Original, view)
			p := legacy.Of(view)
			r := received{
				key: key, status: now.Status, running: !view.Ended, transaction: asked.Original, payerTenant: start.Tenant,
				payer: start.Payer, payee: start.Payee, amount: start.Amount, debited: p.PayerAccount(), credited: p.PayeeAccount(),
			}
			if err != nil || r.credited.Account != "" {
				return r, err
			}
			// Over a scheme, the payee's account is recorded in the incoming transfer.
			incoming, err := s.fromScheme(ctx, asked)
			if errors.Is(err, sdk.ErrNotFound) {
				err = nil
			}
			r.credited = incoming.credited
			return r, err
		}
	}
	return s.fromScheme(ctx, asked)
}

// within says what is wrong with an amount to give back of another one, if anything.
func within(amount, paid contract.Amount) (code contract.Code, reason string) {
	back, err := money.Parse(amount.Value, amount.Currency)
	if err != nil {
		return contract.CodeInvalidRequest, "the amount to refund: " + err.Error()
	}
	whole, err := money.Parse(paid.Value, paid.Currency)
	switch {
	case err != nil:
		return contract.CodeInvalidRequest, "the amount that was paid: " + err.Error()
	case back.Currency != whole.Currency:
		return contract.CodeCurrencyMismatch, fmt.Sprintf("%s was paid, and the refund is %s", whole.Currency, back.Currency)
	case back.Minor > whole.Minor:
		return contract.CodeLimitExceeded, "the refund exceeds the amount paid"
	}
	return "", ""
}
