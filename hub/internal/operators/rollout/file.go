package rollout

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/platform/retry"
)

// configPoll is how often the configuration file is read. Polling also works for a Kubernetes ConfigMap, which is replaced by a link.
const configPoll = 250 * time.Millisecond

// WatchFile returns a loop that calls reload when a configuration file has changed, and once at first, because it may have changed since
// the node read it. A content counts once two reads have seen it, so a file that is being written is not used.
func WatchFile(name string, reload func()) func(context.Context) {
	return func(ctx context.Context) {
		var seen, loaded []byte
		for name != "" && retry.Sleep(ctx, configPoll) {
			now, err := os.ReadFile(name)
			if err == nil && bytes.Equal(now, seen) && !bytes.Equal(now, loaded) {
				loaded = now
				reload()
			}
			seen = now
		}
	}
}

type fileReading struct {
	started, config *config.Loaded
	err             error
}

// NoteFile records a reading of the configuration file, and returns the edits that are not in force. started is the node's first reading.
func (f *Follower) NoteFile(started, loaded *config.Loaded, err error) []doctor.Finding {
	f.file.Store(&fileReading{started, loaded, err})
	return f.fileFindings()
}

// Findings lists the settings that are written or applied, but not in force on this node.
func (f *Follower) Findings() []doctor.Finding {
	findings := f.fileFindings()
	if cause := f.behind.Load(); cause != nil {
		findings = append(findings, settingsFinding(doctor.Error, "Fix the cause, or run payhub config rollback.",
			"The node accepts no payments, because it lacks the latest settings: %v.", *cause))
	} else if g := f.current.Load(); g != nil && len(g.Settings.Hub.Tenants) > 0 && g.Lease.Lost() {
		findings = append(findings, settingsFinding(doctor.Error, "Check that every partition has a leader which the node can reach.",
			"The node cannot read the settings from the log. It accepts no payments, unless it is still on its file."))
	}
	return findings
}

func (f *Follower) fileFindings() (findings []doctor.Finding) {
	file := f.file.Load()
	if file == nil {
		return nil
	}
	if file.err != nil {
		return []doctor.Finding{settingsFinding(doctor.Error, "Correct the file before the node restarts.",
			"The configuration file is invalid, so none of its edits is in force: %v.", file.err)}
	}
	started, written := file.started, file.config.Document()
	pending := started.NeedRestart(file.config)
	switch g := f.current.Load(); {
	case g == nil:
	case g.Applied == nil:
		pending = append(pending, started.Document().WithBindingsOf(written).ChangedPaths(written)...)
	default:
		if ignored := g.Applied.ChangedPaths(written); len(ignored) > 0 {
			findings = append(findings, settingsFinding(doctor.Warning, "Run payhub config apply with the file, or bring the file up to date.",
				"The file's hub.tenants is not in force: version %d is, which differs in %s.", g.version.Number, firstFew(ignored)))
		}
	}
	if len(pending) > 0 {
		findings = append(findings, settingsFinding(doctor.Warning, "Restart the node. For a tenant's setting, payhub config apply also works.",
			"A restart is pending: the configuration file has edits that are not in force (%s).", firstFew(pending)))
	}
	return findings
}

func settingsFinding(level, fix, format string, args ...any) doctor.Finding {
	return doctor.Finding{Check: "settings", Level: level, Problem: fmt.Sprintf(format, args...), Fix: fix}
}

func firstFew(names []string) string {
	const most = 8
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
