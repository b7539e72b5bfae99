// Package amscall has the rules that every caller of an account system follows.
package amscall

import (
	"context"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// FindParty looks up the account of a party.
func FindParty(ctx context.Context, system ams.System, party contract.Party) ams.Outcome[ams.Party] {
	id := ams.PartyID{Type: party.Type, Identifier: party.ID, SubID: party.SubID}
	outcome := system.LookupParty(ctx, id)
	rejection, _ := outcome.Rejection()
	// The plus sign of a phone number is optional, and account systems store numbers with or without it.
	if rejection.Code == ams.CodePartyNotFound && id.Type == "MSISDN" && strings.HasPrefix(id.Identifier, "+") {
		id.Identifier = id.Identifier[1:]
		outcome = system.LookupParty(ctx, id)
	}
	return outcome
}

// Unusable returns why an account can take no part in a payment; nil if it can. An empty currency matches any.
func Unusable(party ams.Party, currency money.Currency) *ams.Rejection {
	switch {
	case party.Standing == ams.StandingClosed:
		return &ams.Rejection{Code: ams.CodeAccountClosed, Reason: "the account is closed"}
	case party.Standing == ams.StandingFrozen:
		return &ams.Rejection{Code: ams.CodeAccountFrozen, Reason: "the account is frozen"}
	case currency != "" && party.Currency != currency:
		return &ams.Rejection{Code: ams.CodeCurrencyMismatch, Reason: "the account is in " + string(party.Currency)}
	}
	return nil
}

var reasons = map[contract.Code]string{
	contract.CodePartyNotFound:     "no party has this identifier",
	contract.CodeAccountNotFound:   "there is no such account",
	contract.CodeAccountClosed:     "the account is closed",
	contract.CodeAccountFrozen:     "the account is frozen",
	contract.CodeCurrencyMismatch:  "the account is in another currency",
	contract.CodeInsufficientFunds: "the account has insufficient funds",
	contract.CodeReferenceConflict: "the key was used before for something else",
	contract.CodeInvalidRequest:    "the account system cannot execute this request",
	contract.CodeUnknownTenant:     "no account system is configured for this tenant",
}

// LoanReversedBefore is the system code for a repayment that staff or another payment have reversed.
const LoanReversedBefore = "loan.reversedBefore"

// loanReasons are by system code.
var loanReasons = map[string]string{
	ams.LoanNotApproved: "the loan is not approved, or is already disbursed",
	ams.LoanTopUp:       "the loan is a top-up, which cannot be undone if its payout fails: disburse it in the account system",
	ams.LoanInTranches:  "the loan is paid in tranches: disburse it in the account system",
	ams.LoanOtherAmount: "the amount, with the payer's fees, is not the loan's net amount, which the loan's balance shows",
	ams.LoanNetUnknown:  "the loan's net amount is not its principal less the charges that the disbursement pays",
	ams.LoanRepaid:      "the loan has a repayment or another transaction, which undoing its disbursement would reverse",
	LoanReversedBefore:  "the repayment was reversed before. If staff did that, record it with --by-hand",
}

// Reason explains a rejection from its codes. A system's own text may have names, numbers and balances of its customers, and the
// reason travels to the caller and into the audit stream.
func Reason(r ams.Rejection) string {
	if contract.Code(r.Code) == contract.CodeNotAdmitted { // the hub's own
		return r.Reason
	}
	if reason, listed := loanReasons[ams.SystemCode(r.Reason)]; listed {
		return WithCodeOf(r.Reason, reason)
	}
	reason, listed := reasons[contract.Code(r.Code)]
	if !listed {
		reason = "the account system rejected the request: " + string(r.Code)
	}
	return WithCodeOf(r.Reason, reason)
}

// WithCodeOf adds to a reason of ours the code in an account system's own text, which has no personal data.
func WithCodeOf(text, reason string) string {
	if code := ams.SystemCode(text); code != "" {
		return reason + " (" + code + ")"
	}
	return reason
}
