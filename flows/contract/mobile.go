package contract

// The job types of mobile money providers. Each reads request and returns result.
const (
	JobWalletCheck    = "gsma.account.check" // PartyRequest → Result: does the wallet accept transactions? A read.
	JobWalletTransfer = "gsma.transfer"      // ProviderRequest → Result: send the transfer, or query it.
	JobCollect        = "mpesa.collect"      // ProviderRequest → Result: prompt the customer once, or query the push.
)

// The messages with a provider's final result in VarResult. Their correlation key is the transaction id.
const (
	MessageWalletResult = "gsma.result"
	MessageCollected    = "mpesa.result"
)

// The variables of the mobile money flows.
const (
	VarNote              = "note"
	VarGSMACorrelationID = "gsmaCorrelationId" // set once the transfer may be at the provider
	VarCheckoutRequestID = "checkoutRequestId" // M-PESA's id of the push
)

// ProviderRequest brings a payment at a mobile money provider one step on. The job's outcome is None while the flow should wait for
// the message with the result, Unknown if that is overdue, and Rejected if the payment was given up. Its reference names the request.
type ProviderRequest struct {
	Tenant        string `json:"tenant" required:"handler"`
	TransactionID string `json:"transactionId" required:"handler"`
	Payer         Party  `json:"payer"`
	Payee         Party  `json:"payee"`
	Amount        Amount `json:"amount"`
	Note          string `json:"note"`
	Reference     string `json:"reference"` // of the job's previous result
	Queries       int    `json:"queries"`   // how often the job was done before
	Abandon       bool   `json:"abandon"`   // an operator has rejected the payment: query it, and send nothing more
}

func mobileJobTypes() []string  { return []string{JobWalletCheck, JobWalletTransfer, JobCollect} }
func mobileMessages() []string  { return []string{MessageWalletResult, MessageCollected} }
func mobileVariables() []string { return []string{VarNote, VarGSMACorrelationID, VarCheckoutRequestID} }
