package reaper

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

type paymentAnswer = contract.Answer[contract.HoldPaymentResult]

// holdPayment serves contract.JobHoldPayment.
func holdPayment(payments Payments) sdk.Handler {
	type input = contract.Request[contract.HoldPaymentRequest]
	return sdk.HandleWith(contract.JobHoldPayment, sdk.Handling[input, paymentAnswer]{
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[paymentAnswer] {
			result, err := payments(ctx, job.Variables.Request.Tenant, job.Variables.Request.TransactionID)
			if err != nil { // the flow asks again; an engine that cannot be asked is no reason for an incident
				result = contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.Unknown, Reason: "the payment could not be looked up"}}
			}
			return sdk.Done(paymentAnswer{Result: result})
		},
	})
}

// judge says what a payment in the engine means for its hold. An instance that has ended books nothing any more; one that runs
// may.
func judge(view sdk.InstanceView) contract.HoldPaymentResult {
	var root struct {
		contract.Steps
		PayeeTenant string `json:"payeeTenantId"`
		AtProvider  string `json:"gsmaCorrelationId"` // of a transfer that went to a mobile money provider
	}
	if p := entry.WithLegs(view); p != nil {
		return judgeLegs(p)
	}
	sent := sentOver(view.Variables)
	unknown := func(reason string) contract.HoldPaymentResult {
		return contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.Unknown, Reason: reason}, PayeeTenant: root.PayeeTenant}
	}
	if err := json.Unmarshal(view.Variables, &root); err != nil {
		return unknown("the payment's variables cannot be read")
	}
	p := observer.Of(view)
	status := p.Status()
	root.Steps = p.Steps()
	// An operator may know more than the scheme, and a scheme that once said COMMITTED is believed in nothing else: a person decides.
	paid := root.Credit.Outcome == contract.Done || root.Credit.Outcome == contract.Unknown && root.Credit.Source == contract.SourceScheme
	overdue := root.AtProvider != "" && root.Credit.Outcome == contract.Unknown && root.Book.Outcome == ""
	awaitsScheme := sent.Destination != "" && !paid
	holdCanEnd := p.HoldOpen() && (p.CreditedLocally() || p.Decided() != "")
	fault := observer.BeyondHoldCheck(p)
	switch {
	case status.State == contract.Committed:
		return contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.Done}, PayeeTenant: root.PayeeTenant}
	case !view.Ended:
		return unknown("the payment is still running: " + string(status.State))
	case !status.State.Final() && p.UnknownPayout() != "" && p.Decided() == "" && !p.CreditedLocally():
		return unknown("the job " + p.UnknownPayout() + " may have paid the payee: an operator must decide")
	case !status.State.Final() && fault != "":
		return unknown(fault + ": an operator must correct the accounts and decide")
	// what the payment does not know, its scheme is asked
	case awaitsScheme, overdue, holdCanEnd:
		return contract.HoldPaymentResult{
			Result:      contract.Result{Outcome: contract.Rejected, Reason: "the payment has ended as " + string(status.State) + ", and its scheme has the transfer's outcome"},
			PayeeTenant: root.PayeeTenant, AtProvider: overdue, SentTransfer: sent,
		}
	case root.Credit.Outcome == contract.Done, root.Credit.Outcome == contract.Unknown, root.Book.Outcome == contract.Done, root.Book.Outcome == contract.Unknown:
		return unknown("money of the payment has moved, or may have")
	default:
		return contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.Rejected, Code: status.Code, Reason: "the payment has ended as " + string(status.State)}, PayeeTenant: root.PayeeTenant}
	}
}

// sentOver reads what the flow of a Mojaloop scheme noted about its transfer; zero when the payment came to no quote, or went another way.
func sentOver(variables []byte) contract.SentTransfer {
	var v struct {
		PayeeLookup struct {
			FSP string `json:"fspId"`
		} `json:"payeeLookup"`
		Terms      contract.Terms `json:"terms"`
		Expiration string         `json:"expiration"`
		Grace      json.Number    `json:"graceSeconds"`
		Timeout    json.Number    `json:"transferTimeout"`
	}
	if json.Unmarshal(variables, &v) != nil || v.Terms.Condition == "" || v.Expiration == "" || v.Grace == "" {
		return contract.SentTransfer{}
	}
	return contract.SentTransfer{Destination: v.PayeeLookup.FSP, Condition: v.Terms.Condition, Expiration: v.Expiration, Grace: v.Grace, Timeout: v.Timeout}
}

// reasonSettling is the reason for a hold that the executor will end.
const reasonSettling = "the hub is still executing the payment's legs"

// judgeLegs never lets the check end the hold of a payment with legs. Its executor does that, and a hold that outlives such a payment
// contradicts the journal, which only an operator can explain.
func judgeLegs(p *payment.Payment) contract.HoldPaymentResult {
	reason := reasonSettling
	if p.History.Final != "" {
		reason = "the payment is " + string(p.History.Final) + ", and its account system still has its hold"
	}
	return contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.Unknown, Reason: reason}}
}
