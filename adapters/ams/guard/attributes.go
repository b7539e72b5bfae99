package guard

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
)

// AccountAttributes implements ams.AttributeReader.
func (g *Guard) AccountAttributes(ctx context.Context, account ams.Account) ams.Outcome[map[string]string] {
	return ams.AttributesOf(ctx, g.core, account)
}
