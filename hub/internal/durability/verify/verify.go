package verify

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"slices"
	"sync"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// restoreHealthCall lets the doctor of any node query the one that verifies the backups.
const restoreHealthCall = "backup.health"

var (
	jobBudget = logarchive.Budget{BackupBytes: 32 << 20, ArchiveBytes: 128 << 20, Time: 2 * time.Minute}
	// Only a segment's content shows that the one before it is present, so the doctor reads those that the job has not reached.
	doctorBudget = logarchive.Budget{ArchiveBytes: 32 << 20, Time: doctorTimeout / 3}
)

// monitorBackups lets damage in the store trigger a backup. Each engine node has a monitor, because each may become the coordinator.
func monitorBackups(p process, c *enginenode.BackupConfig) {
	if c.Store == nil {
		return
	}
	monitor := &logarchive.Monitor{Log: p.log}
	monitor.Store, monitor.HasArchive, monitor.Now = c.Store, p.Backup.ArchivesLog(), time.Now
	monitor.RereadAfter = p.Backup.ReverifyAfter
	c.Archive = monitor
	p.cluster.monitor.Store(monitor)
}

// verifiesBackups reports whether this node reads the store for the whole cluster. It is the one that schedules backups.
func verifiesBackups(engine *enginenode.Node) bool {
	return slices.ContainsFunc(engine.Hosted(), func(h *enginenode.Hosted) bool { return h.ID == 1 && h.Partition.Leads() })
}

func startRestoreCheck(p process, engine *enginenode.Node, keys *auditKeys) {
	monitor := p.cluster.monitor.Load()
	if monitor == nil {
		return
	}
	p.telemetry.WatchRestore(monitor.Health)
	engine.Router().Calls().Handle(restoreHealthCall, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
		if !verifiesBackups(engine) {
			return nil, periodic.ErrStandby
		}
		if err := monitor.Check(ctx, doctorBudget, nil); err != nil {
			return nil, err
		}
		return json.Marshal(monitor.Health())
	})
	p.startJob(periodic.RestoreCheck, func(ctx context.Context, _ time.Time) error {
		if !verifiesBackups(engine) {
			monitor.StandBy()
			return periodic.ErrStandby
		}
		if !monitor.HasArchive {
			return monitor.Check(ctx, jobBudget, nil)
		}
		key, err := keys.await(ctx)
		if err != nil {
			return err
		}
		signers, err := auditkey.PublicKeys(p.Engine.Data, key.Public().(ed25519.PublicKey))
		if err != nil {
			return err
		}
		return monitor.Check(ctx, jobBudget, signers)
	})
}

func (x examiner) readRestorable(ctx context.Context, found *doctor.Backup) error {
	monitor, engine := x.cluster.monitor.Load(), x.cluster.engine.Load()
	if monitor == nil || engine == nil {
		return nil
	}
	budget := doctorBudget
	var coordinator logarchive.Health
	isCoordinator := verifiesBackups(engine)
	if !isCoordinator { // This node still lists the objects, because each must see the files of the others.
		coordinator, budget = queryRestoreHealth(ctx, engine), logarchive.Budget{}
	}
	if err := monitor.Check(ctx, budget, nil); err != nil {
		return err
	}
	own := monitor.Health()
	if isCoordinator {
		coordinator = own
	}
	found.Damage, found.PastDamage = cmp.Or(coordinator.Damage, own.Damage), cmp.Or(coordinator.LastDamage, own.LastDamage)
	if coordinator.Until > 0 {
		found.VerifiedUntil = time.UnixMilli(coordinator.Until)
	}
	return nil
}

// queryRestoreHealth returns the zero value if no coordinator responds, which the check of the cluster reports.
func queryRestoreHealth(ctx context.Context, engine *enginenode.Node) logarchive.Health {
	ctx, cancel := context.WithTimeout(ctx, doctorTimeout/2)
	defer cancel()
	members := memberIDs(engine)
	responses := make([]logarchive.Health, len(members))
	var calling sync.WaitGroup
	for i, id := range members {
		calling.Go(func() {
			if body, err := engine.Router().Calls().Call(ctx, id, restoreHealthCall, nil); err == nil && json.Unmarshal(body, &responses[i]) == nil {
				cancel()
			}
		})
	}
	calling.Wait()
	return cmp.Or(responses...)
}
