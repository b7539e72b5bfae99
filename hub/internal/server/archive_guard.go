package server

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/hub/internal/server/logarchive"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

// ownStoresWait is how long a start waits to see that the stores are its cluster's.
const ownStoresWait = 10 * time.Second

// awaitOwnStores fails until the archive and the operations store are known to be this cluster's. Nodes that have lost their data form
// an empty cluster, which would pay every repeated request again. It cannot pay without flows, so their deployment waits for this.
func awaitOwnStores(ctx context.Context, p process, store *ops.Store) error {
	checksArchive, checksStore := p.Backup.ArchivesLog(), store != nil && expectsRecovery(p.Operations)
	if !checksArchive && !checksStore {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ownStoresWait)
	defer cancel()
	var obstacle string
	for range (retry.Backoff{First: 20 * time.Millisecond, Max: 200 * time.Millisecond}).Attempts(ctx) {
		states := exporterStates(ctx, p)
		if obstacle = archiveObstacle(states); obstacle == "" && checksStore {
			obstacle = storeObstacle(ctx, states, store)
		}
		switch {
		case obstacle == "":
			return nil
		case strings.Contains(obstacle, logarchive.EarlierCluster):
			return errors.New(obstacle)
		case strings.Contains(obstacle, opsstore.OtherLog):
			return errors.New("operations.store has the records of an earlier cluster, and this one began empty: shut it down and " +
				"restore that one (docs/guides/operate/backup.md), or give it another operations.store")
		}
	}
	return status.Error(codes.Unavailable, "the stores are not yet known to be this cluster's: "+obstacle)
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
