package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendConfirmation serves sendConfirmationChannel: send-success-to-channel of the GSMA flows.
func SendConfirmation() sdk.Handler {
	return tell("sendConfirmationChannel", slog.LevelInfo, settling)
}
