package places

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
)

// Rules implements rail.RuleDeclarer. A rail that declares none allows everything.
func (c *Configured) Rules(ctx context.Context) (rail.Rules, error) {
	if declarer, declares := c.Rail.(rail.RuleDeclarer); declares {
		return declarer.Rules(ctx)
	}
	return nil, nil
}
