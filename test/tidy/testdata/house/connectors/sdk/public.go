package sdk

import "github.com/payhub/payhub/connectors/sdk/internal/wire"

// Sender has one field that an outsider sees.
type Sender struct {
	Last wire.Frame // offends: public-types
	next wire.Frame
}

// Send cannot be called by an outsider.
func Send(f wire.Frame) {} // offends: public-types
