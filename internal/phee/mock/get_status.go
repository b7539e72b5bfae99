package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// GetStatus serves getMockStatus: the answer to the transfer is said again.
func GetStatus(inbox shape.Inbox, fails Fails) sdk.Handler {
	return sending("getMockStatus", inbox, fails)
}
