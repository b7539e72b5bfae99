package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

// The process ids of the flows over a Mojaloop scheme.
const (
	MojaloopPartyLookup      = "mojaloop-party-lookup"         // payer: ask the scheme for a party
	MojaloopTransfer         = "mojaloop-transfer"             // payer: pay
	MojaloopParty            = "mojaloop-party"                // payee: the scheme asks for a party
	MojaloopQuote            = "mojaloop-quote"                // payee: the scheme asks for a quote
	MojaloopIncomingTransfer = "mojaloop-incoming-transfer"    // payee: a transfer arrives
	MojaloopExchangeRate     = "mojaloop-exchange-rate"        // payer: ask for a rate of exchange
	MojaloopExchangeReserve  = "mojaloop-exchange-reserve"     // payer: have an exchange of currencies reserved
	MojaloopBulk             = "mojaloop-bulk"                 // payee: many quotes or transfers arrive as one
	MojaloopLateCredit       = contract.LateCredit             // payee: a credit that came when the transfer had expired
	MojaloopRequest          = "mojaloop-transaction-request"  // payer: a payee asks for money
	MojaloopRequestToPay     = "mojaloop-request-to-pay"       // payee: ask a payer for money
	MojaloopFollowed         = "mojaloop-payment-followed"     // payee: what became of a payment that the payer agreed to
	MojaloopAuthorization    = "mojaloop-authorization"        // payer: agree to a request by a one-time password
	MojaloopPasswordEntry    = "mojaloop-password-entry"       // payee: have the payer enter one
	MojaloopRegistration     = "mojaloop-party-registration"   // tell the scheme that a party is our customer
	MojaloopRegistrations    = "mojaloop-parties-registration" // the same of many at once
	MojaloopRemoval          = "mojaloop-party-removal"        // tell the scheme that a party is no longer our customer
	MojaloopHolder           = "mojaloop-party-holder"         // ask the scheme whose customer a party is
)

//go:embed mojaloop/*.bpmn
var mojaloopFiles embed.FS

// mojaloopFlows are those over a Mojaloop scheme.
func mojaloopFlows() []Flow {
	return []Flow{
		{ProcessID: MojaloopPartyLookup, File: "mojaloop/party-lookup.bpmn", files: &mojaloopFiles, Summary: "payer: asks a Mojaloop scheme whose customer a party is"},
		{ProcessID: MojaloopExchangeRate, File: "mojaloop/exchange-rate.bpmn", files: &mojaloopFiles, Summary: "payer: asks a Mojaloop scheme for a rate of exchange"},
		{ProcessID: MojaloopExchangeReserve, File: "mojaloop/exchange-reserve.bpmn", files: &mojaloopFiles, Summary: "payer: has an exchange of currencies reserved over a Mojaloop scheme"},
		{ProcessID: MojaloopTransfer, File: "mojaloop/transfer.bpmn", files: &mojaloopFiles, Payment: true, Summary: "payer: transfer over a Mojaloop scheme: look-up, quote, hold, transfer, book"},
		{ProcessID: MojaloopParty, File: "mojaloop/party.bpmn", files: &mojaloopFiles, Summary: "payee: answers a Mojaloop scheme who a party is"},
		{ProcessID: MojaloopQuote, File: "mojaloop/quote.bpmn", files: &mojaloopFiles, Summary: "payee: answers a quote of a Mojaloop scheme"},
		{ProcessID: MojaloopLateCredit, File: "mojaloop/late-credit.bpmn", files: &mojaloopFiles, Summary: "payee: finds out whether a credit counts that came when the transfer had expired, and reverses it if not"},
		{ProcessID: MojaloopIncomingTransfer, File: "mojaloop/incoming-transfer.bpmn", files: &mojaloopFiles, Summary: "payee: receives a transfer of a Mojaloop scheme"},
		{ProcessID: MojaloopBulk, File: "mojaloop/bulk.bpmn", files: &mojaloopFiles, Summary: "payee: answers a bulk of quotes or transfers of a Mojaloop scheme"},
		{ProcessID: MojaloopFollowed, File: "mojaloop/payment-followed.bpmn", files: &mojaloopFiles, Summary: "payee: finds out what became of a payment that a payer of a Mojaloop scheme has agreed to"},
		{ProcessID: MojaloopRequestToPay, File: "mojaloop/request-to-pay.bpmn", files: &mojaloopFiles, Summary: "payee: asks a payer of a Mojaloop scheme for money"},
		{ProcessID: MojaloopAuthorization, File: "mojaloop/authorization.bpmn", files: &mojaloopFiles, Summary: "payer: has a customer agree to a request to pay by a one-time password"},
		{ProcessID: MojaloopPasswordEntry, File: "mojaloop/password-entry.bpmn", files: &mojaloopFiles, Summary: "payee: has a payer's one-time password entered at a customer's device"},
		{ProcessID: MojaloopRegistration, File: "mojaloop/party-registration.bpmn", files: &mojaloopFiles, Summary: "tells a Mojaloop scheme that a party is our customer"},
		{ProcessID: MojaloopRegistrations, File: "mojaloop/parties-registration.bpmn", files: &mojaloopFiles, Summary: "tells a Mojaloop scheme that many parties are our customers"},
		{ProcessID: MojaloopHolder, File: "mojaloop/party-holder.bpmn", files: &mojaloopFiles, Summary: "asks a Mojaloop scheme which institution holds a party"},
		{ProcessID: MojaloopRemoval, File: "mojaloop/party-removal.bpmn", files: &mojaloopFiles, Summary: "tells a Mojaloop scheme that a party is no longer our customer"},
	}
}

// mojaloopRequestFlows are those that call the flows of requests to pay.
func mojaloopRequestFlows() []Flow {
	return []Flow{
		{ProcessID: MojaloopRequest, File: "mojaloop/transaction-request.bpmn", files: &mojaloopFiles, Summary: "payer: answers a request to pay of a Mojaloop scheme"},
	}
}
