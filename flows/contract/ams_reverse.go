package contract

// JobReverse is the job type that undoes a booking or credit wholly: ReverseRequest → Result. It is for a payee's credit whose
// transfer the scheme aborted; a refund of a payment that went through is a payment of its own.
const JobReverse = "ams.reverse"

// OpReverse is the operation of JobReverse.
const OpReverse Operation = "reverse"

// ReverseRequest undoes the booking or credit named by OriginalKey. It is Done also when there is no such operation; from then on
// its key is fenced. Rejected with CodeInsufficientFunds when a credit has been spent, with CodeAlreadyReversed when another
// reversal came first, with CodeNotReversible when the key is of something that moved no money.
type ReverseRequest struct {
	Tenant      string `json:"tenant" required:"handler" doc:"tenant id"`
	Key         string `json:"key" required:"handler" doc:"idempotency key"`                          // Key(transactionId, OpReverse)
	OriginalKey string `json:"originalKey" required:"handler" doc:"the key of the booking or credit"` // Key(transactionId, OpCredit) or Key(transactionId, OpBook)
	Reason      string `json:"reason,omitempty"`
}
