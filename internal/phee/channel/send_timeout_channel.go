package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendTimeout serves sendTimeoutChannel: the GSMA flows end here without an answer of the provider. When the transfer was sent,
// the hold stays and the payment is in doubt: the money may have arrived.
func SendTimeout() sdk.Handler { return tell("sendTimeoutChannel", slog.LevelError, closing) }
