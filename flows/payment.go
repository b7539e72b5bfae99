package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

//go:embed payment/*.bpmn
var paymentFiles embed.FS

// PaymentRecord is the flow under which the hub brings a payment back into the engine. It moves no money.
const PaymentRecord = "payment-record"

// Payments lists the flows whose money tasks the hub executes. They need payhub's own engine, and call flows of [Supporting].
func Payments() []Flow {
	flow := func(id string, payment bool, summary string) Flow {
		return Flow{ProcessID: id, File: "payment/" + id + ".bpmn", files: &paymentFiles, Payment: payment, Summary: summary}
	}
	return []Flow{
		flow(contract.PaymentChecks, false, "runs the screening and fee hooks of a payment"),
		flow(contract.PaymentSettlement, false, "completes or unwinds a payment whose flow has left something open"),
		flow(PaymentRecord, false, "holds the journal of a payment that has expired, or that a restore has lost"),
		flow(contract.PaymentBetweenAccounts, true, "payment between two accounts at tenants of this hub"),
		flow(contract.PaymentPayout, true, "payment from an account to a party on a rail"),
		flow(contract.PaymentCollection, true, "payment that a rail collects from its party for an account"),
		flow(contract.PaymentIncoming, true, "payment to an account whose money has already arrived on a rail"),
		flow(contract.PaymentRailReturn, false, "books what a rail has returned or reversed"),
	}
}
