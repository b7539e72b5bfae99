package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// NotifyOperator serves notify-operator: the flow waits for operator-manual-recovery from here on. Operators see the payment by
// its state IN_DOUBT.
func NotifyOperator() sdk.Handler { return tell("notify-operator", slog.LevelError, closing) }
