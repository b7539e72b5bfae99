package server

import (
	"context"
	"crypto/ed25519"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/server/auditkey"
	"github.com/payhub/payhub/hub/internal/server/doctor"
	"github.com/payhub/payhub/hub/internal/server/logarchive"
	"github.com/payhub/payhub/internal/platform/periodic"
)

var (
	jobBudget = logarchive.Budget{BackupBytes: 32 << 20, ArchiveBytes: 128 << 20, Time: 2 * time.Minute}
	// Only a segment's content shows that the one before it is present, so the doctor reads those that the job has not reached.
	doctorBudget = logarchive.Budget{ArchiveBytes: 32 << 20, Time: doctorTimeout / 3}
)

// monitorBackups lets damage in the store trigger a backup. Each engine node has a monitor, because each must be able to read the
// files of the others.
func monitorBackups(p process, c *enginenode.BackupConfig) {
	if c.Store == nil {
		return
	}
	monitor := &logarchive.Monitor{Log: p.log}
	monitor.Store, monitor.HasArchive, monitor.Now = c.Store, p.Backup.ArchivesLog(), time.Now
	c.Archive = monitor
	p.cluster.monitor.Store(monitor)
}

func startRestoreCheck(p process, keys *auditKeys) {
	monitor := p.cluster.monitor.Load()
	if monitor == nil {
		return
	}
	p.telemetry.WatchRestore(monitor.Health)
	p.startJob(periodic.RestoreCheck, func(ctx context.Context, _ time.Time) error {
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
	monitor := x.cluster.monitor.Load()
	if monitor == nil {
		return nil
	}
	if err := monitor.Check(ctx, doctorBudget, nil); err != nil {
		return err
	}
	health := monitor.Health()
	found.Damage, found.PastDamage = health.Damage, health.LastDamage
	if health.Until > 0 {
		found.VerifiedUntil = time.UnixMilli(health.Until)
	}
	return nil
}
