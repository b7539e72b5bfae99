package rollout

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
)

const (
	fingerprintsCall    = "settings.fingerprints"
	fingerprintsTimeout = time.Second
)

// fingerprints are what the members of a cluster compare.
type fingerprints struct {
	// Settings has a checksum for each setting that must be the same on all nodes that use it.
	Settings map[string]uint32  `json:"settings"`
	Findings []doctor.Finding   `json:"findings"`
	Keys     examine.SharedKeys `json:"keys,omitempty"`
}

func fingerprintsOf(p process) fingerprints {
	own := fingerprints{Settings: map[string]uint32{}, Findings: slices.Concat(settingsFindings(p.node), p.overdueJobs())}
	own.Keys = examine.SharedKeysOf(p.cluster.auditKey.Key(), p.Mask)
	own.Findings = append(own.Findings, setupFindings(p)...)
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

// driftFindings compares this node's settings with those of the other members, and adds their own findings. A member that does not
// respond is down or of an earlier release, and other checks report both.
func driftFindings(ctx context.Context, p process) []doctor.Finding {
	engine := p.cluster.engine.Load()
	if engine == nil || !p.Clustered() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fingerprintsTimeout)
	defer cancel()
	calls, own, members := engine.Router().Calls(), fingerprintsOf(p), engine.MemberIDs()
	findings := make([][]doctor.Finding, len(members))
	var calling sync.WaitGroup
	for i, id := range members {
		if id == calls.Self() {
			continue
		}
		calling.Go(func() {
			var other fingerprints
			if body, err := calls.Call(ctx, id, fingerprintsCall, nil); err == nil && json.Unmarshal(body, &other) == nil {
				findings[i] = own.compare(id, other)
			}
		})
	}
	calling.Wait()
	return slices.Concat(findings...)
}

func (f fingerprints) compare(node string, other fingerprints) (findings []doctor.Finding) {
	for _, key := range slices.Sorted(maps.Keys(f.Settings)) {
		if sum, used := other.Settings[key]; used && sum != f.Settings[key] {
			findings = append(findings, settingsFinding(doctor.Error, "Give all nodes the same value. For hub.tenants, use payhub config apply.",
				"Node %s and this node differ in %s, so equal requests can have different results.", node, key))
		}
	}
	findings = append(findings, f.Keys.Compare(node, other.Keys)...)
	for _, finding := range other.Findings {
		finding.Problem = "Node " + node + ": " + finding.Problem
		findings = append(findings, finding)
	}
	return findings
}
