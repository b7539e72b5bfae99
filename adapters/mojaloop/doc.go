// Package mojaloop makes a tenant a DFSP of a Mojaloop scheme. A [Participant] is the tenant's part in it: it sends requests and
// answers to the scheme's hub (the job handlers, one file per job type) and takes what the hub sends (its HTTP handler, one file per
// resource). Its [Rail] sends and receives the payments. It passes any other transfer on to a [Fallback].
//
// Nothing about a payment lives here. A request of the scheme starts an instance once, with the scheme's id as its key, before it is
// answered 202; a callback is in the inbox before it is answered 200; what was answered before is read from the instance and said
// again. Formats, ILP and signatures are in the packages below this one.
//
// # Outgoing payments
//
// The first transfer has the payment's id. An expired quote is renewed, and must transfer the same amount and give the payee no less. The
// error 3106 is ignored, and a quote or an error for an aborted payment is dropped. A quote's note is cut to 128 characters. ISO 20022
// has no member for a commission, so a transfer amount that is lower by at most maxFeePercent counts as one. With a currency exchange,
// only a quote for exactly the amount is accepted.
//
// # Incoming payments
//
// The payment has the transfer's id. payhub responds RESERVED, or COMMITTED in version 1.0 and with reserve: false. A different body
// under the same id gets 3106.
//
// payhub runs the payee's hooks for the quote, and responds 5103 if one rejects it. A screening hook that is a process runs only for the
// transfer, because it may open a review. payeeFspFee is the hook's fee plus the account system's, and payhub pays no commission.
// The transfer's amount depends on the request:
//
//   - SEND: the amount, less the fees that the payer's DFSP has disclosed
//   - RECEIVE: the amount plus the fee, or only the amount after a request to pay
//
// These rules apply to the transfer:
//
//   - The hooks run again for the transfer, and may reject it. The fee stays the quoted one.
//   - A quote is fulfilled once. A further transfer gets 3100 unless the earlier ones were aborted, and one without a quote gets 3205.
//   - A transfer gets 5105 if fees and splits would leave less than the quote's payeeReceiveAmount.
//   - A quote cannot foresee the fee, split and exchange tasks of your own flow, so charge a payee with a hook. Quotes omit
//     payeeReceiveAmount if a deployed flow may have such a task, except for RECEIVE.
//
// Each part of an incoming bulk is a separate payment, and is credited only after GET /bulkTransfers confirms the commit. A reused part
// id gets 3106, transfers without bulk quotes get 3209, and parts that are open 5 s before the expiry get 2004.
//
// A transfer that names the request gets 3100 if its amount, currency or payee differs, or if an earlier transfer is not ABORTED. If only
// the response of the payer's DFSP names the transfer, the request is IN_DOUBT when that transfer differs or belongs to another request.
//
// # Refunds
//
// A REFUND that payhub receives is an incoming payment. Once that is COMMITTED, the payout that it names lists it as a return, and
// nothing more moves. A refund that does not fit stays credited, and is listed under Needs attention. That happens if it has another
// payee, sender or currency than the payout, exceeds what is left, or follows an operator's return. Take one of the item's offers. Then
// book the return if the money stays with the payer, and dismiss the item if it does not.
//
// # Currency conversion
//
// The first provider that has both currencies is used. If none matches, payhub queries the switch.
//
//   - The rate expires while the payment waits: payhub gets a new one. If its cost differs, the payment is aborted with TIMEOUT.
//   - The provider rejects the conversion, or does not reserve it within mojaloop.expiry: The payment is aborted, and no transfer is
//     sent.
//   - Your net debit cap is reached: The payment waits, like any payout.
//   - The provider's net debit cap is reached: The payment is aborted.
//   - A route matches: It must list mojaloop and have no decision. Its other rails are not tried.
//   - A hook charges the payee, or your own flow adds a fee, a split or an exchange: The payment is aborted before the hold. Charge the
//     payer with a hook.
//   - A statement has the transfer: The row may have either amount. Your position is in the payer's currency.
//
// # Callback authorization
//
// Every participant can sign, so payhub also checks the sender. The switch (mojaloop.hubIds) may send any callback. Other senders get
// 3100, with these exceptions:
//
//   - /quotes, /transfers of an outgoing payment: the payee's DFSP
//   - /fxQuotes, /fxTransfers: the FX provider
//   - /transactionRequests, /transactions: the payer's DFSP
//   - /authorizations: the DFSP that requested the payment
//   - /parties: any DFSP, for its own customers
//
// # Unmatched lookups
//
// An unmatched PUT /parties does not name its request, so it is buffered for only 3 s, during which a new lookup of that party waits.
// payhub cannot detect an old response that arrives during a new lookup.
//
// # Keys from a Connection Manager
//
//   - If a signature does not verify, payhub reads the list again before it responds, at most once a second.
//   - A replaced key stays valid for ten minutes, for queued messages.
//   - While the Connection Manager is unreachable, known keys stay valid, and other signatures get HTTP 503.
//
// A node with an empty data folder sends nothing signed until it has read its entry. While a tenant rotates its key, its requests and
// responses are handled as follows:
//
//   - From 30 s before, new quotes wait, and transfers that have a quote are sent. Responses are signed with the old key.
//   - From 15 s before until propagation after the upload, requests wait. Responses are sent twice, once with each key.
//   - For five more minutes, a request that is rejected for its signature is sent again. Responses are signed with the new key.
//
// An incoming payment can fail during a rotation if its payer is slower than propagation. No money moves then.
//
// # ISO 20022
//
// In a scheme that uses ISO 20022, requests to pay, authorizations, bulks and participants keep their FSPIOP bodies. The other messages
// accept only ULIDs, so the scheme's operator sees each payment's UUID as a ULID that starts with 7. A resend has the same bytes on every
// node, and inbound duplicates are compared without MsgId and CreDtTm.
//
// A custom flow must keep the variable iso20022, from which the transfer repeats the quote's parties and ChrgBr. Other members of an
// inbound message, such as RgltryRptg, do not reach flows. These FSPIOP fields differ in ISO 20022:
//
//   - note, refundReason: InstrForCdtrAgt.InstrInf; a refund has no note
//   - initiator, initiatorType: derived by the receiver
//   - geoCode, extensionList, subScenario, balanceOfPayments, further supportedCurrencies: omitted, with one warning per field in the log
//   - the payer's fees, payeeFspCommission, a conversion's charges: the message is not sent, because it would state other amounts
//
// This package is not part of the supported API, and may change in any release.
package mojaloop
