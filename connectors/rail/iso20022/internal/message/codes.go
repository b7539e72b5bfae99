package message

import (
	"cmp"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// states has the listed statuses of pain.002. An acceptance is no payment: the bank may still reject the row on its execution date.
// CANC is not listed, because an operator may have cancelled only the second copy of a file.
var states = map[string]rail.State{
	"RCVD": rail.Pending, "PDNG": rail.Pending, "PART": rail.Pending, "PATC": rail.Pending, "ACTC": rail.Pending, "ACCP": rail.Pending,
	"ACFC": rail.Pending, "ACSP": rail.Pending, "ACWC": rail.Pending, "ACSC": rail.Done, "ACCC": rail.Done, "RJCT": rail.Rejected,
	// A Verification of Payee says nothing about the payment.
	"RCVC": rail.Pending, "RVNA": rail.Pending, "RVMC": rail.Pending, "RVNM": rail.Pending, "RVCM": rail.Pending,
}

// otherPayeeStatuses are those of a Verification of Payee that has not confirmed a name.
var otherPayeeStatuses = []string{"RVNA", "RVMC", "RVNM", "RVCM"}

// fileCopyCodes are the codes of duplicates that a bank may repeat in each row of a file that it has got twice.
var fileCopyCodes = []string{"DUPL", "DU01", "DU02"}

// shortageCode is about the tenant's own account, and not about the payment.
const shortageCode = "AM04"

type reason struct {
	code contract.Code
	text string
}

// reasons has the codes with which RJCT proves that nothing is paid. Any other may be a bank's own word for a duplicate.
var reasons = map[string]reason{
	"AC01": {contract.CodeAccountNotFound, "the account number is wrong"},
	"AC02": {contract.CodeOther, "the tenant's account number is wrong"},
	"AC03": {contract.CodeAccountNotFound, "the payee's account number is wrong"},
	"AC04": {contract.CodeAccountClosed, "the account is closed"},
	"AC05": {contract.CodeOther, "the tenant's account is closed"},
	"AC06": {contract.CodeAccountFrozen, "the account is blocked"},
	"AC07": {contract.CodeAccountClosed, "the payee's account is closed"},
	"AC13": {contract.CodeOther, "the type of the tenant's account is wrong"},
	"AC14": {contract.CodeAccountNotFound, "the type of the payee's account is wrong"},
	"AG01": {contract.CodeAccountFrozen, "the account does not allow this transfer"},
	"AG02": {contract.CodeInvalidRequest, "the bank operation code is wrong"},
	"AG03": {contract.CodeUnsupported, "the account does not support this transfer"},
	"AM01": {contract.CodeInvalidRequest, "the amount is zero"},
	"AM02": {contract.CodeLimitExceeded, "the amount is above the maximum"},
	"AM03": {contract.CodeCurrencyMismatch, "the currency is not allowed"},
	"AM04": {contract.CodeOther, "the tenant's account at the bank is short"},
	"AM06": {contract.CodeLimitExceeded, "the amount is below the minimum"},
	"AM10": {contract.CodeInvalidRequest, "the control sum is wrong"},
	"AM11": {contract.CodeCurrencyMismatch, "the currency is wrong"},
	"AM12": {contract.CodeInvalidRequest, "the amount is wrong"},
	"AM14": {contract.CodeLimitExceeded, "the amount is above the agreed limit"},
	"AM16": {contract.CodeInvalidRequest, "the control sum of the file is wrong"},
	"AM17": {contract.CodeInvalidRequest, "the control sum of the block is wrong"},
	"AM18": {contract.CodeInvalidRequest, "the number of transfers is wrong"},
	"BE01": {contract.CodePartyNotFound, "the name does not fit the account"},
	"BE04": {contract.CodeInvalidRequest, "the payee's address is missing"},
	"BE05": {contract.CodeOther, "the bank does not recognise the initiating party"},
	"BE06": {contract.CodePartyNotFound, "the payee is unknown"},
	"BE22": {contract.CodeInvalidRequest, "the payee's name is missing"},
	"CNOR": {contract.CodePayeeUnreachable, "the payee's bank is not in the scheme"},
	"DNOR": {contract.CodeOther, "the tenant's bank is not in the scheme"},
	"DT01": {contract.CodeInvalidRequest, "the execution date is wrong"},
	"FF01": {contract.CodeInvalidRequest, "the format is wrong"},
	"FF02": {contract.CodeInvalidRequest, "the syntax is wrong"},
	"MD07": {contract.CodeAccountClosed, "the payee has died"},
	"MS02": {contract.CodeOther, "a customer has declined it"},
	"MS03": {contract.CodeOther, "the bank gives no reason"},
	"RC01": {contract.CodePayeeUnreachable, "the bank code is wrong"},
	"RC04": {contract.CodePayeeUnreachable, "the code of the payee's bank is wrong"},
	"RC07": {contract.CodePayeeUnreachable, "the BIC of the payee's bank is wrong"},
	"RR01": {contract.CodeInvalidRequest, "regulation requires the payer's account or identification"},
	"RR02": {contract.CodeInvalidRequest, "regulation requires the payer's name or address"},
	"RR03": {contract.CodeInvalidRequest, "regulation requires the payee's name or address"},
	"RR04": {contract.CodeOther, "a regulation forbids it"},
	"TD03": {contract.CodeInvalidRequest, "the structure of the file is wrong"},
	"TM01": {contract.CodeOther, "it arrived after the cut-off time"},
}

// returned is the news that a payout has come back. It has no id of the return: pacs.004 and camt name one return differently, so
// payhub would book it twice. A credit transfer comes back at most once.
func returned(reference string, r rail.Return) rail.Push {
	r.Reason = cmp.Or(reasons[r.Code].text, "the bank has returned the payout")
	if !IsCode(r.Code) {
		r.Code = ""
	}
	return rail.Push{Reference: reference, Result: rail.Result{State: rail.Returned, Return: &r}}
}
