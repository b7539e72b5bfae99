// Package restore keeps a node from paying on data that has gone back in time. It compares the engine with its stores, withholds jobs
// until the recovery, checks that the ledgers are there, and keeps a drill apart from production.
package restore

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/retry"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// ownStoresWait is how long a start waits to see that the stores are its cluster's.
const ownStoresWait = 10 * time.Second

// Stores are the witnesses of the engine's log.
type Stores struct {
	Engine     *sdk.Client
	States     exporters.States
	HasArchive bool
	// Operations may be nil.
	Operations *ops.Store
}

// AwaitOwn fails until the archive and the operations store are known to be this cluster's, or another log in them has stopped
// the hub. Nodes that have lost their data form an empty cluster, which would pay every repeated request again. It cannot pay without
// flows, so their deployment waits for this.
func (s Stores) AwaitOwn(ctx context.Context) error {
	if !s.HasArchive && s.Operations == nil {
		return nil
	}
	waiting, cancel := context.WithTimeout(ctx, ownStoresWait)
	defer cancel()
	var obstacle string
	for range (retry.Backoff{Min: 20 * time.Millisecond, Max: 200 * time.Millisecond}).Attempts(waiting) {
		states := s.States(waiting)
		if found := otherLogs(states); len(found) > 0 {
			return s.stopBeforeDeployment(ctx, found[0])
		}
		if obstacle = archiveObstacle(states); obstacle == "" && s.Operations != nil {
			obstacle = storeObstacle(waiting, states, s.Operations)
		}
		if obstacle == "" {
			return nil
		}
	}
	return status.Error(codes.Unavailable, "the stores are not yet known to be this cluster's: "+obstacle)
}

// stopBeforeDeployment deploys only the flow that records a stop, and returns once each node knows of that.
func (s Stores) stopBeforeDeployment(ctx context.Context, found restored.Finding) error {
	_, err := restored.Stop(ctx, s.Engine, found)
	if register.IsUndeployed(err) {
		f, _ := flows.Find(flows.PaymentRecord)
		if _, err = s.Engine.Deploy(ctx, sdk.Resource{Name: flows.BuiltInFolder + f.File, Content: f.BPMN()}); err == nil {
			_, err = restored.Stop(ctx, s.Engine, found)
		}
	}
	if err != nil {
		return status.Error(codes.Unavailable, "a store has another log, and that cannot be recorded yet: "+err.Error())
	}
	retry.Sleep(ctx, restored.StopDelay)
	return ctx.Err()
}

// storeObstacle returns "" if the first partition has written to the operations store, or if that is empty.
func storeObstacle(ctx context.Context, states enginenode.ExporterStates, store *ops.Store) string {
	for _, e := range states.Exporters {
		lag, runs := e.Lags[firstPartition]
		if e.ID != opsstore.ID || !runs || lag.Flushed > 0 {
			continue
		}
		stored, err := store.Progress(ctx, firstPartition)
		if err != nil {
			return err.Error()
		}
		if stored.Position > 0 {
			return cmp.Or(lag.Failure, "the operations store has records that the first partition has not acknowledged")
		}
	}
	return ""
}

const firstPartition = 1

// archiveObstacle returns why the first partition has archived nothing, or "" if it has or is not meant to.
func archiveObstacle(states enginenode.ExporterStates) string {
	if why, isSilent := states.Silent[firstPartition]; isSilent {
		return "the first partition is silent: " + why
	}
	for _, e := range states.Exporters {
		lag, runs := e.Lags[firstPartition]
		hasWritten := lag.Flushed > 0 || lag.WasIdle
		if e.ID == logarchive.ID && runs && !hasWritten && record.HoldsLog(lag.Wanted) {
			return cmp.Or(lag.Failure, lag.IdleFailure, "its first write is under way")
		}
	}
	return ""
}
