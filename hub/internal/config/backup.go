package config

import (
	"errors"
	"fmt"
)

// checkLedger returns what the tenant at an index must add, so that its books are not left out of the backups by mistake.
func (l *Loaded) checkLedger(tenant int) error {
	system := l.Hub.Tenants[tenant].AccountSystem
	if l.simulators || l.Backup.Store == "" || system.Kind != "" || system.URL != "" {
		return nil
	}
	return errors.New("its ledger would be a file in engine.data, which no backup holds. Name its database or its core banking system in " +
		"accountSystem. If you keep your own copies of that file, add accountSystem: {kind: ledger}")
}

// backupChoices are the keys without which backups would be missing, incomplete or readable by others.
var backupChoices = []struct{ key, advice string }{
	{"backup.interval", "set it to 24h, or to 0s if you take each backup yourself"},
	{"backup.archive", "set it to log, or to none if a restore may lose what follows its backup"},
	{"backup.recipients", "set it to an age public key, or to [] if the store itself protects personal data"},
}

// CheckBackupChoices rejects a backup store whose choices are left to their defaults. Only a node needs them: a restore does not.
func (l *Loaded) CheckBackupChoices() error {
	if l.Backup.Store == "" || !l.HasRole("engine") {
		return nil
	}
	var missing []error
	for _, choice := range backupChoices {
		if l.origin[choice.key] == "default" {
			missing = append(missing, fmt.Errorf("%s is needed with backup.store: %s", choice.key, choice.advice))
		}
	}
	return errors.Join(missing...)
}
