package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendFineractFailure serves sendFineractFailure, which seven of the published flows name and nobody ever served: a booking or
// release did not succeed, and the flow ends with it. The payment stays in doubt, with its hold, for an operator.
func SendFineractFailure() sdk.Handler {
	return tell("sendFineractFailure", slog.LevelError, nothing)
}
