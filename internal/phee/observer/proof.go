package observer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// hubsHarmlessJobs are the job types of the retired flows that pay no payee.
var hubsHarmlessJobs = []string{
	contract.JobLookup, contract.JobQuote, contract.JobHooksRun, contract.JobWalletCheck, contract.JobPartyRequest,
	contract.JobQuoteRequest, contract.JobTransferQuery, contract.JobTransferCheck, contract.JobErrorAnswer,
	contract.JobExchangeAsk, contract.JobExchangeReserve,
}

// harmlessJobs are the prefixes by which a payment without [Terms.Declared] knows the job types that pay no payee.
var harmlessJobs = slices.Concat(hubsHarmlessJobs, []string{
	"account-identifier-", "account-lookup", "checkAccountStatus", "delete-workflow-instancekey", "get-transaction-status", "getMockStatus",
	"mockPayeeAccountStatus", "mockPayeeLookup", "mockPayerReleaseBlock", "mockReleaseBlock", "notify-ams-failure", "notify-operator",
	"party-lookup-", "payee-quote-", "payee-transfer-response-", "payer-local-quote-", "payer-request-confirm-", "quote-", "release-block",
	"send-callback", "send-error-to-channel", "send-payee-failure-to-channel", "send-payee-success-to-channel", "send-success-to-channel",
	"send-transaction-state-response-", "send-unknown-to-channel", "sendConfirmationChannel", "sendFailureChannel", "sendFineractFailure",
	"sendTimeoutChannel", "transactionState", "transfer-validation", "validate-transactional-data",
})

// knownJob reports whether a job type pays no payee, or pays at a place that the hub can query.
func knownJob(jobType string) bool {
	matches := func(prefix string) bool { return strings.HasPrefix(jobType, prefix) }
	return slices.ContainsFunc(harmlessJobs, matches) || isExternalMoneyJob(jobType)
}

// UnknownPayout is the type of a job that may have paid the payee at a place that the hub cannot query, while the hold is open. It is
// empty if there is none. No account system or scheme can prove that such a payment has failed.
func (p *Payment) UnknownPayout() string {
	if !p.HoldOpen() {
		return ""
	}
	return cmp.Or(p.foreignJob(), p.Undeclared)
}

func (p *Payment) foreignJob() string { return cmp.Or(p.OwnJob, p.UnknownJob) }

// isElsewhere reports whether a result comes from a place that is no account system of this hub.
func isElsewhere(r contract.Result) bool {
	return r.Source == contract.SourceScheme || r.Source == SourceConnector
}

// confirms reports whether a result has an outcome on other grounds than an operator's decision.
func confirms(r contract.Result, outcome contract.Outcome) bool {
	return r.Outcome == outcome && r.Source != contract.SourceOperator
}

// confirmedAs reports whether the payment's own operation of a kind has an outcome, by its account system or else by the flow.
func (p *Payment) confirmedAs(op contract.Operation, step contract.Result, outcome contract.Outcome) bool {
	if intent := p.Intent(op); intent != nil && intent.Result.Outcome != "" {
		return intent.Result.Outcome == outcome
	}
	return confirms(step, outcome)
}

// Contradiction names the confirmed result that rules out an operator's decision about an ended payment. It is empty if there is none.
// A decision is about the payee, so a confirmed result of the credit outweighs those of the other operations.
func (p *Payment) Contradiction(d contract.Decision) string {
	s := p.Steps()
	paid := p.confirmedAs(contract.OpCredit, s.Credit, contract.Done)
	unpaid := p.confirmedAs(contract.OpCredit, s.Credit, contract.Rejected)
	switch {
	case d == contract.DecideRejected && paid:
		return "the payee's credit is confirmed"
	case d == contract.DecideRejected && !unpaid && p.confirmedAs(contract.OpBook, s.Book, contract.Done):
		return "the payer's debit is confirmed"
	case d == contract.DecideDone && unpaid && p.foreignJob() == "":
		return "the rejection of the payee's credit is confirmed"
	case d == contract.DecideDone && !paid && p.confirmedAs(contract.OpRelease, s.Release, contract.Done):
		return "the release of the payer's hold is confirmed"
	}
	return ""
}

// Decided is the operator's decision that counts: the last one, unless a confirmed result contradicts it.
func (p *Payment) Decided() contract.Decision {
	if p.Decision.Decision == "" || p.Contradiction(p.Decision.Decision) != "" {
		return ""
	}
	return p.Decision.Decision
}

// PayerAccount is the account of this hub that the payment was taken from. Its Account is empty if none is recorded.
func (p *Payment) PayerAccount() contract.LookupResult {
	if p.Legs != nil {
		return p.legAccount(payment.PayerLeg)
	}
	found := p.Reported.PayerLookup
	if hold := p.Intent(contract.OpHold); hold != nil {
		found.Account = hold.Account
	}
	return found
}

// PayeeAccount is the account of this hub that the payment was credited to. Its Account is empty if none is recorded, as after a payout.
func (p *Payment) PayeeAccount() contract.LookupResult {
	if p.Legs != nil {
		return p.legAccount(payment.PayeeLeg)
	}
	found, credit := p.Reported.PayeeLookup, p.Intent(contract.OpCredit)
	switch {
	case credit != nil && credit.Tenant == p.Terms.PayeeTenant && credit.Result.Outcome != contract.Rejected:
		found.Account = credit.Account
	case credit != nil, p.foreignJob() != "", isElsewhere(p.Reported.Credit):
		return contract.LookupResult{}
	}
	return found
}
