package server

import (
	"os"
	"sync/atomic"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/internal/server/auditkey"
)

// backupService holds what endpoints and calls need of the engine, once it runs.
type backupService struct {
	auditKey *auditkey.Ring // set before the engine joins its cluster
	engine   atomic.Pointer[enginenode.Node]
}

// backups is nil until the engine runs.
func (s *backupService) backups() actuator.Backups {
	if engine := s.engine.Load(); engine != nil {
		return engine.Backups()
	}
	return nil
}

// backupConfig is where backups go, as the configuration says.
func (n *node) backupConfig() (c enginenode.BackupConfig, err error) {
	if n.Backup.Store == "" {
		return c, nil
	}
	c = enginenode.BackupConfig{Interval: n.Backup.Interval, Retention: n.Backup.Retention}
	if c.Store, err = backup.Open(n.Backup.Store, os.Getenv); err != nil {
		return c, failed("start", "backup.store: "+err.Error(), "")
	}
	if c.Store, err = backup.WithRecipients(c.Store, n.Backup.Recipients); err != nil {
		return c, failed("start", "backup.recipients: "+err.Error(), "")
	}
	return c, nil
}
