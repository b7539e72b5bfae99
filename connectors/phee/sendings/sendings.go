// Package sendings records how often a payment was sent to a provider. The built-in mobile money flows share it.
package sendings

import "github.com/payhub/payhub/internal/mobile/sendings"

// Engine keeps which instance a key leads to; *sdk.Client is one.
type Engine = sendings.Engine

// Log is the requests that were sent for one payment.
type Log = sendings.Log

// The reasons why nothing may be sent.
var (
	ErrOpen   = sendings.ErrOpen
	ErrClosed = sendings.ErrClosed
)
