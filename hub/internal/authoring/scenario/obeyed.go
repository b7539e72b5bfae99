package scenario

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Every setting is in one of three lists, and a test fails for one that is in none. A name covers the settings below it. "tenant." is
// any entry of hub.tenants.

// obeyedSettings change a case as they change a hub.
var obeyedSettings = []string{
	"hub.tenants", "connectors.http.hosts",
	"tenant.id", "tenant.scheme", "tenant.flows", "tenant.hooks", "tenant.fees", "tenant.checks", "tenant.suspenseAccounts",
	"tenant.escrowAccounts", "tenant.loanCentsAccounts", "tenant.defaultPayee", "tenant.latePolicy",
	"tenant.times", "tenant.accountSystems", "tenant.routes", "tenant.payerLimits", "tenant.accountAttributes",
	"tenant.collectionRepeats", "tenant.grants", "tenant.reconciliation", "tenant.jobs", "tenant.paymentHubEE",
}

// irrelevantSettings cannot change the result of a flow, or describe what a case's mocks stand for.
var irrelevantSettings = []string{
	"engine.data", "engine.nodeId", "engine.clusterSize", "engine.partitions", "engine.replicationFactor", "engine.initialContactPoints",
	"engine.clusterId", "engine.zone", "engine.heartbeat", "engine.commitDelay", "engine.secret", "engine.disk", "engine.flush",
	"engine.snapshot", "grpc", "http", "management", "node", "gossip", "scheme", "callbacks", "gateway", "operations", "backup", "roles",
	"exporters", "audit", "tracing", "shutdown", "mask", "log",
	"hub.gateway", "hub.security", "hub.key", "hub.jobWait", "hub.maxJobs", "hub.callbackProxy", "hub.peers",
	"connectors.plaintextHosts",
	"connectors.clients", "connectors.secrets", "connectors.http.certificates", "connectors.custom", "connectors.mail", "connectors.webhook",
	"connectors.plaintextHosts",
	"tenant.clients", "tenant.conflictStatus", "tenant.country", "tenant.collectionKeys", "tenant.directory",
	"tenant.signature", "tenant.callbacks", "tenant.accountSystem", "tenant.rails", "tenant.mojaloop", "tenant.gsma", "tenant.mpesa",
}

// ignoredSettings can change the result of a flow, but not that of a case. Each reports whether it may have mattered to a case.
var ignoredSettings = map[string]func(*run) bool{
	"connectors.disabled":    func(r *run) bool { return len(r.settings.Connectors.Disabled) > 0 },
	"connectors.http.limits": func(r *run) bool { return r.settings.Connectors.HTTP.Limits != netconf.Limits{} },
	"hub.stallTimeout": func(r *run) bool {
		timeout := r.settings.Hub.StallTimeout
		waitsForWorker := slices.ContainsFunc(r.open, func(w *work) bool { return w.jobType != "" && !r.hasWorker(w) })
		return timeout > 0 && r.engine.clock().Sub(start) >= timeout && waitsForWorker
	},
	"engine.idempotency.retention": func(r *run) bool { // a case keeps every payment in its engine
		return r.engine.clock().Sub(start) > r.settings.Engine.Idempotency.Retention && len(r.orders) > 1
	},
}

// warn adds a warning to the case's result, once.
func (r *run) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.warned, text) {
		r.warned = append(r.warned, text)
	}
}

func (r *run) warnOfIgnoredSettings() {
	for _, key := range sortedKeys(ignoredSettings) {
		if r.settings != nil && ignoredSettings[key](r) {
			r.warn("a case does not obey %s, so a hub may behave differently", key)
		}
	}
}

// checkHooks fails a case whose hooks a hub with its tenants would not deploy.
func (s *suite) checkHooks(tenants *tenant.Directory) error {
	for _, t := range tenants.All() {
		for _, id := range s.own {
			if err := fieldlint.CheckHook(t, s.processes[id]); err != nil {
				return fmt.Errorf("a hub would reject the deployment: %w", err)
			}
		}
	}
	return nil
}
