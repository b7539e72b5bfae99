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
	"github.com/payhub/payhub/hub/internal/server/logarchive"
	"github.com/payhub/payhub/internal/platform/retry"
)

// firstArchiveWait is how long a start waits for the first write to the archive.
const firstArchiveWait = 10 * time.Second

// awaitOwnArchive fails until a cluster with an archive has written to it. Nodes that have lost their data form an empty cluster, which
// would pay every repeated request again. It cannot pay without flows, so their deployment waits for this.
func awaitOwnArchive(ctx context.Context, p process) error {
	if !p.Backup.ArchivesLog() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, firstArchiveWait)
	defer cancel()
	var obstacle string
	for range (retry.Backoff{First: 20 * time.Millisecond, Max: 200 * time.Millisecond}).Attempts(ctx) {
		switch obstacle = archiveObstacle(exporterStates(ctx, p)); {
		case obstacle == "":
			return nil
		case strings.Contains(obstacle, logarchive.EarlierCluster):
			return errors.New(obstacle)
		}
	}
	return status.Error(codes.Unavailable, "the log's archive has not been written yet: "+obstacle)
}

// archiveObstacle returns why the first partition has archived nothing, or "" if it has or is not meant to.
func archiveObstacle(states enginenode.ExporterStates) string {
	const partition = 1
	if why, isSilent := states.Silent[partition]; isSilent {
		return "the first partition is silent: " + why
	}
	for _, e := range states.Exporters {
		lag, runs := e.Lags[partition]
		hasWritten := lag.Flushed > 0 || lag.WasIdle
		if e.ID == logarchive.ID && runs && !hasWritten && record.HoldsLog(lag.Wanted) {
			return cmp.Or(lag.Failure, lag.IdleFailure, "its first write is under way")
		}
	}
	return ""
}
