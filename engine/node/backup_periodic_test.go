package node

import (
	"testing"
	"time"
)

func TestOlderBackupsAreThinnedToOneADay(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2026, 3, 31, 12, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		config BackupConfig
		want   int
	}{
		{BackupConfig{}, 720},
		{BackupConfig{Retention: 7 * day}, 168},
		{BackupConfig{Retention: 7 * day, ThinAfter: day}, 24 + 6},
		{BackupConfig{ThinAfter: day}, 24 + 29},
		{BackupConfig{Retention: time.Minute, ThinAfter: time.Minute}, 1},
	} {
		kept, next := 0, time.Time{}
		for created := now.Truncate(time.Hour); now.Sub(created) < 30*day; created, next = created.Add(-time.Hour), created {
			if !c.config.expired(created, next, now) {
				kept++
			}
		}
		if kept != c.want {
			t.Errorf("%+v keeps %d of a month's hourly backups, want %d", c.config, kept, c.want)
		}
	}
}
