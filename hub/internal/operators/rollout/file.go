package rollout

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// configPoll is how often the configuration file is read. Polling also works for a Kubernetes ConfigMap, which is replaced by a link.
const configPoll = 250 * time.Millisecond

// onFileChange calls reload when the configuration file has changed, and once at first, because it may have changed since the node
// read it. A content counts once two reads have seen it, so a file that is being written is not used.
func onFileChange(n *node, reload func()) {
	if n.options.ConfigFile == "" {
		return
	}
	var seen, loaded []byte
	n.poll(configPoll, func(context.Context) {
		now, err := os.ReadFile(n.options.ConfigFile)
		if err == nil && bytes.Equal(now, seen) && !bytes.Equal(now, loaded) {
			loaded = now
			reload()
		}
		seen = now
	})
}

// fileWatch has the latest reading of the configuration file; nil before the first.
type fileWatch = atomic.Pointer[fileReading]

type fileReading struct {
	config *config.Loaded
	err    error
}

// watchFile reloads the roles, and reports the edits of the configuration file that are not in force.
func watchFile(p process) {
	p.onWarnings(func() (list []string) {
		for _, finding := range settingsFindings(p.node) {
			list = append(list, finding.Problem+" "+finding.Fix)
		}
		return list
	})
	onFileChange(p.node, func() {
		loaded, err := p.options.Reload()
		if err == nil {
			err = p.listeners.access.SetRoles(loaded.Gateway.Security.Roles)
		}
		p.file.Store(&fileReading{loaded, err})
		if !p.HasRole("hub") {
			_, _ = currentTenants(p.generations.node()) // it reloads the bindings, and a hub reports invalid ones
		}
		for _, finding := range fileFindings(p.node) {
			p.log.Warn(finding.Problem + " " + finding.Fix)
		}
	})
}

// settingsFindings lists the settings that are written or applied, but not in force on this node.
func settingsFindings(n *node) []doctor.Finding {
	findings := fileFindings(n)
	if cause := n.generations.behind.Load(); cause != nil {
		findings = append(findings, settingsFinding(doctor.Error, "Fix the cause, or run payhub config rollback.",
			"The node accepts no payments, because it lacks the latest settings: %v.", *cause))
	} else if g := n.generations.current.Load(); g != nil && len(g.Hub.Tenants) > 0 && g.lease.Lost() {
		findings = append(findings, settingsFinding(doctor.Error, "Check that every partition has a leader which the node can reach.",
			"The node cannot read the settings from the log. It accepts no payments, unless it is still on its file."))
	}
	return findings
}

func fileFindings(n *node) (findings []doctor.Finding) {
	file := n.file.Load()
	if file == nil {
		return nil
	}
	if file.err != nil {
		return []doctor.Finding{settingsFinding(doctor.Error, "Correct the file before the node restarts.",
			"The configuration file is invalid, so none of its edits is in force: %v.", file.err)}
	}
	started, written := n.generations.root.Loaded, file.config.Document()
	pending := started.NeedRestart(file.config)
	switch g := n.generations.current.Load(); {
	case g == nil:
	case g.applied == nil:
		pending = append(pending, started.Document().WithBindingsOf(written).ChangedPaths(written)...)
	default:
		if ignored := g.applied.ChangedPaths(written); len(ignored) > 0 {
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
