package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

// The process ids of the flows over a Mojaloop scheme.
const (
	MojaloopPartyLookup   = "mojaloop-party-lookup"         // payer: ask the scheme for a party
	MojaloopParty         = "mojaloop-party"                // payee: the scheme asks for a party
	MojaloopQuote         = "mojaloop-quote"                // payee: the scheme asks for a quote
	MojaloopBulk          = "mojaloop-bulk"                 // payee: many quotes or transfers arrive as one
	MojaloopLateCredit    = contract.LateCredit             // payee: a credit that came when the transfer had expired
	MojaloopRequest       = "mojaloop-transaction-request"  // payer: a payee asks for money
	MojaloopRequestToPay  = "mojaloop-request-to-pay"       // payee: ask a payer for money
	MojaloopFollowed      = "mojaloop-payment-followed"     // payee: what became of a payment that the payer agreed to
	MojaloopAuthorization = "mojaloop-authorization"        // payer: agree to a request by a one-time password
	MojaloopPasswordEntry = "mojaloop-password-entry"       // payee: have the payer enter one
	MojaloopRegistration  = "mojaloop-party-registration"   // tell the scheme that a party is our customer
	MojaloopRegistrations = "mojaloop-parties-registration" // the same of many at once
	MojaloopRemoval       = "mojaloop-party-removal"        // tell the scheme that a party is no longer our customer
	MojaloopHolder        = "mojaloop-party-holder"         // ask the scheme whose customer a party is
)

//go:embed mojaloop/*.bpmn
var mojaloopFiles embed.FS

// mojaloopFlows are those over a Mojaloop scheme.
func mojaloopFlows() []Flow {
	return []Flow{
		{ProcessID: MojaloopPartyLookup, File: "mojaloop/party-lookup.bpmn", files: &mojaloopFiles, Summary: "payer: looks up a party over Mojaloop"},
		{ProcessID: MojaloopParty, File: "mojaloop/party.bpmn", files: &mojaloopFiles, Summary: "payee: responds to a Mojaloop party lookup"},
		{ProcessID: MojaloopQuote, File: "mojaloop/quote.bpmn", files: &mojaloopFiles, Summary: "payee: responds to a Mojaloop quote request"},
		{ProcessID: MojaloopLateCredit, File: "mojaloop/late-credit.bpmn", files: &mojaloopFiles, Summary: "payee: checks whether a credit made at the transfer's expiry stands, and reverses it if not"},
		{ProcessID: MojaloopBulk, File: "mojaloop/bulk.bpmn", files: &mojaloopFiles, Summary: "payee: responds to a Mojaloop bulk of quotes or transfers"},
		{ProcessID: MojaloopFollowed, File: "mojaloop/payment-followed.bpmn", files: &mojaloopFiles, Summary: "payee: tracks the payment of a Mojaloop request to pay that the payer accepted"},
		{ProcessID: MojaloopRequestToPay, File: "mojaloop/request-to-pay.bpmn", files: &mojaloopFiles, Summary: "payee: sends a request to pay over Mojaloop"},
		{ProcessID: MojaloopAuthorization, File: "mojaloop/authorization.bpmn", files: &mojaloopFiles, Summary: "payer: authorizes a request to pay by a one-time password"},
		{ProcessID: MojaloopPasswordEntry, File: "mojaloop/password-entry.bpmn", files: &mojaloopFiles, Summary: "payee: collects a payer's one-time password at a customer's device"},
		{ProcessID: MojaloopRegistration, File: "mojaloop/party-registration.bpmn", files: &mojaloopFiles, Summary: "registers a party with a Mojaloop scheme"},
		{ProcessID: MojaloopRegistrations, File: "mojaloop/parties-registration.bpmn", files: &mojaloopFiles, Summary: "registers many parties with a Mojaloop scheme"},
		{ProcessID: MojaloopHolder, File: "mojaloop/party-holder.bpmn", files: &mojaloopFiles, Summary: "queries a Mojaloop scheme for the DFSP of a party"},
		{ProcessID: MojaloopRemoval, File: "mojaloop/party-removal.bpmn", files: &mojaloopFiles, Summary: "deregisters a party from a Mojaloop scheme"},
	}
}

// mojaloopRequestFlows are those that call the flows of requests to pay.
func mojaloopRequestFlows() []Flow {
	return []Flow{
		{ProcessID: MojaloopRequest, File: "mojaloop/transaction-request.bpmn", files: &mojaloopFiles, Summary: "payer: responds to a Mojaloop request to pay"},
	}
}
