package recovery

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/ops"
)

// recoverKeys repeats the issues, rotations and revocations of API keys from after the backup.
func (r *run) recoverKeys(ctx context.Context) error {
	store := apikeys.NewStore(r.engine, time.Now)
	for _, kind := range []contract.ActionKind{contract.ActionIssueKey, contract.ActionRotateKey, contract.ActionRevokeKey} {
		err := eachItem(ctx, r.old.Actions, ops.ActionFilter{Kind: string(kind)}, func(a ops.Action) error {
			// A revocation may have taken effect although the store lacks its result.
			mayHaveRevoked := kind == contract.ActionRevokeKey && a.State == contract.ActionStateRunning
			if a.ChangedAt < r.period().From || a.State != contract.ActionStateDone && !mayHaveRevoked {
				return nil
			}
			return store.Apply(ctx, a.Action, time.UnixMilli(a.ChangedAt))
		})
		if err != nil {
			return err
		}
	}
	return nil
}
