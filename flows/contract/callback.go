package contract

import "encoding/json"

// The job types of callbacks to callers, served by internal/callback.
const (
	JobCallbackCheck   = "hub.callback.check"   // CallbackQuestion → CallbackNews: has anything happened that the caller should hear? A read.
	JobCallbackDeliver = "hub.callback.deliver" // CallbackDelivery → nothing: tell the caller, at least once.
)

// The variables of callback-delivery, beside VarTenant. None of them is the payment's transactionId: an instance that has it
// is a payment, and this one is not.
const (
	VarCallback = "callback" // CallbackOrder
	VarPause    = "pause"    // seconds until the payment is looked at again; doubles up to a minute
	VarTold     = "told"     // the id of the event that the caller was told last, empty before
	VarNews     = "news"     // CallbackNews
)

// FirstCallbackPause is what VarPause begins with, in seconds: a payment between two tenants of one hub is over soon.
const FirstCallbackPause = 0.2

// CallbackOrder is where, and about what, a caller wants to be called back. It is part of what the instance starts with.
type CallbackOrder struct {
	API           string `json:"api"` // namespace of the payment's idempotency key, e.g. transfer
	TransactionID string `json:"transactionId"`
	URL           string `json:"url"`
	CorrelationID string `json:"correlationId"` // the caller's own id of the request

	// Round is 0 for the instance that the payment was accepted with, and counts those that tell what has changed since it ended.
	Round int `json:"round,omitempty"`
}

// CallbackStart is what the hub sets when it starts callback-delivery.
type CallbackStart struct {
	Tenant   string        `json:"tenantId"`
	Callback CallbackOrder `json:"callback"`
	Pause    json.Number   `json:"pause"`
	Told     string        `json:"told"`
}

// CallbackQuestion asks what there is to tell about a payment.
type CallbackQuestion struct {
	Tenant string `json:"tenant"`
	API    string `json:"api"`
	Key    string `json:"key"`
	Told   string `json:"told"` // the event that was told last
}

// CallbackNews is the answer. An event is one state that the caller hears of; its id is the same in every delivery of it.
type CallbackNews struct {
	Tell    bool   `json:"tell"`             // there is an event that was not told
	Final   bool   `json:"final"`            // nothing will happen any more
	EventID string `json:"eventId"`          // of the event to tell; without one, of the last that was told
	Number  int    `json:"number,omitempty"` // which of the payment's events it is, from 1
	Body    string `json:"body"`             // what is sent: JSON text
}

// CallbackDelivery is one event to tell.
type CallbackDelivery struct {
	Tenant        string `json:"tenant"`
	URL           string `json:"url"`
	CorrelationID string `json:"correlationId"`
	EventID       string `json:"eventId"`
	Body          string `json:"body"`
}

// Change is why a payment that had ended may have another status: its caller is called back once for each. The numbers are in idempotency keys.
type Change int

// The changes.
const (
	ChangeLateSuccess Change = 1 // the scheme says that it succeeded after all
	ChangeSettlement  Change = 2 // another message than the one that said so led to what is done about it
	ChangeRelease     Change = 3 // the hold that it left was released
	ChangeDecision    Change = 4 // an operator decided about it
	ChangeAmount      Change = 5 // its provider reports another amount
)
