// Package backupcheck verifies that the backup store has all that a restore needs. The node that schedules the backups does that for
// the cluster.
package backupcheck

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/backup"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// HealthCall lets the doctor of any node query the one that verifies the backups.
const HealthCall = "backup.health"

// callTimeout is half of the time that the doctor has.
const callTimeout = 4 * time.Second

var (
	jobBudget = logarchive.Budget{BackupBytes: 32 << 20, ArchiveBytes: 128 << 20, Time: 2 * time.Minute}
	// Only a segment's content shows that the one before it is present, so the doctor reads those that the job has not reached.
	doctorBudget = logarchive.Budget{ArchiveBytes: 32 << 20, Time: callTimeout * 2 / 3}
)

// verifiesBackups reports whether this node reads the store for the whole cluster. It is the one that schedules backups.
func verifiesBackups(engine *enginenode.Node) bool {
	return slices.ContainsFunc(engine.Hosted(), func(h *enginenode.Hosted) bool { return h.ID == 1 && h.Partition.Leads() })
}

// NewMonitor returns the monitor of a store. Each engine node has one, because each may become the coordinator.
func NewMonitor(store backup.Store, c config.Backup, log *slog.Logger) *logarchive.Monitor {
	monitor := &logarchive.Monitor{Log: log}
	monitor.Store, monitor.HasArchive, monitor.Now, monitor.RereadAfter = store, c.ArchivesLog(), time.Now, c.ReverifyAfter
	return monitor
}

// Verifier runs the monitor of one engine node.
type Verifier struct {
	Monitor *logarchive.Monitor
	Engine  *enginenode.Node
	Keys    *auditkey.Keeper
	// Data is the node's folder, which lists the earlier audit keys.
	Data string
}

// Respond serves [HealthCall].
func (v *Verifier) Respond(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	if !verifiesBackups(v.Engine) {
		return nil, periodic.ErrStandby
	}
	if err := v.Monitor.Check(ctx, doctorBudget, nil); err != nil {
		return nil, err
	}
	return json.Marshal(v.Monitor.Health())
}

// Run is the job [periodic.RestoreCheck].
func (v *Verifier) Run(ctx context.Context, _ time.Time) error {
	if !verifiesBackups(v.Engine) {
		v.Monitor.StandBy()
		return periodic.ErrStandby
	}
	if !v.Monitor.HasArchive {
		return v.Monitor.Check(ctx, jobBudget, nil)
	}
	key, err := v.Keys.Await(ctx)
	if err != nil {
		return err
	}
	signers, err := auditkey.PublicKeys(v.Data, key.Public().(ed25519.PublicKey))
	if err != nil {
		return err
	}
	return v.Monitor.Check(ctx, jobBudget, signers)
}

// Health checks the store now. It returns the coordinator's result, with the damage that only this node sees.
func (v *Verifier) Health(ctx context.Context) (logarchive.Health, error) {
	budget := doctorBudget
	var coordinator logarchive.Health
	isCoordinator := verifiesBackups(v.Engine)
	if !isCoordinator { // This node still lists the objects, because each must see the files of the others.
		coordinator, budget = queryRestoreHealth(ctx, v.Engine), logarchive.Budget{}
	}
	if err := v.Monitor.Check(ctx, budget, nil); err != nil {
		return logarchive.Health{}, err
	}
	own := v.Monitor.Health()
	if isCoordinator {
		return own, nil
	}
	coordinator.Damage, coordinator.LastDamage = cmp.Or(coordinator.Damage, own.Damage), cmp.Or(coordinator.LastDamage, own.LastDamage)
	return coordinator, nil
}

// queryRestoreHealth returns the zero value if no coordinator responds, which the check of the cluster reports.
func queryRestoreHealth(ctx context.Context, engine *enginenode.Node) logarchive.Health {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	members := engine.MemberIDs()
	responses := make([]logarchive.Health, len(members))
	var calling sync.WaitGroup
	for i, id := range members {
		calling.Go(func() {
			if body, err := engine.Router().Calls().Call(ctx, id, HealthCall, nil); err == nil && json.Unmarshal(body, &responses[i]) == nil {
				cancel()
			}
		})
	}
	calling.Wait()
	return cmp.Or(responses...)
}
