package flows

import "embed"

// RequestToPay is the process id of the flow by which a payee asks a payer at another tenant of the hub for money.
const RequestToPay = "request-to-pay"

// Refund is the process id of the flow by which an institution gives a payment back.
const Refund = "refund"

//go:embed request/*.bpmn
var requestFiles embed.FS

// requestFlows are those by which one party asks another for money.
func requestFlows() []Flow {
	return []Flow{
		{ProcessID: RequestToPay, File: "request/request-to-pay.bpmn", files: &requestFiles, Summary: "request to pay: lookup, the payer's consent, then a separate payment"},
		{ProcessID: Refund, File: "request/refund.bpmn", files: &requestFiles, Summary: "refunds a payment: validates the original, then starts a separate payment"},
	}
}
