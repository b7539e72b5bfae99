package contract

import "time"

// InboundMessage is the process id of the flow that deals with one [Inbound].
const InboundMessage = "inbound-message"

// The job types of InboundMessage. Each says in [InboundStatus.Next] where the flow goes on.
const (
	JobInboxDeliver  = "inbox.deliver"  // hand the message to whoever waits for it, and find out whose it is
	JobInboxHandover = "inbox.handover" // offer it to other hubs
	JobInboxCheck    = "inbox.check"    // its time is over: who got it in the meantime?
	JobInboxDecide   = "inbox.decide"   // carry out what a person or a policy decided
)

// MessageInboxDecision is the message by which a person decides about an inbound message. Its correlation key is
// [InboundStatus.Key]; its variables are an [InboxMessage].
const MessageInboxDecision = "inbox-decision"

// The variables of InboundMessage.
const (
	VarMessage  = "message"  // Inbound
	VarInbound  = "inbound"  // InboundStatus
	VarDecision = "decision" // InboxDecision, from MessageInboxDecision or a policy

	VarLate     = "late"     // LatePayment
	VarReversal = "reversal" // Result: of giving a late credit back
	// VarRepeatTime is a variable of payments, read from VarLate: the pause between those tries, an ISO 8601 duration; an hour without it.
	VarRepeatTime = "repeatTime"
	VarTries      = "tries" // how often what was refused was tried again

	VarInstance = "processInstanceKey" // in VarLate: the payment's instance
)

// InboxOutcome is what became of an inbound message.
type InboxOutcome string

// The outcomes. Correlated, Started, Forwarded and InboxDuplicate are final; a message that is buffered becomes one of the
// others; one that is late or orphaned waits for a decision.
const (
	InboxCorrelated InboxOutcome = "correlated" // a waiting instance got it
	InboxStarted    InboxOutcome = "started"    // it started an instance
	InboxBuffered   InboxOutcome = "buffered"   // nobody waits yet
	InboxForwarded  InboxOutcome = "forwarded"  // another hub has it
	InboxDuplicate  InboxOutcome = "duplicate"  // its content was received before
	InboxLate       InboxOutcome = "late"       // it belongs to an instance that does not want it any more
	InboxOrphaned   InboxOutcome = "orphaned"   // nobody knows whose it is
)

// InboxOutcomes lists every outcome.
func InboxOutcomes() []InboxOutcome {
	return []InboxOutcome{InboxCorrelated, InboxStarted, InboxBuffered, InboxForwarded, InboxDuplicate, InboxLate, InboxOrphaned}
}

// InboxStep is where the flow of an inbound message goes on.
type InboxStep string

// The steps.
const (
	InboxEnd      InboxStep = "end"      // the outcome is final
	InboxWait     InboxStep = "wait"     // for InboundStatus.Pause, or a decision
	InboxHandOver InboxStep = "handover" // JobInboxHandover
	InboxToCheck  InboxStep = "check"    // JobInboxCheck
	InboxDecide   InboxStep = "decide"   // JobInboxDecide
	InboxDesk     InboxStep = "desk"     // a person must decide
)

// InboundStatus is what is known of an inbound message.
type InboundStatus struct {
	Key      string       `json:"key"`  // its public id: what decisions and the desk name it by
	Hash     string       `json:"hash"` // of its content, to tell a repeat from a contradiction
	Outcome  InboxOutcome `json:"outcome"`
	Next     InboxStep    `json:"next"`
	Pause    string       `json:"pause"`              // ISO 8601 duration until the next look
	Found    string       `json:"found,omitempty"`    // the correlation key, where the message has none: that of its instance's payment
	Instance int64        `json:"instance,omitempty"` // whose business it is: who got it, or should have
	Of       int64        `json:"of,omitempty"`       // of a duplicate: the inbound-message instance of the first one
	From     string       `json:"from,omitempty"`     // the peer that handed it over to this hub
	Peer     string       `json:"peer,omitempty"`     // the peer that it was handed over to
	Reason   string       `json:"reason,omitempty"`   // why it stands where it stands, for a person

	// After is the instance of a payment that did not take this message, which says that it succeeded: once it has ended, the payment is what
	// AfterLate says. Of several such messages the first has it.
	After int64 `json:"after,omitempty"`

	// Contradicts is the inbound-message instance that brought another answer to the same question before.
	Contradicts int64 `json:"contradicts,omitempty"`

	Since    time.Time    `json:"since"`         // when it was received
	Until    time.Time    `json:"until"`         // how long it waits for somebody; after that it is late or orphaned
	Desk     time.Time    `json:"desk,omitzero"` // since when a person must decide
	Resolved time.Time    `json:"resolved,omitzero"`
	Steps    []InboxEvent `json:"steps"` // what was tried, oldest first

	InboxSearch
}

