package flows_test

import (
	"reflect"

	"github.com/payhub/payhub/flows/contract"
)

// reaperRequests are the request types of the jobs that look after holds.
func reaperRequests() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.JobHoldsExpired: reflect.TypeFor[contract.HoldsExpiredRequest](),
		contract.JobHoldPayment:  reflect.TypeFor[contract.HoldPaymentRequest](),
		contract.JobHoldSettle:   reflect.TypeFor[contract.HoldPaymentRequest](),
		contract.JobHoldReleased: reflect.TypeFor[contract.HoldPaymentRequest](),
		contract.JobSchemeState:  reflect.TypeFor[contract.SchemeStateRequest](),
	}
}

// reaperVariables are the types of the variables that its flows read fields of.
func reaperVariables() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.VarForgotten: reflect.TypeFor[contract.ForgottenHold](),
		contract.VarPayment: reflect.TypeFor[struct {
			contract.HoldPaymentResult
			ID     string          `json:"transactionId"` // in payment-hooks
			Amount contract.Amount `json:"amount"`
		}](),
		contract.VarScheme: reflect.TypeFor[contract.Result](),
	}
}
