// Package intake is the one entrance of payments. Every API, batch row, rail's report and operator's action gives a typed order to the
// [Service], which validates, routes, authorises and starts it, once for its key.
//
// The package knows no transport. An entrance maps the errors of errors.go to its own responses and field names.
//
// Ids, keys and the hashes of requests are stored in the engine. If one byte of their derivation changes, a repeated request is rejected
// or paid again.
package intake
