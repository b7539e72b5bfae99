// Package fineract connects Apache Fineract 1.x as an account system.
//
// There are two routes. With Options.PaymentTypes, a payment with legs uses the savings API in batches, which can name a payment type
// and make all postings of a transfer at once (savings_api.go, batch.go). Everything else uses the interoperation API, as follows.
//
// An ams.Account is the external id of a savings account, or "savings-id:" and the id of one that has none. "gl:" and an id is an
// account of the general ledger. A hold is a PREPARE, a booking the CREATE of the same transfer code, a
// release its RELEASE; a credit is a CREATE in the role of the payee; a reversal is a transfer in the other direction, because
// Fineract's interoperation has none. The transfer code is the reference of the hold, so that it is the same in every attempt.
// Every command carries an Idempotency-Key that is made of the reference too.
//
// A product's charge on withdrawals is quoted before a hold and held with its amount, so that an account that cannot pay both is
// refused then. The booking's receipt has the charge that is in the books, and its reversal returns that too. On an account with such
// a charge, a credit is reversed by the savings API, because a withdrawal would be charged.
//
// Fineract accepts holds that it will not book, so the adapter rejects them first: on a fixed or recurring deposit, on an account that is
// blocked for debits or in its lock-in period, of an amount with more decimals than the product has, and on an overdraft while
// another hold is open.
//
// An ams.LoanAccount is the account number of a loan, and so is the party ACCOUNT_ID with the sub-id LOAN. A credit to it is a
// repayment by the loans API, with the transfer code as its external id, which Fineract takes once; a reversal adjusts it to nothing.
// With Options.Disburses, a hold on it is its disbursement (disbursement.go).
//
// What Fineract lacks is added by package guard, on notes that are kept outside of Fineract: a status by reference, fences, and
// that a released hold is never booked (Fineract itself books it). What cannot be promised: a hold does not survive that its
// account is blocked (the booking is refused until it is unblocked); part of a hold cannot be booked; Fineract
// takes the charge that is in force at the booking, whatever was held; and whoever uses the interoperation API beside payhub with
// payhub's transfer codes goes past the fence.
//
// # Withdrawal charges
//
// payhub leaves a charge out of the quote and the hold only if Fineract's API shows that it will not be taken, because the payment has
// another payment type or a free withdrawal is left. An open hold counts as a withdrawal. Concurrent payments can still be quoted the
// same free withdrawal, and the later ones are then charged.
//
// With paymentTypes, and on any account with a charge, a credit is reversed in place. Statements and reconciliation then show neither the
// credit nor its reversal. A refund is a payment of its own, and is charged.
//
// # Stale holds
//
// The search for stale holds reads only the accounts that have money on hold. With paymentTypes, a hold's reason is payhub and its
// reference. A hold of the interoperation API shows no reference, so it is matched by account, amount and day. A reconciliation warns of
// a hold that it cannot match.
//
// # Dates of repayments
//
// With backdateRepayments: true, a repayment from a rail gets the day on which the borrower paid, in timeZone. That is the provider's
// time, or else when payhub learned of the money. It gets the business date if Fineract rejects that day, as for a holiday, a closed
// period, or a later transaction on a loan that recalculates interest. So does money that an operator assigns or corrects. A repayment on
// a non-working day is posted within about two hours of the next working day's start, with that date.
//
// # Loans
//
// A repayment that awaits an approval is unknown until the loan shows it. After a reversal, the next credit gets the repayment's payment
// type, so that the clearing accounts stay right. A disbursement cannot be refunded. It is rejected if the loan is a top-up, has tranches
// or a net amount that was typed by hand, or if a savings account pays one of its charges.
//
// This package is not part of the supported API, and may change in any release.
package fineract
