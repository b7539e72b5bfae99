package contract

import (
	"encoding/json"

	"github.com/payhub/payhub/flows/contract/money"
)

// JobTransferStart starts a transfer, once per origin: TransferStartRequest → TransferStartResult.
const JobTransferStart = "hub.transfer.start"

// MessagePayerConsent is the payer's answer to a request to pay. Its correlation key is the request's transaction id, its
// variables are a [ConsentMessage].
const MessagePayerConsent = "payer-consent"

// The variables of a request to pay, beside those of a payment.
const (
	VarConsent     = "consent"     // Result: done when the payer agreed
	VarConsentTime = "consentTime" // how long the payer may take, an ISO 8601 duration; a day without it
	VarTransfer    = "transfer"    // TransferStartResult
)

func requestVariables() []string { return []string{VarConsent, VarConsentTime, VarTransfer} }

// CodePayerRejected is the code of a request to pay that the payer declined.
const CodePayerRejected Code = "PAYER_REJECTED"

// ConsentMessage is the content of MessagePayerConsent.
type ConsentMessage struct {
	Consent Consent `json:"consent"`
}

// Consent is what a payer says to a request to pay. Anything but a true Accept is a no.
type Consent struct {
	Accept bool `json:"accept"`
}

// TransferStartRequest asks for a transfer that follows from something else.
type TransferStartRequest struct {
	Tenant      string `json:"tenant"`      // the payer's
	PayeeTenant string `json:"payeeTenant"` // the payee's
	Origin      string `json:"origin"`      // id of what it follows from: the same origin is the same transfer
	Payer       Party  `json:"payer"`
	Payee       Party  `json:"payee"`
	Amount      Amount `json:"amount"`
	Scenario    string `json:"scenario"` // what kind of transfer it is, in the words of schemes: PAYMENT, REFUND …
	RefundOf    string `json:"refundOf"` // of a refund: the transaction that is given back
}

// TransferStartResult names the transfer. Rejected when the payer's tenant cannot start any.
type TransferStartResult struct {
	Result
	TransactionID string `json:"transactionId,omitempty"`
}

// Due is who gets how much: by a request to pay, whose root variables it is read from, or by a transfer.
type Due struct {
	Payee  Party  `json:"payee"`
	Amount Amount `json:"amount"`
}

// Same tells whether the same party gets the same money by both, however the amounts are written.
func (d Due) Same(other Due) bool {
	one, err := money.Parse(d.Amount.Value, d.Amount.Currency)
	two, otherErr := money.Parse(other.Amount.Value, other.Amount.Currency)
	d.Payee.FSP = other.Payee.FSP // a tenant has one name here and may have another in its scheme
	return err == nil && otherErr == nil && one == two && d.Payee == other.Payee
}

// RequestState is where a request to pay stands, in the words of schemes.
type RequestState string

// The states of a request to pay.
const (
	RequestReceived RequestState = "RECEIVED" // the payer is being looked up
	RequestPending  RequestState = "PENDING"  // the payer has to answer, or the transfer is being started
	RequestAccepted RequestState = "ACCEPTED" // the transfer is started; its own state says what becomes of it
	RequestRejected RequestState = "REJECTED" // there will be no transfer; Code says why
)

// RequestStatus is the state of a request to pay and why.
type RequestStatus struct {
	State         RequestState
	TransactionID string // of the transfer, when accepted
	Code          Code   // when rejected
	Reason        string // when rejected: a sentence for a person
}

// RequestStateOf reads the state of a request to pay, or of a refund, from its root variables, a JSON object: only answers count, never end
// events or names of elements. Variables that cannot be read give PENDING: nothing may be concluded.
func RequestStateOf(variables []byte) RequestStatus {
	var v struct {
		PayerLookup Result              `json:"payerLookup"`
		Consent     Result              `json:"consent"`
		RefundCheck Result              `json:"refundCheck"`
		Transfer    TransferStartResult `json:"transfer"`
	}
	if len(variables) > 0 {
		if err := json.Unmarshal(variables, &v); err != nil {
			return RequestStatus{State: RequestPending, Reason: "the request's variables cannot be read: " + err.Error()}
		}
	}
	for _, r := range []Result{v.Transfer.Result, v.Consent, v.RefundCheck, v.PayerLookup} {
		if r.Outcome == Rejected {
			return RequestStatus{State: RequestRejected, Code: r.Code, Reason: r.why()}
		}
	}
	switch {
	case v.Transfer.Outcome == Done:
		return RequestStatus{State: RequestAccepted, TransactionID: v.Transfer.TransactionID}
	case v.PayerLookup.Outcome == Done, v.RefundCheck.Outcome == Done:
		return RequestStatus{State: RequestPending}
	}
	return RequestStatus{State: RequestReceived}
}
