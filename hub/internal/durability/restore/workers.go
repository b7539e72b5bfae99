package restore

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
)

// KeptFiles are the patterns of the files in engine.data that a backup lacks and a restored node needs: keys, secrets and ledgers.
var KeptFiles = []string{"audit.key", "audit-keys.json", "hub.key", "mojaloop-*.secret", "ledger-*.db", "ledger-*.db-wal"}

// workerBarrier withholds the jobs of users' workers until the recovery, because their payment may have been cancelled. The hub's
// own jobs go on, unless they ask a caller: their workers wait by themselves, and the recovery is one of them.
type workerBarrier struct {
	node    *node
	client  *sdk.Client
	barrier *restored.Barrier
	// isOpen is true once the restored cluster is known to be a plain engine.
	isOpen atomic.Bool
}

// asksCaller reports whether a job can change a payment's next action before its audit. If a restore has lost the payment's outcome,
// receivers would keep that event, because they drop the repeated outcome as a duplicate. The worker cannot wait instead: the delivery
// of a start has asked already.
func asksCaller(jobType string) bool {
	return jobType == contract.JobPaymentStart || jobType == contract.JobPaymentAsk
}

func (w *workerBarrier) check(ctx context.Context, jobType string) error {
	if auth.IsHubJob(jobType) && !asksCaller(jobType) || w.isOpen.Load() {
		return nil
	}
	err := w.barrier.Check(ctx, time.Time{})
	if errors.Is(err, restored.ErrAwaitsRecovery) && isPlainEngine(ctx, w.node, w.client) {
		w.isOpen.Store(true)
		return nil
	}
	return err
}

// isPlainEngine reports whether the cluster is known to have never had a tenant. It then has no payments to recover, and lacks the flow
// that records a recovery. The node's settings do not prove that, because the hub may be another process.
func isPlainEngine(ctx context.Context, n *node, client *sdk.Client) bool {
	if len(n.Hub.Tenants) > 0 {
		return false
	}
	deployed, err := sdk.LatestProcesses(ctx, client, flows.PaymentRecord)
	return err == nil && len(deployed) == 0
}
