package contract

import (
	"encoding/json"
	"time"
)

// HoldCheck is the process id of the flow that finds out about one hold without an end.
const HoldCheck = "hold-check"

// APIHoldCheck is the namespace of the idempotency keys of HoldCheck, which are the references of the holds.
const APIHoldCheck = "reaper.hold"

// The job types of the reaper, which resolves holds that were neither booked nor released.
const (
	// JobHoldsExpired: HoldsExpiredRequest → HoldsExpiredResult. Starts the process HoldCheck for every hold that is there for too
	// long, once per hold.
	JobHoldsExpired = "ams.holds.expired"
	// JobHoldPayment: HoldPaymentRequest → HoldPaymentResult: what became of the payment a hold was for? A read.
	JobHoldPayment = "ams.hold.payment"
	// JobHoldSettle: HoldPaymentRequest → Result: the scheme committed the transfer of a payment that had ended. Starts LateBooking, once per
	// payment. Done: that books the hold; Rejected: something else is done about the payment already; Unknown: somebody has cancelled it,
	// or has dismissed the success.
	JobHoldSettle = "ams.hold.settle"
	// JobHoldReleased: HoldPaymentRequest → nothing: whoever asked to be called back about the payment hears what it is now.
	JobHoldReleased = "ams.hold.released"
	// JobSchemeState: SchemeStateRequest → Result: what does the scheme say about a transfer? Done: it committed; Rejected: it
	// surely did not and never will; None: it has never heard of it; Unknown: it does not say. It may be asked again.
	JobSchemeState = "scheme.transfer.state"
)

// The variables of hold-reaper and hold-check, beside those of payments.
const (
	VarGrace     = "grace"     // seconds that a hold may be there after its expiry, or after it was placed when it has none
	VarEvery     = "every"     // seconds between two looks at the holds
	VarForgotten = "forgotten" // ForgottenHold
	VarPayment   = "payment"   // HoldPaymentResult
	VarScheme    = "scheme"    // Result of JobSchemeState
)

// ForgottenHold is a hold that somebody should have ended.
type ForgottenHold struct {
	HoldKey    string    `json:"holdKey"`
	ReleaseKey string    `json:"releaseKey"` // of the payment's own release, so that two releases are one; operator decisions are sent with it
	Account    string    `json:"account"`
	Amount     Amount    `json:"amount"`
	PlacedAt   time.Time `json:"placedAt"`
}

// ReaperStart is what an instance of hold-reaper begins with.
type ReaperStart struct {
	Tenant string `json:"tenantId"`
	Grace  int64  `json:"grace"`
	Every  int64  `json:"every"`
}

// HoldCheckStart is what an instance of hold-check begins with.
type HoldCheckStart struct {
	Tenant        string        `json:"tenantId"`
	TransactionID string        `json:"transactionId"`
	Forgotten     ForgottenHold `json:"forgotten"`
	RetryDelay    int64         `json:"retryDelay"`
}

// HoldsExpiredRequest asks for a look at the holds of a tenant.
type HoldsExpiredRequest struct {
	Tenant string `json:"tenant"`
	Grace  int64  `json:"grace"`
}

// HoldsExpiredResult says what was seen. Outcome is Unknown when the account system could not be asked.
type HoldsExpiredResult struct {
	Result
	Found   int `json:"found"`   // holds that are there for too long
	Started int `json:"started"` // checks that were started for them now
}

// HoldPaymentRequest asks what became of a payment.
type HoldPaymentRequest struct {
	Tenant        string `json:"tenant"`
	TransactionID string `json:"transactionId"`
}

// HoldPaymentResult is the answer: Done: it is committed; Rejected: it is over, and nothing of it is booked as far as the engine
// knows; None: the engine has never heard of it; Unknown: it is running, or money of it has moved.
type HoldPaymentResult struct {
	Result
	PayeeTenant string `json:"payeeTenant"`                         // who is paid, when that is a tenant of this hub
	Instance    int64  `json:"processInstanceKey,string,omitempty"` // the payment's
	AtProvider  bool   `json:"atProvider,omitempty"`                // its transfer went to a mobile money provider, which had not said what became of it
	SentTransfer
}

// SentTransfer is what a Mojaloop scheme is asked with about a transfer, and what its answer has to fit. It is zero for other payments.
type SentTransfer struct {
	Destination string      `json:"destination,omitempty"`     // the payee's institution, an fspId
	Condition   string      `json:"condition,omitempty"`       // that a fulfilment has to fit
	Expiration  string      `json:"expiration,omitempty"`      // as FEEL writes it
	Grace       json.Number `json:"graceSeconds,omitempty"`    // after it, until "not found" is believed
	Timeout     json.Number `json:"transferTimeout,omitempty"` // seconds that the payment gave the scheme for an answer
}

// SchemeStateRequest asks the scheme about a transfer.
type SchemeStateRequest struct {
	Tenant        string `json:"tenant"`
	TransactionID string `json:"transactionId"`
	PayeeTenant   string `json:"payeeTenant"`
	AtProvider    bool   `json:"atProvider"` // as in HoldPaymentResult
}

// AfterRelease is the status of a payment that ended in doubt, by the variables of the HoldCheck of its hold: ABORTED once that has released
// the hold of a payment of which nothing has moved. Otherwise, also when they cannot be read, it is the given one, and changed is false: a hold that
// a person had released although the payee was paid leaves the doubt.
func AfterRelease(given Status, check []byte) (now Status, changed bool) {
	var v struct {
		Payment Result `json:"payment"`
		Scheme  Result `json:"scheme"`
		Release Result `json:"release"`
	}
	if given.State != InDoubt || json.Unmarshal(check, &v) != nil || v.Release.Outcome != Done || v.Payment.Outcome != Rejected || v.Scheme.Outcome == Done {
		return given, false
	}
	return aborted(VarRelease, Result{Code: v.Scheme.Code, Reason: "the payment was stopped, the payee was not paid, and the payer's money was released"}), true
}

func reaperJobTypes() []string {
	return []string{JobHoldsExpired, JobHoldPayment, JobHoldSettle, JobHoldReleased, JobSchemeState}
}

func reaperVariables() []string {
	return []string{VarGrace, VarEvery, VarForgotten, VarPayment, VarScheme}
}
