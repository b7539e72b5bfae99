package fineract

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/wire"
)

// The codes that mean that the transfer code has been used. Versions of Fineract differ in which of the two comes for a second
// PREPARE and which for a second CREATE, so neither is believed: the books are asked.
const (
	codeOnHold    = "error.msg.interop.transfer.already.on.hold"
	codeCommitted = "error.msg.interop.transfer.already.committed"
)

// codeNotAllowed comes for an account that is closed or blocked.
const codeNotAllowed = "error.msg.interop.transaction.not.allowed"

// codeMissing comes for a hold that never was, was released or was committed.
const codeMissing = "error.msg.interop.onhold.transfer.missing"

// codeTermDeposit begins the codes for a withdrawal from, or a deposit to, a fixed deposit. They come with 503, although they are final.
// The misspelling is Fineract's.
const codeTermDeposit = "error.msg.fixeddepositaccount.account.trasaction."

// These codes for the reversal of a repayment come with 503 too: its loan is written off, or it has a chargeback.
const (
	codeWrittenOff    = "error.msg.loan.written.off.update.not.allowed"
	codeNotAdjustable = "error.msg.loan.transaction.update.not.allowed"
)

// codeLoanLocked comes with 409 while the close of business has a loan. Fineract has not begun the command then.
const codeLoanLocked = "error.msg.loan.locked"

func isLocked(reply wire.Reply) bool {
	return reply.Status == http.StatusConflict && has(reply, codeLoanLocked)
}

// codeRepaymentDate begins the codes for a repayment that the calendar forbids.
const codeRepaymentDate = "error.msg.loan.application.repayment.date.on."

// meanings is the allow-list of rejections: Fineract's codes by prefix. The first match counts. Any other code says nothing about
// the money: error.msg.data.integrity.issue, for one, is the response to a copy of a command whose other copy is executed.
var meanings = []struct {
	prefix string
	code   ams.Code
}{
	{"error.msg.interop.account.not.found", ams.CodePartyNotFound},
	{"error.msg.saving.account.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.savingsaccount.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.saving.account.not.found", ams.CodeAccountNotFound},
	{"error.msg.client.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.loan.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.loan.transaction.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.loan.transaction.external.id.invalid", ams.CodeAccountNotFound},
	{"error.msg.savingsaccount.transaction.insufficient.account.balance", ams.CodeInsufficientFunds},
	{"error.msg.savingsaccount.insufficient.balance", ams.CodeInsufficientFunds},
	{"error.msg.currency.different", ams.CodeCurrencyMismatch},
	{"error.msg.different.currencies", ams.CodeCurrencyMismatch},
	{"error.msg.accounttransfer.different.currencies", ams.CodeCurrencyMismatch},
	{"error.msg.savings.account.debit.transaction.not.allowed", ams.CodeAccountFrozen},
	{"error.msg.savings.account.credit.transaction.not.allowed", ams.CodeAccountFrozen},
	{codeNotAllowed, ams.CodeAccountFrozen},
	{"error.msg.saving.account.blocked", ams.CodeAccountFrozen},
	{"error.msg.savingsaccount.blocked", ams.CodeAccountFrozen},
	{"error.msg.savingsaccount.transaction.account.is.not.active", ams.CodeAccountClosed},
	{"error.msg.savings.account.closed", ams.CodeAccountClosed},
	{"error.msg.loan.repayment.or.waiver.account.is.not.active", ams.CodeAccountClosed},
	{"error.msg.loan.disbursal.account.is.not.approve.not.disbursed.state", ams.CodeUnsupported},
	{"error.msg.savingsaccount.transaction.withdrawals.blocked.during.lockin", ams.CodeAccountFrozen},
	{"error.msg.client.not.active", ams.CodeAccountFrozen},
	{"error.msg.glaccount.id.invalid", ams.CodeAccountNotFound},
	{"validation.msg.savingsaccount.insufficient.balance", ams.CodeInsufficientFunds},
	{"validation.msg.savingsaccount.not.in.active.state", ams.CodeAccountClosed},
	{codeTermDeposit, ams.CodeUnsupported},
	{codeWrittenOff, ams.CodeNotReversible},
	{codeNotAdjustable, ams.CodeNotReversible},
	{codeMissing, ams.CodeHoldNotFound},
	{codeOnHold, ams.CodeReferenceConflict},
	{codeCommitted, ams.CodeReferenceConflict},
	{"validation.msg.domain.rule.violation", ams.CodeOther}, // a business rule rolled the command back; the status shows its code
	{"validation.msg.", ams.CodeInvalidRequest},
	{"error.msg.parameter.unsupported", ams.CodeInvalidRequest},
}

// failure is Fineract's error body.
type failure struct {
	Message string `json:"defaultUserMessage"`
	Code    string `json:"userMessageGlobalisationCode"`
	Errors  []struct {
		Message string `json:"defaultUserMessage"`
		Code    string `json:"userMessageGlobalisationCode"`
	} `json:"errors"`
}

// codes are all codes of an error answer, the most particular first.
func codes(reply wire.Reply) (found []string) {
	var f failure
	if json.Unmarshal(reply.Body, &f) != nil {
		return nil
	}
	for _, cause := range f.Errors {
		found = append(found, cause.Code)
	}
	return append(found, f.Code)
}

func has(reply wire.Reply, wanted ...string) bool {
	for _, code := range codes(reply) {
		for _, one := range wanted {
			if code == one {
				return true
			}
		}
	}
	return false
}

// reason puts an error answer into words for people.
func reason(reply wire.Reply) string {
	var f failure
	if json.Unmarshal(reply.Body, &f) != nil || f.Code == "" {
		return fmt.Sprintf("HTTP %d", reply.Status)
	}
	if len(f.Errors) > 0 {
		return ams.WithSystemCode(f.Errors[0].Message, f.Errors[0].Code)
	}
	return ams.WithSystemCode(f.Message, f.Code)
}

// refusal says whether an answer is a definite no, and which. One status stands for many causes at Fineract, so the code decides;
// credentials and permissions are no answer to the request at all.
func refusal(reply wire.Reply) (no ams.Rejection, definite bool) {
	switch reply.Status {
	case http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound:
	case http.StatusServiceUnavailable:
		if !has(reply, codeTermDeposit+"withdraw.notallowed", codeTermDeposit+"deposit.notallowed", codeWrittenOff, codeNotAdjustable) {
			return no, false
		}
	default:
		return no, false
	}
	all := codes(reply)
	if len(all) == 0 {
		return no, false
	}
	for _, code := range all {
		if strings.Contains(code, "not.authorized") || strings.Contains(code, "not.authenticated") {
			return no, false
		}
	}
	no.Reason = reason(reply)
	for _, code := range all {
		for _, m := range meanings {
			if strings.HasPrefix(code, m.prefix) && (m.prefix != "validation.msg." || reply.Status == http.StatusBadRequest) {
				no.Code = m.code
				return no, true
			}
		}
	}
	return ams.Rejection{}, false
}

// forbidden reports whether a request was turned away before it became a command: for a missing permission, or by a proxy.
func forbidden(reply wire.Reply) bool {
	return reply.Status == http.StatusForbidden && (len(codes(reply)) == 0 || has(reply, "error.msg.not.authorized"))
}
