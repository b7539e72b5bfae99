package examine

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// sharedKeys has the public halves of the keys that all nodes must share, by their settings.
type sharedKeys map[string]ed25519.PublicKey

func sharedKeysOf(p process) sharedKeys {
	ring := p.cluster.auditRing.Load()
	if ring == nil || ring.Key() == nil {
		return nil
	}
	key := ring.Key()
	keys := sharedKeys{"audit.key": key.Public().(ed25519.PublicKey)}
	if seed, err := pseudonymSeed(p.Mask, key.Seed()); err == nil { // The exporters report a file that cannot be read.
		keys["mask.key"] = ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
	}
	return keys
}

func (k sharedKeys) compare(node string, other sharedKeys) (findings []doctor.Finding) {
	for _, setting := range slices.Sorted(maps.Keys(k)) {
		if theirs, isUsed := other[setting]; isUsed && !theirs.Equal(k[setting]) {
			findings = append(findings, doctor.Finding{
				Check: "keys", Level: doctor.Error, Problem: fmt.Sprintf("Node %s and this node use different keys as %s.", node, setting),
				Fix: "Give all nodes the same file, and restart them in turn. Add what payhub audit key prints to audit.pub.",
			})
		}
	}
	return findings
}

// replacedAuditKey reports a rotation that waits for this node's restart.
func replacedAuditKey(p process) []doctor.Finding {
	inUse := sharedKeysOf(p)["audit.key"]
	if inUse == nil || p.Audit.Key == "" {
		return nil
	}
	if inFile, err := ReadSigningKey(p.Audit.Key); err == nil && inUse.Equal(inFile.Public()) {
		return nil
	}
	return []doctor.Finding{{
		Check: "keys", Level: doctor.Warning, Problem: "The file of audit.key no longer has the key that the node signs with.",
		Fix: "Restart the nodes in turn to finish the rotation, or put the file back.",
	}}
}

// unloadedGossipKeys reports members that would come back from a restart with other keys than the cluster uses.
func (x examiner) unloadedGossipKeys(ctx context.Context) (findings []doctor.Finding) {
	engine := x.cluster.engine.Load()
	if engine == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fingerprintsTimeout)
	defer cancel()
	members, _ := engine.GossipKeys(ctx) // A single node has no gossip, and other checks report a member that is down.
	for _, m := range members {
		if len(m.Configured) > 0 && !hasSameKeys(m.Configured, m.InForce) {
			findings = append(findings, doctor.Finding{
				Check: "keys", Level: doctor.Warning, Fix: "Run payhub cluster gossip-keys --reload.",
				Problem: fmt.Sprintf("Node %s has other gossip keys in its files than in force, so a restart may cut it off.", m.Server),
			})
		}
	}
	return findings
}

// hasSameKeys ignores the order of the keys behind the first one, which only decrypt.
func hasSameKeys(configured, inForce []string) bool {
	set := func(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
	return slices.Equal(set(configured), set(inForce)) && configured[0] == inForce[0]
}
