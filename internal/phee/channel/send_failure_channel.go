package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendFailure serves sendFailureChannel: send-error-to-channel of the GSMA flows.
func SendFailure() sdk.Handler { return tell("sendFailureChannel", slog.LevelWarn, closing) }
