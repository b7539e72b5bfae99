package fineractdouble

import (
	"net/http"
	"strconv"
)

// fault is the error body of Fineract.
type fault struct {
	DeveloperMessage string       `json:"developerMessage"`
	Status           string       `json:"httpStatusCode"`
	UserMessage      string       `json:"defaultUserMessage"`
	Code             string       `json:"userMessageGlobalisationCode"`
	Errors           []faultCause `json:"errors,omitempty"`
}

type faultCause struct {
	DeveloperMessage string              `json:"developerMessage"`
	UserMessage      string              `json:"defaultUserMessage"`
	Code             string              `json:"userMessageGlobalisationCode"`
	Parameter        string              `json:"parameterName"`
	Value            any                 `json:"value,omitempty"`
	Args             []map[string]string `json:"args"`
}

// failed is an error answer. A domain rule and missing things carry their code in the cause below a general one, as in Fineract.
func failed(status int, code, message, parameter string) answer {
	general := code
	switch status {
	case 400:
		general = "validation.msg.validation.errors.exist"
	case 403:
		general = "validation.msg.domain.rule.violation"
	case 404:
		general = "error.msg.resource.not.found"
	}
	return answer{status, fault{
		DeveloperMessage: message, Status: strconv.Itoa(status), UserMessage: message, Code: general,
		Errors: []faultCause{{DeveloperMessage: message, UserMessage: message, Code: code, Parameter: parameter, Args: []map[string]string{}}},
	}}
}

// under replaces the general code of an error.
func (a answer) under(code string) answer {
	body, _ := a.body.(fault)
	body.Code = code
	return answer{a.status, body}
}

// bare is an error of the web framework, which has no code.
func bare(status int) answer {
	return answer{status, map[string]any{"status": status, "error": http.StatusText(status)}}
}

// The errors of transfers.
const (
	codeOnHold       = "error.msg.interop.transfer.already.on.hold"
	codeCommitted    = "error.msg.interop.transfer.already.committed"
	codeMissing      = "error.msg.interop.onhold.transfer.missing"
	codeInsufficient = "error.msg.savingsaccount.transaction.insufficient.account.balance"
	codeNotAllowed   = "error.msg.interop.transaction.not.allowed"
	codeNoParty      = "error.msg.interop.account.not.found"
	codeNoSavings    = "error.msg.saving.account.id.invalid"
	codeCurrency     = "error.msg.accounttransfer.different.currencies"
	codeDuplicateID  = "error.msg.interop.duplicate.account.identifier"
)

// blockCodes are the errors of a commit on a blocked account, by its sub-status.
var blockCodes = map[string]string{
	"BLOCK":        "error.msg.saving.account.blocked.transaction.not.allowed",
	"BLOCK_DEBIT":  "error.msg.savings.account.debit.transaction.not.allowed",
	"BLOCK_CREDIT": "error.msg.savings.account.credit.transaction.not.allowed",
}

func (s *Server) alreadyOnHold(code string) answer {
	if s.options.SwappedCodes {
		return failed(403, codeCommitted, "Transaction with transferCode "+code+" already committed", "")
	}
	return failed(403, codeOnHold, "Transaction with transferCode "+code+" already on hold", "")
}

func (s *Server) alreadyCommitted(code string) answer {
	if s.options.SwappedCodes {
		return failed(403, codeOnHold, "Transaction with transferCode "+code+" already on hold", "")
	}
	return failed(403, codeCommitted, "Transaction with transferCode "+code+" already committed", "")
}

func missing(code string) answer {
	return failed(404, codeMissing, "No matching transaction with transferCode "+code+" found", "")
}

func insufficient() answer {
	return failed(403, codeInsufficient+".withdraw", "Insufficient account balance.", "transactionAmount")
}
