package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// ReleaseBlock serves mockReleaseBlock: the hold is released. It is the name of the original's worker; its flows name mockPayerReleaseBlock.
func ReleaseBlock(fails Fails) sdk.Handler {
	return step("mockReleaseBlock", "transferReleaseFailed", "release", fails)
}
