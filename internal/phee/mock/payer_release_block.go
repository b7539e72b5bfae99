package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// PayerReleaseBlock serves mockPayerReleaseBlock: as mockReleaseBlock, under the name that the flows have and nobody ever served.
func PayerReleaseBlock(fails Fails) sdk.Handler {
	return step("mockPayerReleaseBlock", "transferReleaseFailed", "release", fails)
}
