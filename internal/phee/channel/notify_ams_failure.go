package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// NotifyAMSFailure serves notify-ams-failure: a booking or release did not succeed, and the flow waits for
// operator-manual-recovery.
func NotifyAMSFailure() sdk.Handler { return tell("notify-ams-failure", slog.LevelError, nothing) }
