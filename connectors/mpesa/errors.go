package mpesa

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// decline is a result code or an error after which the customer has not paid and will not.
type decline struct {
	code   contract.Code
	reason string
}

// declinedResults is the allow-list of result codes that end a push unpaid.
var declinedResults = map[string]decline{
	"1":          {contract.CodeInsufficientFunds, "the customer has insufficient funds"},
	"2":          {contract.CodeLimitExceeded, "the amount is below M-PESA's minimum"},
	"3":          {contract.CodeLimitExceeded, "the amount is above M-PESA's maximum"},
	"4":          {contract.CodeLimitExceeded, "the amount would exceed the customer's daily limit"},
	"5":          {contract.CodeLimitExceeded, "the customer's balance would fall below its minimum"},
	"6":          {contract.CodeAccountNotFound, "M-PESA does not know the customer"},
	"7":          {contract.CodeAccountNotFound, "M-PESA does not know the business"},
	"8":          {contract.CodeLimitExceeded, "the business's balance would exceed its maximum"},
	"11":         {contract.CodeAccountFrozen, "the customer's account is not active"},
	"12":         {contract.CodeAccountFrozen, "the business's account is not active"},
	"13":         {contract.CodeAccountNotFound, "M-PESA did not find the customer's account"},
	"14":         {contract.CodeAccountNotFound, "M-PESA did not find the business's account"},
	"17":         {contract.CodeLimitExceeded, "the customer was prompted for the same amount within two minutes"},
	"26":         {contract.CodeOther, "M-PESA was too busy"},
	"1001":       {contract.CodeOther, "the customer has another M-PESA session open"},
	"1019":       {contract.CodeTimeout, "the customer did not respond in time"},
	"1025":       {contract.CodeOther, "the prompt could not be sent to the customer's phone"},
	"1032":       {contract.CodeOther, "the customer cancelled"},
	"1037":       {contract.CodeTimeout, "the customer did not respond in time"},
	"1101":       {contract.CodeInvalidRequest, "the prompt was not shown, because its text is invalid or too long"},
	"2001":       {contract.CodeOther, "the customer gave a wrong PIN"},
	"2028":       {contract.CodeInvalidRequest, "the shortcode does not allow this kind of payment (check shortcode and till)"},
	"8006":       {contract.CodeAccountFrozen, "the customer's PIN is locked"},
	"9999":       {contract.CodeOther, "the prompt could not be sent to the customer's phone"},
	"SFC_IC0003": {contract.CodeInvalidRequest, "M-PESA does not know the operator (check shortcode and till)"},
}

// declinedPushes is the allow-list of errors that reject a push before the customer is prompted. Daraja uses 500.001.1001 for
// several causes, so a part of the message has to match too.
var declinedPushes = []struct {
	errorCode, message string
	decline
	misconfigured bool // every request fails in this way
}{
	{"400.002.02", "", decline{contract.CodeInvalidRequest, "a field is invalid"}, false},
	{"400.002.05", "", decline{contract.CodeInvalidRequest, "the request is malformed"}, false},
	{"404.001.01", "", decline{contract.CodeInvalidRequest, "there is no such endpoint (check the URL)"}, true},
	{"405.001", "", decline{contract.CodeInvalidRequest, "the method is not allowed (check the URL)"}, true},
	{"500.001.1001", "merchant does not exist", decline{contract.CodeInvalidRequest, "the merchant does not exist (check the shortcode)"}, true},
	{"500.001.1001", "wrong credentials", decline{contract.CodeInvalidRequest, "the password is wrong (check the passkey)"}, true},
	{"500.001.1001", "unable to lock subscriber", decline{contract.CodeOther, "the customer has another M-PESA session open"}, false},
}

// declined looks the fault up in declinedPushes; the decline's code is empty if it is not listed.
func (f *Fault) declined() (d decline, misconfigured bool) {
	for _, listed := range declinedPushes {
		if f.Code == listed.errorCode && strings.Contains(strings.ToLower(f.Message), listed.message) {
			return listed.decline, listed.misconfigured
		}
	}
	return decline{}, false
}

// invalidToken reports whether the access token has expired or was replaced. Daraja sends that with status 404 or 400.
func (f *Fault) invalidToken() bool { return f.Code == "404.001.03" || f.Code == "400.003.01" }

// throttled reports a spike arrest or a quota violation, which Daraja sends with status 500.
func (f *Fault) throttled() bool { return f.Code == "500.003.02" || f.Code == "500.003.03" }

// isPolicyLimit reports the same two limits in the form of Apigee, which serves Daraja and applies them before it forwards a request.
func isPolicyLimit(body []byte) bool {
	var response struct {
		Fault struct{ Detail struct{ ErrorCode string } }
	}
	_ = json.Unmarshal(body, &response) // Any other body has no code.
	code := response.Fault.Detail.ErrorCode
	return code == "policies.ratelimit.SpikeArrestViolation" || code == "policies.ratelimit.QuotaViolation"
}
