package contract

import (
	"encoding/json"
	"time"
)

// Inbound is a message from outside that an instance may be waiting for: a scheme's callback, a provider's notification, an
// operator's response. Its receiver responds to the sender with success only after the inbox has it (see package
// hub/internal/orders/inbox).
type Inbound struct {
	Tenant  string `json:"tenant"`  // whose it is
	Channel string `json:"channel"` // how it came: one of the Channel constants
	Source  string `json:"source"`  // who sent it, as the channel names senders, e.g. the fspId of FSPIOP-Source

	Name string `json:"name"` // the message name that flows wait for
	Key  string `json:"key"`  // the correlation key that flows wait with

	// ID tells this message from every other, made of the scheme's facts (method, resource, id, state, source, hash of the body), so
	// that the same message received again is known as a duplicate. Empty: each one counts, as for answers to reads.
	ID string `json:"id,omitempty"`

	Variables json.RawMessage `json:"variables"` // a JSON object: the message's variables
	Raw       RawMessage      `json:"raw"`       // as it was received
	Facts     Facts           `json:"facts"`     // what people and suggestions need

	// Aliases name the instances whose business this may be, most likely one first, also when they wait for it no more.
	Aliases []Alias `json:"aliases,omitempty"`

	// PatienceSeconds is how long the message is kept for somebody to wait for it. After that it is late (an instance is known) or an
	// orphan (none is), and a policy or a person decides.
	PatienceSeconds int `json:"patienceSeconds"`
}

// The channels that messages come in by.
const (
	ChannelMojaloop = "mojaloop"
	ChannelGSMA     = "gsma"
	ChannelMPESA    = "mpesa"
	ChannelAMS      = "ams"
	ChannelOperator = "operator"
	ChannelPeer     = "peer" // another hub handed it over
)

// RawMessage is a message as it was received. Credentials and signatures' keys are no part of it.
type RawMessage struct {
	Method     string            `json:"method"`
	Path       string            `json:"path"`
	Headers    map[string]string `json:"headers,omitempty"`
	Body       string            `json:"body"`
	ReceivedAt time.Time         `json:"receivedAt"`
}

// Facts are what a message says about money, as far as it does.
type Facts struct {
	Amount Amount `json:"amount,omitzero"`
	Payer  string `json:"payer,omitempty"` // an identifier: personal data
	Payee  string `json:"payee,omitempty"` // an identifier: personal data
	State  string `json:"state,omitempty"` // what it says about the payment, in the channel's words
	// Collected says that the channel takes the payer's money, as M-PESA does: after a success it is the payee's credit that is missing here.
	Collected bool `json:"collected,omitempty"`
}

// Alias is a business key that an instance is known by: it was created once with it, or bound to it later.
type Alias struct {
	API string `json:"api"` // the namespace of the key, as in idempotency keys, e.g. transfer
	Key string `json:"key"`
}

// Receipt says that a message is in the log.
type Receipt struct {
	InstanceKey int64 // of the instance that deals with it, or of the engine's receipt, which is looked up like one
	Duplicate   bool  // the same message was received before; nothing is done again
}
