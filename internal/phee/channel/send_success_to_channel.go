package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendSuccess serves send-success-to-channel: the flow is through. The caller is called back by the hub.
func SendSuccess() sdk.Handler { return tell("send-success-to-channel", slog.LevelInfo, settling) }
