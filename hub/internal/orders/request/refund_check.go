package request

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/refund"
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
	return s.checkWithoutLegs(ctx, job)
}

func rejectCheck(code contract.Code, format string, args ...any) sdk.Outcome[refundAnswer] {
	return sdk.Done(refundAnswer{Result: contract.RefundCheckResult{
		Result: contract.Result{Outcome: contract.Rejected, Code: code, Reason: fmt.Sprintf(format, args...)},
	}})
}

// claimKey binds the caller's key to the refund. If it cannot, it returns the outcome of the check.
func (s starter) claimKey(ctx context.Context, in refundInput) (_ sdk.Outcome[refundAnswer], claimed bool) {
	err := refund.ClaimKey(ctx, s.engine, in.Request.Tenant, in.CallerID, in.TransactionID)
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
