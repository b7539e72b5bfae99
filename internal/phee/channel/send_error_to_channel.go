package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendError serves send-error-to-channel: the flow gives the payment up.
func SendError() sdk.Handler { return tell("send-error-to-channel", slog.LevelWarn, closing) }
