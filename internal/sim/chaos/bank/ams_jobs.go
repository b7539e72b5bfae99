package bank

import (
	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// amsHandlers serves the ams.* jobs at the bank's ledgers.
func (b *Bank) amsHandlers() []sdk.Handler {
	return jobs.Handlers(func(tenant string) (ams.System, bool) {
		l, ok := b.ledgers[tenant]
		return l, ok
	})
}
