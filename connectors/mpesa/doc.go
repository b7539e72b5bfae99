// Package mpesa is a client of M-PESA's Daraja API: it asks a customer's phone to pay (STK push), asks what became of that (STK
// query), and takes the callbacks that M-PESA sends when the customer has answered.
//
// The rules for money: Daraja has no client's key, so a push whose answer got lost can be neither asked for nor repeated; its
// caller waits for the callback, whose URL names the payment. That URL ends with a code that only M-PESA was told, because
// callbacks are not signed; what a callback claims is confirmed by a query before it is believed. Result codes that nobody has
// documented as a refusal are none.
//
// This package is not part of the supported API, and may change in any release.
package mpesa
