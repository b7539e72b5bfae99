package mpesa

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/providertext"
)

// Answer is what is known of a push: Done (the customer has paid), Rejected (has not, and will not), or Unknown. Accepted says that
// M-PESA has it and the customer has not answered yet.
type Answer struct {
	contract.Result
	Accepted          bool
	CheckoutRequestID string // M-PESA's id of the push; empty when its answer is not known
	Receipt           string // the MpesaReceiptNumber of a paid push, if its callback or a query has brought it
	// Fault is M-PESA's error response, or its unlisted result, if the outcome is unknown. It may be nil.
	Fault *Fault `json:"-"`
	// Cause is the failure of a request that has left the outcome unknown. It may be nil.
	Cause error `json:"-"`
}

var pending = contract.Result{Outcome: contract.Unknown, Source: "scheme", Reason: "the customer has not responded yet"}

func doubt(cause string) Answer {
	return Answer{Result: contract.Result{Outcome: contract.Unknown, Source: "scheme", Reason: "M-PESA gave no reliable response: " + cause}}
}

// doubtOf keeps the cause, and M-PESA's own error if it has returned one.
func doubtOf(cause error) Answer {
	answer := doubt(cause.Error())
	answer.Cause = cause
	answer.Fault, _ = errors.AsType[*Fault](cause)
	return answer
}

func refused(code contract.Code, reason string) Answer {
	return Answer{Result: contract.Result{Outcome: contract.Rejected, Code: code, Source: "scheme", Reason: reason}}
}

// judge says what a result code of a push means. What is not known to be a refusal is none.
func judge(code, description, checkoutRequestID string) Answer {
	var a Answer
	switch d, declined := declinedResults[code]; {
	case code == "0":
		a = Answer{Result: contract.Result{Outcome: contract.Done, Source: "scheme", Reference: checkoutRequestID}}
	case declined:
		a = refused(d.code, providertext.Append(d.reason, description))
	case code == "4999":
		a = Answer{Result: pending, Accepted: true}
	default:
		a = doubt(providertext.Append("result code "+code+" is not known", description))
		a.Fault = &Fault{Status: http.StatusOK, Code: code, Message: description}
	}
	a.CheckoutRequestID = checkoutRequestID
	return a
}
