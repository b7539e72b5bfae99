package contract

import (
	"encoding/json"
	"strconv"
)

// The job types by which a payer agrees to a request to pay with a one-time password, which is entered at the payee's device.
const (
	JobPasswordSend        = "mojaloop.otp.send"             // PasswordSend → SchemeResult: our customer, the payer, gets the password.
	JobAuthorizationAsk    = "mojaloop.authorization.ask"    // AuthorizationAsk → SchemeResult: GET /authorizations/{id} is sent.
	JobAuthorizationAnswer = "mojaloop.authorization.answer" // AuthorizationReply → SchemeResult: PUT /authorizations/{id}.
)

// MessagePasswordEntry is what a payer did at the device of our customer, the payee. Its correlation key is made by [SchemeKey] of the
// payee's tenant and the request's id; its variables are a [PasswordEntryMessage].
const MessagePasswordEntry = "password-entry"

// The variables of authorizations.
const (
	VarAuthorization        = "authorization"        // Authorization: of a request to pay that wants a one-time password
	VarAuthenticationType   = "authenticationType"   // OTP when we want one of the payer
	VarAuthorizationTimeout = "authorizationTimeout" // seconds until the payee's institution is asked again; default 120
	VarEntryTimeout         = "entryTimeout"         // seconds for the payer at our customer's device; default 90
	VarRetriesLeft          = "retriesLeft"          // how many passwords may still be entered
	VarEntry                = "entry"                // PasswordEntry
)

func authorizationVariables() []string {
	return []string{VarAuthorization, VarAuthenticationType, VarAuthorizationTimeout, VarEntryTimeout, VarRetriesLeft, VarEntry}
}

// Authorization says how a payer agrees to a request.
type Authorization struct {
	RequestID string `json:"requestId"`
	// TransactionID is that of the quote which is asked for before the payer agrees: random, so that no two requests have the same password,
	// whatever their ids are. The payment has one of its own.
	TransactionID string `json:"transactionId"`
}

// PasswordSend has a payer get the one-time password of a request: the same for the same request.
type PasswordSend struct {
	Tenant    string `json:"tenant"`
	RequestID string `json:"requestId"`
	Payer     Party  `json:"payer"`
	Payee     Party  `json:"payee"`
	Amount    Amount `json:"amount"`
}

// AuthorizationAsk asks the payee's institution to have the payer enter the password.
type AuthorizationAsk struct {
	Tenant      string `json:"tenant"`
	RequestID   string `json:"requestId"`
	Destination string `json:"destination"`
	RetriesLeft int    `json:"retriesLeft"`
	Amount      Amount `json:"amount"`
}

// AuthorizationReply tells the payer's institution what the payer did at the device.
type AuthorizationReply struct {
	Tenant      string `json:"tenant"`
	RequestID   string `json:"requestId"`
	Response    string `json:"response"` // ENTERED, REJECTED or RESEND
	Password    string `json:"otp"`      // with ENTERED
	Destination string `json:"destination"`
	Version     string `json:"version"`
}

// PasswordEntryMessage is the content of MessagePasswordEntry.
type PasswordEntryMessage struct {
	Entry PasswordEntry `json:"entry"`
}

// PasswordEntry is what a payer did at a device. The name of the password's field keeps it out of logs, exports and the console.
type PasswordEntry struct {
	Response string `json:"response"` // ENTERED, REJECTED or RESEND
	Password string `json:"otp,omitempty"`
}

// PasswordQuestion is how an institution asks for the password of its customer, the payer: the body of the instance that answers it.
type PasswordQuestion struct {
	RequestID   string `json:"requestId"`
	RetriesLeft int    `json:"retriesLeft"` // 1: it is the last try
	Amount      Amount `json:"amount"`      // what leaves the payer's account
}

// AuthorizationKey is the idempotency key of the nth question for the password of a request, from 0 on: each one is asked when the one
// before is answered.
func AuthorizationKey(requestID string, n int) string { return requestID + "/" + strconv.Itoa(n) }

// PasswordEntered tells from the variables of an instance that has a password entered whether the payer has done something by now.
func PasswordEntered(variables []byte) bool {
	var v struct {
		Entry *PasswordEntry `json:"entry"`
	}
	return json.Unmarshal(variables, &v) == nil && v.Entry != nil
}
