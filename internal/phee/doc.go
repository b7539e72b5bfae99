// Package phee serves the jobs of Payment Hub EE's workers under their own names, so that its published flows run unmodified
// (payhub deploy --dfsp NAME): account systems (package ams), the channel, Mojaloop, GSMA Mobile Money, M-PESA
// and mocks.
//
// What differs from the original is what it got wrong: keys derive from the payment and never from the attempt, an unknown outcome
// is asked for before anything is sent again, flags say what ledgers and schemes said, and every job writes the steps of
// package contract beside Payment Hub EE's own variables, so that the payment's state is true at every end of a flow.
//
// docs/compatibility/payment-hub-ee.md has what a site needs. The rest of this comment is for the author of a flow without legs. Package
// jobs serves its ams.* jobs, observer infers its status, and late adds what happened after its end.
//
// # Steps and amounts
//
// A task reports a step by an output mapping to hold, credit, book or release, such as {"outcome": "done"}. The outcome rejected in
// credit proves that the payee was not paid. A declared rejection counts once the flow has ended by itself. A payment keeps the
// declarations with which it began.
//
// A Mojaloop flow may set amount to the accepted quote of a conversion or a RECEIVE payment. quote.transferAmount is what the scheme
// transfers after a fee or commission. A refund gets the original's two accounts in refundAccounts, and ams.lookup returns them. At
// Fineract, result.charge of ams.book is the withdrawal charge.
//
// # Decisions after the end of a flow
//
// The hub uses an operator's decision only if its query gets no response, if an undeclared job may have paid the payee, or if a late
// success was dismissed as settled outside payhub. The hold check also waits for a decision if the flow has left a second hold, a further
// credit or booking, or a posting at the wrong tenant.
//
// A message is a late success if its facts.state is committed, completed, success, successful or done. Over Mojaloop it also needs a
// valid fulfilment. latePolicy applies neither while the payer's money is held, nor to the entry of a break.
//
// # Hooks
//
// payment.origin is null. The hub holds and books the amount plus the fee, and credits the fee to feeAccount under the key ID:fee:credit.
// A rejected credit of the fee is retried under a new key every repeatTime. A flow that is cancelled before that credit is IN_DOUBT: post
// the fee, and decide done.
//
// # Reconciliation
//
// A split credit is no break if its parts add up, and each reference begins with the payment's id and a colon. A posting is a fee if its
// reference has fee after the id, as in ID:fee-book. A payout by a task of the flow's own must be on the statement under the reference of
// its result. A payment has the rail mpesa if it has a receipt number, mojaloop at a Mojaloop tenant, and scheme elsewhere.
//
// # The journal
//
// It expires engine.idempotency.retention after the flow's end, but not while the payment is IN_DOUBT. A hub without an operations store
// keeps only the journals that the hold check visits. The status of a payment without a journal comes from its variables.
//
// # Copies of retired flows
//
//   - The id of a copy of mobile-gsma-transfer must start with that name, or the API expects another tenant as the payee's institution.
//   - If M-PESA or GSMA reports another amount, the exception mpesa.other-amount or gsma.other-amount opens, and no more money moves.
//   - Without an operator, mojaloop-transfer releases its hold only after ABORTED, a final error, or a 3208 that comes more than
//     graceSeconds after the expiry.
//   - mojaloop-incoming-transfer is RESERVED until the switch reports COMMITTED. Without reserve: true, the payee can spend the money
//     before that, and a reversal can then fail.
//   - local-transfer, mojaloop-transfer and mojaloop-incoming-transfer run the hooks without an entry in hooks.flows.
package phee
