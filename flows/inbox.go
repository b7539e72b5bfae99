package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

// LateBooking is the process id of the flow by which the payer's books follow a late success.
const LateBooking = contract.LateBooking

// LateCollection is the process id of the flow by which the payee's books follow a collection that succeeded late.
const LateCollection = contract.LateCollection

// LateReversal is the process id of the flow by which the payee's books follow a payment that was given up.
const LateReversal = contract.LateReversal

//go:embed inbox/*.bpmn
var inboxFiles embed.FS

// inboxFlows deal with messages from outside.
func inboxFlows() []Flow {
	return []Flow{
		{
			ProcessID: contract.InboundMessage, File: "inbox/inbound-message.bpmn", files: &inboxFiles,
			Summary: "handles one inbound message until it is correlated, starts a flow, is forwarded, or an operator decides",
		},
		{
			ProcessID: LateBooking, File: "inbox/late-booking.bpmn", files: &inboxFiles,
			Summary: "debits the payer for a success that arrived after the payment had ended",
		},
		{
			ProcessID: LateCollection, File: "inbox/late-collection.bpmn", files: &inboxFiles,
			Summary: "credits the payee with money that a provider collected after the payment had ended",
		},
		{
			ProcessID: LateReversal, File: "inbox/late-reversal.bpmn", files: &inboxFiles,
			Summary: "reverses the payee's credit for a success that arrived after the payer's hold was released",
		},
	}
}
