package channel

import (
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
)

// SendCallback serves send-callback, the last step of a deposit. The original posts to the address in a variable, unsigned and once; here
// the hub calls back whoever gave an X-CallbackURL.
func SendCallback() sdk.Handler { return tell("send-callback", slog.LevelInfo, nothing) }
