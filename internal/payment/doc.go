// Package payment is the model of a payment: its terms, its legs, and the operations that execute them. It is pure: it has no
// clock, makes no calls and imports no store, server or flow.
//
// A [Payment] is the fold of its journal. The engine appends an entry for each delivery of a money task, and [Payment.Apply] admits
// operations at that entry, so every reader of the journal reaches the same verdict. A worker does this for each job:
//
//	p := payment.Fold(entries)   // the job carries them
//	plan := p.Plan(step)         // what the step needs: nothing, lookups, or operations
//	report := execute(plan)      // only the operations that this delivery has claimed
//	complete(job, report)        // the engine appends the report
//
// The invariants:
//
//  1. Balance. In each currency the debit legs equal the credit legs. Legs are fixed before the first operation.
//  2. Cover. The payee's leg is admitted only when every debit leg is held or collected. Bookings and all other credits follow the
//     payee's leg. A release is admitted only if no credit is open or done.
//  3. Proof. An operation is rejected on the word of its place, and void only if it provably was never sent. An operator can decide
//     only an operation whose outcome is unknown, and the place's word overrides that decision.
//  4. Ownership. An operation outlives the task that opened it. The settlement step resolves whatever a flow leaves.
//  5. One status. [Payment.Status] depends on the journal alone.
//  6. One record. Whatever changes a payment is an entry of its journal.
//  7. Once. Money that a rail delivers is credited only after its receipt is claimed; see [Claim].
//  8. Remainder. A payment on which a refund, a return or an assignment has drawn is never unwound; see [Remainder].
package payment
