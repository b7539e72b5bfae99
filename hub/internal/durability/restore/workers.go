package restore

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
)

// KeptFiles are the patterns of the files in engine.data that a backup lacks and a restored node needs: keys, secrets and ledgers.
var KeptFiles = []string{"audit.key", "audit-keys.json", "hub.key", "mojaloop-*.secret", "ledger-*.db", "ledger-*.db-wal"}

// WorkerBarrier withholds the jobs of users' workers until the recovery, because their payment may have been cancelled. The hub's
// own jobs go on, unless they ask a caller: their workers wait by themselves, and the recovery is one of them.
type WorkerBarrier struct {
	settings *config.Loaded
	client   *sdk.Client
	barrier  *restored.Barrier
	// isOpen is true once the restored cluster is known to be a plain engine.
	isOpen atomic.Bool
}

// Connect must precede the first Check.
func (w *WorkerBarrier) Connect(c *config.Loaded, client *sdk.Client) {
	w.settings, w.client, w.barrier = c, client, restored.NewBarrier(client)
}

// asksCaller reports whether a job can change a payment's next action before its audit. If a restore has lost the payment's outcome,
// receivers would keep that event, because they drop the repeated outcome as a duplicate. The worker cannot wait instead: the delivery
// of a start has asked already.
func asksCaller(jobType string) bool {
	return jobType == contract.JobPaymentStart || jobType == contract.JobPaymentAsk
}

// Check returns an error while the jobs of a type must wait.
func (w *WorkerBarrier) Check(ctx context.Context, jobType string) error {
	if auth.IsHubJob(jobType) && !asksCaller(jobType) || w.isOpen.Load() {
		return nil
	}
	err := w.barrier.Check(ctx, time.Time{})
	if errors.Is(err, restored.ErrAwaitsRecovery) && IsPlainEngine(ctx, w.settings, w.client) {
		w.isOpen.Store(true)
		return nil
	}
	return err
}

// IsPlainEngine reports whether the cluster is known to have never had a tenant. It then has no payments to recover, and lacks the flow
// that records a recovery. The node's settings do not prove that, because the hub may be another process.
func IsPlainEngine(ctx context.Context, c *config.Loaded, client *sdk.Client) bool {
	if len(c.Hub.Tenants) > 0 {
		return false
	}
	deployed, err := sdk.LatestProcesses(ctx, client, flows.PaymentRecord)
	return err == nil && len(deployed) == 0
}
