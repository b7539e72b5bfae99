package contract

// VarPaymentOutcome is the variable in which a called payment flow leaves its [PaymentOutcome].
const VarPaymentOutcome = "paymentOutcome"

// PaymentOutcome is a payment's status at the end of a called flow. The settlement may still change one that is not final.
type PaymentOutcome struct {
	State State `json:"state"`
	// InSuspense is true if a credit has gone to a suspense account, and not to its party.
	InSuspense bool `json:"inSuspense"`
	// Void is true if no money has moved and none will. Only then is it safe to pay another way.
	Void    bool            `json:"void"`
	Failure *PaymentFailure `json:"failure,omitempty"`
}

// PaymentFailure says why a step of a payment was rejected.
type PaymentFailure struct {
	Code   Code   `json:"code"`
	Reason string `json:"reason"`
}
