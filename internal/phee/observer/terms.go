// Package observer reads the payments of flows without legs, whose journal only observes the flow. It infers their status from the results
// of jobs and from variables. Payments with legs are in package payment, and package journal is the entrance to both.
//
// The hub starts such a payment with the journal of [Terms.Journal]. The engine then appends an entry for every money job, result,
// incident and end. A reader gets the [Payment] from a lookup with [Of], or folds exported entries itself, and calls
// [Payment.Status]. The package is pure: it has no clock and makes no calls.
package observer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Terms are who pays whom how much. They are the first entry of the journal. The JSON names are those of the start variables.
type Terms struct {
	TransactionID string          `json:"transactionId"`
	Tenant        string          `json:"tenantId,omitempty"` // the payer's; empty if Incoming
	PayeeTenant   string          `json:"payeeTenantId,omitempty"`
	Payer         contract.Party  `json:"payer,omitzero"`
	Payee         contract.Party  `json:"payee,omitzero"`
	Amount        contract.Amount `json:"amount"`
	CorrelationID string          `json:"clientCorrelationId,omitempty"`
	RefundOf      string          `json:"refundOf,omitempty"`
	CreatedBy     string          `json:"createdBy,omitempty"`
	// PayerAccount and PayeeAccount are set in a refund: the accounts of the original payment, as far as they are at this hub.
	PayerAccount string `json:"refundPayerAccount,omitempty"`
	PayeeAccount string `json:"refundPayeeAccount,omitempty"`
	// PayerCurrency is set if the payer's account has another currency. The amount that is held is then that of the accepted quote.
	PayerCurrency string `json:"payerCurrency,omitempty"`
	// FeesOnTop is set if Amount is what the payee is to receive over a scheme. The amount that is held then includes the quoted fee.
	FeesOnTop bool `json:"feesOnTop,omitempty"`
	// FromQuote marks a transfer from a scheme whose flow starts with the quote, as Payment Hub EE's does. It reports all four steps.
	FromQuote bool `json:"fromQuote,omitempty"`
	// CheckPostings is set from data format 4 on. The payment is then final only if its postings balance, reach the payee and leave no hold.
	CheckPostings bool `json:"checkPostings,omitempty"`
	// Incoming marks a transfer from a scheme: only the payee's side is at this hub.
	Incoming bool `json:"incoming,omitempty"`
	// Declared is nil in a payment that began before data format 9, and in one that a scheme has started.
	Declared *Declared `json:"declared,omitempty"`
	// Imported is set if Payment Hub EE has made the payment.
	Imported *Imported `json:"imported,omitempty"`
}

// TermsOf returns the terms of a transfer that starts with these variables.
func TermsOf(s contract.Start) Terms {
	return Terms{
		TransactionID: s.TransactionID, Tenant: s.Tenant, PayeeTenant: s.PayeeTenant, Payer: s.Payer, Payee: s.Payee, Amount: s.Amount,
		CorrelationID: s.ClientCorrelationID, RefundOf: s.RefundOf,
	}
}

// Owner is the tenant under which the payment is kept: the payer's, or the payee's of an incoming transfer.
func (t Terms) Owner() string { return cmp.Or(t.Tenant, t.PayeeTenant) }

// FeeBearer says who pays the fee of the payee's institution.
func (t Terms) FeeBearer() string {
	if t.FeesOnTop {
		return "PAYER"
	}
	return "PAYEE"
}

// quoted reports whether the accepted quote decides what the payer pays.
func (t Terms) quoted() bool { return t.PayerCurrency != "" || t.FeesOnTop }

// entryTerms is the name of the first entry of a journal.
const entryTerms = "payment"

// The variables in which a flow states why it rejected a payment.
const (
	varErrorCode    = "errorCode"
	varErrorMessage = "errorMessage"
)

// Journal returns the journal that a payment with these terms starts with.
func (t Terms) Journal() *sdk.Journal {
	steps := []string{
		contract.VarPayerLookup, contract.VarPayeeLookup, contract.VarQuote, contract.VarHold, contract.VarCredit, contract.VarBook, contract.VarRelease,
	}
	rules := &enginepb.JournalRules{
		JobTypes:         externalMoneyJobs,
		DetailedJobTypes: []string{contract.JobHold, contract.JobCredit, contract.JobBook, contract.JobRelease, contract.JobReverse, contract.JobStatus},
		JobVariables:     []string{contract.VarRequest, contract.VarResult},
		JobTargets:       steps[3:],
		Constant:         entry.TermVariables(),
	}
	switch {
	case t.Incoming:
		steps = append(steps, contract.VarCheck, contract.VarState, contract.VarAccount)
		rules.Constant = []string{contract.VarTenant, contract.VarBody, "source"}
	case t.quoted():
		steps = append(steps, contract.VarAmount)
		rules.Constant = append(rules.Constant[1:], "payerCurrency")
	}
	steps, rules.Constant = append(steps, contract.VarHookFee), append(rules.Constant, contract.VarPaymentHooks)
	rules.Watched = append([]string{varErrorCode, varErrorMessage}, steps...)
	// The second group carries requests and results through money jobs and resolve-outcome.
	rules.Protected = append(append([]string(nil), steps...), contract.VarRequest, contract.VarResult, contract.VarTenantArg, contract.VarOperation,
		contract.VarKey, contract.VarOperator, "exchange", "terms", "externalAccountId", contract.VarHookRun, contract.VarHookOutput)
	if t = t.withCurrentTable(); t.Declared != nil {
		t.addDeclared(rules)
	}
	return &sdk.Journal{Name: entryTerms, Variables: t, Rules: rules}
}

// externalMoneyJobs are prefixes of the job types that move money and whose result only the flow can interpret: those of Mojaloop
// and mobile money, then those of Payment Hub EE.
var externalMoneyJobs = []string{
	contract.JobTransferPrepare, contract.JobTransferAnswer, contract.JobWalletTransfer, contract.JobCollect,
	"block-funds", "book-funds", "send-transfer-request", "payee-commit", "payee-deposit", "payee-loan", "transfer-settlement", "transfer-clearing",
	"initiateTransfer", "initiateIntTransfer", "initiatePayeeDeposit", "init-transfer", "mockPayerBlock", "mockBook", "mockInitiate",
}

func isExternalMoneyJob(jobType string) bool {
	return slices.ContainsFunc(externalMoneyJobs, func(prefix string) bool { return strings.HasPrefix(jobType, prefix) })
}

// sendingJobs are those among them that hold a payer's money, send it to a scheme or provider, or prompt a payer.
var sendingJobs = []string{
	contract.JobTransferPrepare, contract.JobWalletTransfer, contract.JobCollect,
	"block-funds", "send-transfer-request", "initiateTransfer", "initiateIntTransfer", "init-transfer",
}

// BeginsMovement reports whether a connector's job moves money that has not moved before.
func BeginsMovement(jobType string) bool {
	return slices.ContainsFunc(sendingJobs, func(prefix string) bool { return strings.HasPrefix(jobType, prefix) })
}
