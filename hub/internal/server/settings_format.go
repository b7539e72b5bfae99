package server

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// checkFormat rejects settings that a node of the last release could not read, while the cluster can still have such a node.
func (f *follower) checkFormat(ctx context.Context, next config.Document) error {
	keys := next.ProductKeys()
	if len(keys) == 0 {
		return nil
	}
	written, err := sdk.DataFormat(ctx, f.root.workers.client)
	if err != nil || written >= payment.CurrentFormat {
		return err
	}
	return f.reject(fmt.Errorf("%s: that needs data format %d, and %s", firstFew(keys), payment.CurrentFormat, hooks.RaiseFormat))
}
