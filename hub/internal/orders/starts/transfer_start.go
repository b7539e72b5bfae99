package starts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// TransferJob is a job of hub.transfer.start, with the variables that show what it follows from.
type TransferJob struct {
	Job
	Request contract.TransferStartRequest
	Check   contract.RefundCheckResult
	// Consented is true if the payer has agreed to Asked. Asked has the flow's own id, tenant, parties and amount.
	Consented bool
	Asked     contract.TransferStartRequest
}

// TransferAnswer is the result of hub.transfer.start.
type TransferAnswer = contract.Answer[contract.TransferStartResult]

// StartTransfer serves hub.transfer.start under the authority of payhub.payment.start. It returns nil for a checked refund, a consented
// request and a transfer that has started already, which need none.
func (s *Service) StartTransfer(ctx context.Context, job TransferJob) sdk.Outcome[TransferAnswer] {
	exempt, err := s.isExempt(ctx, job)
	if err != nil {
		return failure[TransferAnswer](err)
	}
	if exempt {
		return nil
	}
	parent, err := s.parentOfJob(ctx, job.Job)
	if err != nil {
		return failure[TransferAnswer](err)
	}
	id, err := s.startTransfer(ctx, job, parent)
	result := contract.TransferStartResult{Result: contract.Result{Outcome: contract.Done}, TransactionID: id}
	if rejected := rejectionOf(err); rejected != nil {
		result.Result = contract.Result{Outcome: contract.Rejected, Code: rejected.Code, Reason: rejected.Reason}
		err = nil
		if parent != nil { // This task is no step of the journal, so the settlement would not learn of its failure.
			reason := fmt.Sprintf("%s was refused with %s: %s", contract.JobTransferStart, rejected.Code, rejected.Reason)
			err = s.OpenException(ctx, parent, executor.MessageStartFailed, reason)
		}
	}
	if err != nil {
		return failure[TransferAnswer](err)
	}
	return sdk.Done(TransferAnswer{Result: result})
}

// parentOfJob returns the payment with legs whose flow has a job; nil if there is none.
func (s *Service) parentOfJob(ctx context.Context, job Job) (*payment.Payment, error) {
	if job.Origin.Root == 0 {
		return nil, nil
	}
	root, err := s.Client.LookupInstance(ctx, job.Origin.Root)
	if book, found := s.Orders.Refunds().OfInstance(root); found {
		return book.Original, nil
	}
	return nil, err
}

func (s *Service) startTransfer(ctx context.Context, job TransferJob, parent *payment.Payment) (id string, err error) {
	t := job.Request
	if parent != nil && intake.SameParty(t.Payer, parent.Leg(payment.PayeeLeg).Party) { // The flow passes on what that party has got.
		t.Payer = contract.Party{Type: "ACCOUNT_ID", ID: parent.Leg(payment.PayeeLeg).Account}
	}
	r := Request{Name: t.Origin, Amount: json.Number(t.Amount.Value), Currency: t.Amount.Currency, Payee: t.Payee, Payer: t.Payer.ID}
	if t.PayeeTenant != "" {
		r.Payee.FSP = t.PayeeTenant
	}
	switch {
	case t.RefundOf != "":
		return "", reject(contract.CodeNotAdmitted, "only a refund's own flow may refund, with the parties that its check has found")
	case job.isConsented() && len(s.Grants.OfProcess(job.ProcessID)) == 0 && isRequest(job.Origin):
		return "", reject(contract.CodeNotAdmitted, "the flow has set the variable consent, and no consent of the payer is on record")
	case t.Payer.Type != "ACCOUNT_ID":
		return "", reject(contract.CodeNotAdmitted, "the payer must be the party that the payment has credited, or a grant's ACCOUNT_ID")
	}
	if _, err := json.Marshal(r.Amount); err != nil {
		return "", reject(contract.CodeInvalidRequest, "request.amount is no decimal number")
	}
	if err := r.validate(); err != nil {
		return "", err
	}
	started, err := s.start(ctx, job.Job, r, t.Tenant)
	if err != nil {
		return "", err
	}
	return started.Terms.TransactionID, nil
}

func (s *Service) isExempt(ctx context.Context, job TransferJob) (bool, error) {
	t, origin := job.Request, job.Origin
	inRefund := origin.API == journal.APIRefund && origin.TenantID == t.Tenant && origin.Key == t.Origin
	inRequest := origin.API == journal.APIRequest && origin.Key == t.Origin || origin.API == contract.APISchemeTransactionRequests
	if job.isChecked() && inRefund {
		return true, nil
	}
	if job.isConsented() && inRequest {
		if isRecorded, err := consent.IsRecorded(ctx, s.Client, t.Tenant, t.Origin); isRecorded || err != nil {
			return isRecorded, err
		}
	}
	_, err := s.Client.Lookup(ctx, keyOf(t.Tenant, refund.TransferID(t.Tenant, t.Origin)))
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

func isRequest(origin record.JobOrigin) bool {
	return origin.API == journal.APIRequest || origin.API == contract.APISchemeTransactionRequests
}

func (job TransferJob) isChecked() bool {
	t, check := job.Request, job.Check
	sameTenants := t.Tenant == check.Tenant && t.PayeeTenant == check.PayeeTenant
	sameParties := t.Payer == check.Payer && t.Payee == check.Payee
	return check.Outcome == contract.Done && t.RefundOf != "" && t.RefundOf == check.Original && sameTenants && sameParties
}

func (job TransferJob) isConsented() bool {
	t := job.Request
	t.Scenario = ""
	return job.Consented && t == job.Asked
}
