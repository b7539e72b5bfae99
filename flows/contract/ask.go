package contract

// JobPaymentAsk waits for the response of one side of a payment: PaymentAskRequest → VarResponse. It moves no money.
const JobPaymentAsk = StepPrefix + "ask"

// VarResponse is the variable in which [JobPaymentAsk] leaves its [CallerResponse].
const VarResponse = "response"

// PaymentAskRequest is a question to a caller of the payment API.
type PaymentAskRequest struct {
	Name string `json:"name" doc:"tells the caller what is asked, such as release"`
	Type string `json:"type,omitempty" doc:"confirm (the default), or otp to get a code"`
	Side string `json:"side,omitempty" doc:"who responds: payer (the default) or payee"`
}

// CallerResponse is the response to a [PaymentAskRequest]. Every mask hides a field that is named otp.
type CallerResponse struct {
	Name string `json:"name"`
	OTP  string `json:"otp,omitempty"`
	// By is the key or the user that has responded. It is empty if that is a caller of another tenant.
	By string `json:"by,omitempty"`
}
