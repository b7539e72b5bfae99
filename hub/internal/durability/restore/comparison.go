package restore

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Comparison stops the hub once a partition's leader has found another log in the archive or the operations store. Each gateway
// runs one. Until its first result the gateway does not say whether a recovery is awaited, so no money moves through it.
type Comparison struct {
	client   *sdk.Client
	states   exporters.States
	log      *slog.Logger
	compared chan struct{}
	release  func()
	// hasOtherLog is the result of the last comparison.
	hasOtherLog atomic.Bool
}

const otherLogWarning = "a store has records that the engine lacks, so the hub pays nothing; " +
	"run payhub doctor"

// NewComparison returns a comparison that has not run.
func NewComparison(c *config.Loaded, states exporters.States, log *slog.Logger) *Comparison {
	compared := make(chan struct{})
	release := sync.OnceFunc(func() { close(compared) })
	if !MayHaveWitness(c) {
		release()
	}
	return &Comparison{states: states, log: log, compared: compared, release: release}
}

// MayHaveWitness reports whether a store can show that the engine went back. Only a node with the engine knows that none can.
func MayHaveWitness(c *config.Loaded) bool {
	return c.Backup.ArchivesLog() || c.Operations.Store != "none" || !c.HasRole("engine")
}

// Run compares until ctx ends. partitions counts those of the cluster.
func (c *Comparison) Run(ctx context.Context, client *sdk.Client, partitions func() int, jobs *periodic.Runner) {
	c.client = client
	c.compareFirst(ctx, partitions)
	jobs.Run(ctx, periodic.StoreComparison, func(ctx context.Context, _ time.Time) error { return c.record(ctx, c.states(ctx)) })
}

// Warnings has one while a store has another log. The node stays ready, because operators need it to end the stop.
func (c *Comparison) Warnings() []string {
	if c.hasOtherLog.Load() {
		return []string{otherLogWarning}
	}
	return nil
}

// Await returns once the first comparison has ended.
func (c *Comparison) Await(ctx context.Context) error {
	select {
	case <-c.compared:
		return nil
	case <-ctx.Done():
		return errors.New("the engine has not been compared with its stores yet")
	}
}

// compareFirst waits for the verdict of each partition. A store that hangs or a partition without a leader must not stop payments, so
// the wait ends [ownStoresWait] after the first leader has responded.
func (c *Comparison) compareFirst(ctx context.Context, countPartitions func() int) {
	var firstResponse time.Time
	for range (retry.Backoff{Min: 5 * time.Millisecond, Max: 200 * time.Millisecond}).Attempts(ctx) {
		states := c.states(ctx)
		partitions := countPartitions()
		if hasLeader := len(states.Silent) < partitions; hasLeader && firstResponse.IsZero() {
			firstResponse = time.Now()
		}
		isComplete := partitions > 0 && len(states.Silent) == 0 && haveCompared(states.Exporters, partitions)
		isOverdue := !firstResponse.IsZero() && time.Since(firstResponse) > ownStoresWait
		if c.record(ctx, states) == nil && (isComplete || isOverdue) {
			c.release()
			return
		}
	}
}

// haveCompared reports whether the exporters of all partitions have started, and each witness has tried to open its store.
func haveCompared(exporters []enginenode.ExporterState, partitions int) bool {
	haveStarted := len(exporters) == 0
	for _, e := range exporters {
		haveStarted = haveStarted || len(e.Lags) >= partitions
		for _, lag := range e.Lags {
			if lag.IsComparing {
				return false
			}
		}
	}
	return haveStarted
}

// record stops the hub while there is a finding.
func (c *Comparison) record(ctx context.Context, states enginenode.ExporterStates) error {
	ctx, cancel := context.WithTimeout(ctx, ownStoresWait)
	defer cancel()
	findings := otherLogs(states)
	c.hasOtherLog.Store(len(findings) > 0)
	if len(findings) == 0 {
		return nil
	}
	begun, err := restored.Stop(ctx, c.client, findings[0])
	if register.IsUndeployed(err) { // Without the hub's flows nothing is paid, and their deployment records the stop first.
		return nil
	}
	if begun && err == nil {
		c.log.Error(otherLogWarning, "exporter", findings[0].Exporter, "partition", findings[0].Partition)
	}
	return err
}

func otherLogs(states enginenode.ExporterStates) (found []restored.Finding) {
	for _, e := range states.Exporters {
		for partition, lag := range e.Lags {
			if lag.OtherLogAt > 0 {
				found = append(found, restored.Finding{Exporter: e.ID, Partition: partition, Position: lag.OtherLogAt})
			}
		}
	}
	return found
}
