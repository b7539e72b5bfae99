package logarchive

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"sync"
	"time"
)

const (
	// damageMemory is how long damage is reported after a new backup has made the hub restorable again.
	damageMemory = 24 * time.Hour
	// maxDamageBackoff bounds the wait for the next backup in a store that damages each one.
	maxDamageBackoff = 4 * time.Hour
)

// Monitor keeps what one node knows about whether its hub can be restored, and asks for a backup after damage.
// It is safe for concurrent use.
type Monitor struct {
	Verifier
	Log *slog.Logger

	healthMu sync.Mutex
	health   Health
	// damagedBackup is the last one with damage in or after it, which was first found at firstFoundAt.
	damagedBackup int64
	firstFoundAt  time.Time
	backoff       time.Duration
}

// Health is the latest verdict, with the last damage of the past day.
type Health struct {
	Verdict
	LastDamage   string
	LastDamageAt time.Time
}

// Health is zero before the first check.
func (m *Monitor) Health() Health {
	m.healthMu.Lock()
	defer m.healthMu.Unlock()
	return m.health
}

// StandBy drops the verdict of a node that has left the checks to another one. It keeps the last damage.
func (m *Monitor) StandBy() {
	m.healthMu.Lock()
	defer m.healthMu.Unlock()
	m.health.Verdict = Verdict{}
}

// Check verifies the store, and updates the health unless it returns an error.
func (m *Monitor) Check(ctx context.Context, budget Budget, keys []ed25519.PublicKey) error {
	verdict, err := m.Verify(ctx, budget, keys)
	if err != nil {
		return err
	}
	m.healthMu.Lock()
	defer m.healthMu.Unlock()
	now := m.Now()
	if now.Sub(m.health.LastDamageAt) > damageMemory {
		m.health, m.damagedBackup, m.backoff = Health{}, 0, 0
	}
	m.health.Verdict = verdict
	if verdict.Damage == "" {
		return nil
	}
	if verdict.Backup != m.damagedBackup {
		m.Log.Error("the backup store is damaged, and a restore needs a new backup", "backup", verdict.Backup, "damage", verdict.Damage)
		if m.damagedBackup != 0 {
			m.backoff = min(max(2*m.backoff, time.Minute), maxDamageBackoff)
		}
		m.damagedBackup, m.firstFoundAt = verdict.Backup, now
	}
	m.health.LastDamage, m.health.LastDamageAt = verdict.Damage, now
	return nil
}

// Maintain is [Maintainer.Maintain], and also asks for a backup if none was begun since damage was found.
func (m *Monitor) Maintain(ctx context.Context, newestBackup time.Time) (needsBackup bool, err error) {
	if m.needsReplacement(newestBackup) {
		return true, nil
	}
	if !m.HasArchive {
		return false, nil
	}
	archive := Maintainer{Store: m.Store, Now: m.Now}
	return archive.Maintain(ctx, newestBackup)
}

func (m *Monitor) needsReplacement(newestBackup time.Time) bool {
	m.healthMu.Lock()
	defer m.healthMu.Unlock()
	isReplaced := newestBackup.UnixMilli() >= m.firstFoundAt.UnixMilli() && newestBackup.UnixMilli() > m.health.BackupAt
	return m.health.Damage != "" && !isReplaced && m.Now().Sub(newestBackup) >= m.backoff
}

// IsDamaged tells the engine that its next incremental backup must be a whole copy.
func (m *Monitor) IsDamaged() bool { return m.Health().Damage != "" }
