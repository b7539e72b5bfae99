package recovery

import (
	"context"

	"github.com/payhub/payhub/hub/internal/clients/webhook"
)

func (r *run) recoverWebhooks(ctx context.Context) error {
	return webhook.Recover(ctx, r.engine, r.old)
}
