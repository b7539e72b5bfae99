// Package gsma is a client of the GSMA Mobile Money API 1.2: accounts, transactions, what became of a request, and the callbacks
// that a provider sends when a request is over.
//
// The rules for money: the client's correlation id derives from the payment, so a repeat is known as one (duplicateRequest) and
// its result is fetched in place of it; an answer that got lost is asked for before anything is sent again; an accepted
// request is pending until the provider says completed or failed; a callback is only a hint to ask, because it is not signed.
//
// This package is not part of the supported API, and may change in any release.
package gsma
