package contract

import "slices"

// MessageOperatorDecision is the message by which a person ends an unknown outcome. Its correlation key is the
// operation's [Key], so that a decision about a credit can never be taken for one about a booking; its variables
// are an [OperatorMessage].
const MessageOperatorDecision = "operator-decision"

// MessageManualRecovery is what flows of Payment Hub EE wait for when a person has to decide, by the transaction's id.
const MessageManualRecovery = "operator-manual-recovery"

// OperatorMessages lists the messages that say what a person decided about money: nobody but operators may publish them.
func OperatorMessages() []string {
	return []string{MessageOperatorDecision, MessageManualRecovery, MessageOperatorApproval, MessageInboxDecision}
}

// Messages lists every message name of the vocabulary.
func Messages() []string {
	return slices.Concat([]string{MessageOperatorDecision, MessagePayerConsent, MessageOperatorApproval, MessageOperatorContinue}, mojaloopMessages(), mobileMessages(), inboxMessages())
}

// Decision is what an operator found out, or wants.
type Decision string

// The decisions.
const (
	DecideDone     Decision = "done"     // it has happened: the operator saw it in the ledger
	DecideRejected Decision = "rejected" // it has not happened and never will
	DecideRetry    Decision = "retry"    // ask the account system again, now
	DecideResend   Decision = "resend"   // a credit-only account system has not posted the credit: send it once more
)

// OperatorMessage is the content of MessageOperatorDecision.
type OperatorMessage struct {
	Operator OperatorDecision `json:"operator"`
}

// OperatorDecision says what was decided, by whom and why.
type OperatorDecision struct {
	Decision  Decision `json:"decision"`
	Reference string   `json:"reference,omitempty"` // what the operator saw in the ledger
	Reason    string   `json:"reason"`
	By        string   `json:"by"`
}
