package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendUnknown serves send-unknown-to-channel: the scheme never said what became of the transfer. The payment is in doubt from
// here on, until an answer or an operator says more.
func SendUnknown() sdk.Handler { return tell("send-unknown-to-channel", slog.LevelWarn, closing) }
