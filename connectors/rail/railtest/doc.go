// Package railtest is the conformance kit for rails. It sends real operations, so run it against a fake provider or a sandbox:
//
//	for _, check := range railtest.Checks() {
//		if r := check.Run(t.Context(), subject); r.State == railtest.Failed {
//			t.Errorf("%s: %s (%s)", r.Check, r.Found, r.Hint)
//		}
//	}
//
// payhub rail test runs the same checks against an HTTP adapter. With [Check.RunThrough], the kit also sees what the provider
// receives. Each check then ends with an audit, which compares that with each operation and with what the rail has reported.
//
// # What the kit finds
//
// Each item has what the kit does, and then the behaviour with which an adapter fails.
//
//   - reads each order: sends another amount, unit or party, or a collection as a payout; pays in a query or after the deadline; reports
//     done without an order
//   - lets a request through, and then returns a 5xx, a 408, a 429, an HTML page or an unlisted status, or closes the connection: reports
//     rejected or notSent for what was executed, or done for what was not
//   - does the same to queries and lookups, and adds 403 and 404 pages: reports none or rejected
//   - withholds a response until the adapter gives up, for at most 27 seconds: reports rejected, notSent or none
//   - repeats an operation if the rail is idempotent, also after a fault: makes the provider pay twice, as with a new id. A rail that is
//     not idempotent may repeat no order
//   - changes the amount or the currency in a response: still reports done
//   - sends minor units such as 1.05, 1.13 and 1.50, and each currency of rules, or else three with 0, 2 and 3 decimal places: neither
//     passes them on exactly, nor rejects them
//   - queries a reference that it never sent, and ones that differ in one character: finds another payment, or reports none without a
//     request to the provider
//   - follows a pending operation, and compares pushes with queries: reports an outcome before the provider has one, or pushes another
//   - pays 101 times, and fails each page of the statement once: returns a statement that lacks a payment
//   - sends a copy of a webhook with another reference, with and without its headers: passes its result or its money on to the hub
//
// The kit recognizes an order by its amount, so it cannot read an encrypted one. It shows no header and no value that it has not chosen.
// The proxy speaks plain HTTP to the adapter. It keeps the Host header only for a provider on loopback, so a request to a remote sandbox
// must be signed for the sandbox's host. On a bulk rail, each check of a payout sends a submission, and one check sends 101 members. A
// few payments are up to 78 units more than the given amount.
package railtest
