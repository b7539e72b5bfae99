package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/hub/internal/validator"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/network"
)

// ValidateTenants is the config.Sources.Validate of this binary.
func ValidateTenants(c *config.Loaded) error { return validator.Tenants(c, settingsKinds) }

// follow starts the first generation, and follows the log. A node whose file has no tenants serves none, whatever has been applied.
func (s *generations) follow(ctx context.Context) error {
	p, f := s.root, &s.follower
	node := rollout.Node{
		Build: s.build, Inspect: s.inspect, Resume: s.openFront, Store: s.store, Kinds: settingsKinds, Secrets: p.Connectors.SecretSource(),
		IsDemo: demoOf(p.node) != nil, Audit: p.listeners.recordChange, Logger: p.log,
	}
	if len(p.Hub.Tenants) == 0 {
		return f.StartOnFile(ctx, node)
	}
	if p.Hub.Gateway != "" {
		node.Remote = p.workers.client
	}
	if p.workers.polling = node.Remote; node.Remote == nil {
		client, err := sdk.Dial(p.listeners.address(listenGRPC), sdk.WithGRPC(p.listeners.unmetered, network.GRPC()))
		if err != nil {
			return failure.AtStart(err)
		}
		s.durable.onStop("client for settings", func(context.Context) error { return client.Close() })
		p.workers.polling = client
	}
	loop, err := f.Start(ctx, settings.Log{Engine: p.workers.polling}, node)
	if err != nil {
		return err
	}
	p.background(loop)
	p.poll(settings.PollInterval/2, f.ConfirmFile)
	p.poll(demandInterval, s.subscribeOnDemand)
	if p.Hub.Gateway == "" { // readiness does not depend on another process
		p.onReady("settings", f.Ready)
	}
	p.telemetry.WatchSettings(func() (int, uint32, int) {
		g := f.Current()
		return g.Version(), g.Document().Fingerprint(settingsKinds), len(f.Findings())
	})
	return nil
}

// describe returns a generation as the follower sees it.
func (s *generations) describe(g *generation) *rollout.Generation {
	return &rollout.Generation{
		Settings: g.Loaded, Applied: g.applied, Document: g.document, Lease: &g.lease, Rails: g.rails, Starter: g.starter,
		Tenants:       func() (*tenant.Directory, error) { return currentTenants(g.node) },
		AccountSystem: func(id string) (ams.System, error) { return reachableSystem(g.Host, id) },
		Warnings:      g.listWarnings, Activate: func() { s.swap(g) }, Discard: func() { discard(g.Host) },
	}
}

// inspect implements rollout.Node.Inspect.
func (s *generations) inspect(ctx context.Context, d config.Document) (*rollout.Generation, error) {
	p, err := s.dormantView(ctx, d)
	if err != nil {
		return nil, err
	}
	if err := p.CheckUpToDate(); err != nil {
		return nil, err
	}
	for i := range p.Hub.Tenants {
		manager := &p.Hub.Tenants[i].Mojaloop.ConnectionManager
		manager.URL, manager.RotateDays = "", 0 // its client would fetch keys
	}
	h := newHost(p, nil)
	var wrong []error
	checkConnections(h, func(key string, err error) {
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s%w", key, err))
		}
	})
	if len(wrong) > 0 {
		discard(h)
		return nil, errors.Join(wrong...)
	}
	return s.describe(&generation{Host: h, applied: d}), nil
}

// recordChange writes a change to the audit stream.
func (l *listeners) recordChange(by, what string, changes []string) {
	if g := l.access.Guard; g != nil {
		g.Trail.RecordChange(by, what, guard.Effect{Changes: changes})
	}
}

// watchFile reloads the roles, and reports the edits of the configuration file that are not in force.
func watchFile(p process) {
	f := &p.generations.follower
	p.onWarnings(func() (list []string) {
		for _, finding := range f.Findings() {
			list = append(list, finding.Problem+" "+finding.Fix)
		}
		return list
	})
	p.background(rollout.WatchFile(p.options.ConfigFile, func() {
		loaded, err := p.options.Reload()
		if err == nil {
			err = p.listeners.access.SetRoles(loaded.Gateway.Security.Roles)
		}
		if !p.HasRole("hub") {
			_, _ = currentTenants(p.generations.node()) // it reloads the bindings, and a hub reports invalid ones
		}
		for _, finding := range f.NoteFile(p.Loaded, loaded, err) {
			p.log.Warn(finding.Problem + " " + finding.Fix)
		}
	}))
}

func fingerprintsOf(p process) rollout.Fingerprints {
	own := rollout.Fingerprints{Settings: map[string]uint32{}, Keys: examine.SharedKeysOf(p.cluster.auditKey.Key(), p.Mask)}
	own.Findings = slices.Concat(p.generations.follower.Findings(), p.overdueJobs(), setupFindings(p))
	if g := p.generations.current.Load(); g != nil && len(g.Hub.Tenants) > 0 {
		own.Settings["hub.tenants"] = g.document().Fingerprint(settingsKinds)
	}
	if p.HasRole("hub") {
		own.Settings["gateway.security.roles"] = config.Fingerprint(p.listeners.access.Roles())
		own.Settings["operations.fourEyes"] = config.Fingerprint(slices.Sorted(slices.Values(p.Operations.FourEyes)))
	}
	return own
}

// setupFindings are those about a node's own keys and addresses.
func setupFindings(p process) []doctor.Finding {
	return slices.Concat(examine.ReplacedAuditKey(p.cluster.auditKey.Key(), p.Audit.Key), p.listeners.gossipPlan.findings())
}

func respondWithFingerprints(p process) func(context.Context, string, []byte) ([]byte, error) {
	return func(context.Context, string, []byte) ([]byte, error) { return json.Marshal(fingerprintsOf(p)) }
}

func driftFindings(ctx context.Context, p process) []doctor.Finding {
	engine := p.cluster.engine.Load()
	if engine == nil || !p.Clustered() {
		return nil
	}
	return fingerprintsOf(p).Drift(ctx, engine.Router().Calls(), engine.MemberIDs())
}
