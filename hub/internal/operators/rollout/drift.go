package rollout

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
)

const (
	// FingerprintsCall is the call between members that returns [Fingerprints] as JSON.
	FingerprintsCall    = "settings.fingerprints"
	fingerprintsTimeout = time.Second
)

// Fingerprints are what the members of a cluster compare.
type Fingerprints struct {
	// Settings has a checksum for each setting that must be the same on all nodes that use it.
	Settings map[string]uint32  `json:"settings"`
	Findings []doctor.Finding   `json:"findings"`
	Keys     examine.SharedKeys `json:"keys,omitempty"`
}

// Calls reaches the other members of a cluster.
type Calls interface {
	Self() string
	Call(ctx context.Context, member, name string, body []byte) ([]byte, error)
}

// Drift compares a node's settings with those of the other members, and adds their own findings. A member that does not respond is down
// or of an earlier release, and other checks report both.
func (f Fingerprints) Drift(ctx context.Context, calls Calls, members []string) []doctor.Finding {
	ctx, cancel := context.WithTimeout(ctx, fingerprintsTimeout)
	defer cancel()
	findings := make([][]doctor.Finding, len(members))
	var calling sync.WaitGroup
	for i, id := range members {
		if id == calls.Self() {
			continue
		}
		calling.Go(func() {
			var other Fingerprints
			if body, err := calls.Call(ctx, id, FingerprintsCall, nil); err == nil && json.Unmarshal(body, &other) == nil {
				findings[i] = f.compare(id, other)
			}
		})
	}
	calling.Wait()
	return slices.Concat(findings...)
}

func (f Fingerprints) compare(node string, other Fingerprints) (findings []doctor.Finding) {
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
