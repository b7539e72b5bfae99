package doctor

import (
	"github.com/payhub/payhub/hub/internal/config"
)

// Advice names a setting that payhub init turns on, and that this installation lacks. It is no [Finding], because the installation is as
// safe as it was before its upgrade, and scripts rely on the exit status of payhub doctor.
type Advice struct {
	Setting string
	// Reason describes what happens without the setting.
	Reason string
}

// Advise returns the advice for a node's settings. A test of package install keeps it in step with payhub init.
func Advise(c *config.Config) (advice []Advice) {
	add := func(isMissing bool, setting, reason string) {
		if isMissing {
			advice = append(advice, Advice{Setting: setting, Reason: reason})
		}
	}
	hasBackups := c.HasRole("engine") && c.Backup.Store != ""
	add(hasBackups && !c.Backup.Incremental, "backup.incremental", "Each scheduled backup uploads the whole state.")
	add(hasBackups && c.Backup.ThinAfter == 0, "backup.thinAfter", "Every backup is kept for the whole of backup.retention.")
	add(c.HasRole("engine") && c.Engine.CommitDelay == 0, "engine.commitDelay", "Concurrent payments share fewer commits, and use more CPU.")
	return advice
}
