package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// RefundCheck has the variables of contract.JobRefundCheck.
type RefundCheck struct {
	Request       contract.RefundCheckRequest `json:"request"`
	TransactionID string                      `json:"transactionId"`
	CallerID      string                      `json:"clientCorrelationId"`
	// Further is true if the payment had another refund that had not failed when this one was accepted.
	Further bool `json:"furtherRefund"`
	// ReturnFees is no part of the request, because deployed flows do not map it.
	ReturnFees bool `json:"returnFees"`
}

// A Checker finds the payment that is to be given back, whichever tenant made it, reserves the refund's amount, and returns its
// parties. An error from [Reject] ends the refund, and any other repeats the check. mayWait is false at the job's last attempt.
type Checker interface {
	Check(ctx context.Context, in RefundCheck, mayWait bool) (contract.RefundCheckResult, error)
}

// Reject returns the error by which a [Checker] rejects a refund.
func Reject(code contract.Code, format string, args ...any) error {
	return &starts.RejectedError{Code: code, Reason: fmt.Sprintf(format, args...)}
}

// CheckHandler serves contract.JobRefundCheck.
func CheckHandler(checker Checker) sdk.Handler {
	type answer = contract.Answer[contract.RefundCheckResult]
	return sdk.Handle(contract.JobRefundCheck, func(ctx context.Context, job sdk.Job[RefundCheck]) sdk.Outcome[answer] {
		result, err := checker.Check(ctx, job.Variables, job.Retries > 1)
		result.Outcome = contract.Done
		if r, isRejected := errors.AsType[*starts.RejectedError](err); isRejected {
			result = contract.RefundCheckResult{Result: contract.Result{Outcome: contract.Rejected, Code: r.Code, Reason: r.Reason}}
		} else if err != nil {
			return sdk.NotSent[answer](err)
		}
		return sdk.Done(answer{Result: result})
	})
}

// BookChecker is the [Checker] of the payments that package refund finds. It returns that package's error for any other.
type BookChecker struct{ Orders *intake.Service }

// Check implements [Checker].
func (c BookChecker) Check(ctx context.Context, in RefundCheck, mayWait bool) (none contract.RefundCheckResult, _ error) {
	book, err := c.Orders.Refunds().Find(ctx, in.Request.Tenant, in.Request.Original)
	if err != nil {
		return none, err
	}
	if book.Original.History.Final == "" && mayWait { // The payee may have heard of the money before the payer's side was done with it.
		return none, fmt.Errorf("the payment is %s", book.Original.Status().State)
	}
	if err := in.ClaimKey(ctx, c.Orders.Engine); err != nil {
		return none, err
	}
	amount := *cmp.Or(in.Request.Amount, new(payment.RefundableAmount(book.Original, in.ReturnFees)))
	wanted := lineage.Request{ID: in.TransactionID, TransferID: refund.TransferID(in.Request.Tenant, in.TransactionID), Fees: in.ReturnFees}
	terms, rejection, err := reserve(ctx, book, wanted, amount)
	if err != nil {
		return none, err
	}
	if rejection != nil {
		return none, (*starts.RejectedError)(rejection)
	}
	account := func(l payment.Leg) contract.RecordedAccount {
		return RecordedAccount(l.Tenant, l.Party, contract.LookupResult{Account: l.Account, Name: l.Name})
	}
	return contract.RefundCheckResult{
		Tenant: terms.Tenant, PayeeTenant: terms.PayeeTenant, Payer: terms.Payer, Payee: terms.Payee, Amount: amount, Original: terms.RefundOf,
		PayerAccount: account(terms.Legs[0]), PayeeAccount: account(terms.Legs[1]),
	}, nil
}

// ClaimKey binds the caller's key to the refund, or rejects the refund.
func (in RefundCheck) ClaimKey(ctx context.Context, engine refund.Engine) error {
	err := refund.ClaimKey(ctx, engine, in.Request.Tenant, in.CallerID, in.TransactionID)
	if errors.Is(err, sdk.ErrKeyReused) {
		return Reject(contract.CodeReferenceConflict, "the caller's id belongs to another refund")
	}
	return err
}

// RecordedAccount returns the account that a refund must use, and the zero value if its original has recorded none.
func RecordedAccount(tenant string, party contract.Party, found contract.LookupResult) contract.RecordedAccount {
	if found.Account == "" {
		return contract.RecordedAccount{}
	}
	return contract.RecordedAccount{Tenant: tenant, Party: party, Account: found.Account, Name: found.Name}
}