// InboxSearch is how far the search for somebody who wants a message has come.
type InboxSearch struct {
	Unpublished bool     `json:"unpublished,omitempty"` // the engine does not have it: its correlation key is not known yet
	Attempt     int      `json:"attempt"`               // how often it was published
	Asks        int      `json:"asks"`                  // how often peers were asked in vain
	Silent      []string `json:"silent"`                // peers that have not answered yet
}

// InboxEvent is one thing that was tried or done with an inbound message.
type InboxEvent struct {
	At   time.Time `json:"at"`
	What string    `json:"what"` // e.g. published, offered to green, attached
	Got  string    `json:"got"`  // what came of it
	By   string    `json:"by,omitempty"`
	Note string    `json:"note,omitempty"`

	ActionID string `json:"actionId,omitempty"` // of the [OperatorAction] by which a person decided
}

// InboxAction is what may be done about a message that is late or orphaned.
type InboxAction string

// The actions.
const (
	InboxAttach     InboxAction = "attach"     // give it to somebody who waits, under another name or key
	InboxCompensate InboxAction = "compensate" // make the books say what the message says: the payer is debited after all
	InboxRefund     InboxAction = "refund"     // give the money back to who sent it
	InboxDismiss    InboxAction = "dismiss"    // nothing is to be done
)

// InboxActions lists every action.
func InboxActions() []InboxAction {
	return []InboxAction{InboxAttach, InboxCompensate, InboxRefund, InboxDismiss}
}

// InboxDecision is what was decided about an inbound message.
type InboxDecision struct {
	Action InboxAction `json:"action"`
	By     string      `json:"by"`   // who decided; a policy is policy:NAME
	Note   string      `json:"note"` // why

	ActionID string `json:"actionId,omitempty"` // of the [OperatorAction] by which a person decided
	Attachment
}

// Attachment says who gets a message that is attached.
type Attachment struct {
	Target string `json:"target"`         // the correlation key that somebody waits with, or an instance's key
	Name   string `json:"name,omitempty"` // the message name that is waited for, if it is not the message's own
}

// InboxMessage is the content of MessageInboxDecision.
type InboxMessage struct {
	Decision InboxDecision `json:"decision"`
}

// LatePolicy says what is to be done by itself about a success that comes too late. An instance's own is in its variable
// VarLatePolicy.
type LatePolicy string

// The policies.
const (
	LateBook     LatePolicy = "book"     // compensate: the payer's ledger follows what the scheme has done
	LateReverse  LatePolicy = "reverse"  // refund: the scheme's side is asked to give the money back
	LateOperator LatePolicy = "operator" // a person decides
)

// VarLatePolicy is the LatePolicy of a payment, set where it is started; LateOperator without.
const VarLatePolicy = "latePolicy"

// LatePayment is a payment of which the success came too late, as it ended: what the flows that settle it read of its variables.
type LatePayment struct {
	TransactionID string       `json:"transactionId"`
	Tenant        string       `json:"tenantId"`
	PayeeTenant   string       `json:"payeeTenantId"`
	Payee         Party        `json:"payee"`
	Amount        Amount       `json:"amount"`
	PayerLookup   LookupResult `json:"payerLookup"`
	Instance      int64        `json:"processInstanceKey"`
	RepeatTime    string       `json:"repeatTime"`
	HookFee       HookFee      `json:"hookFee,omitzero"`
}

func inboxJobTypes() []string {
	return []string{JobInboxDeliver, JobInboxHandover, JobInboxCheck, JobInboxDecide, JobReverse}
}

func inboxMessages() []string { return []string{MessageInboxDecision} }

// inboxVariables are those that models name; the others travel between jobs.
func inboxVariables() []string {
	return []string{VarInbound, VarLate, VarReversal, VarTries, VarRepeatTime}
}
