package examine

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// SharedKeys has the public halves of the keys that all nodes must share, by their settings.
type SharedKeys map[string]ed25519.PublicKey

// SharedKeysOf returns nil for a node without an audit key.
func SharedKeysOf(auditKey ed25519.PrivateKey, masking config.Mask) SharedKeys {
	if auditKey == nil {
		return nil
	}
	keys := SharedKeys{"audit.key": auditKey.Public().(ed25519.PublicKey)}
	if seed, err := exporters.PseudonymSeed(masking, auditKey.Seed()); err == nil { // The exporters report a file that cannot be read.
		keys["mask.key"] = ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
	}
	return keys
}

// Compare reports the keys in which another node differs.
func (k SharedKeys) Compare(node string, other SharedKeys) (findings []doctor.Finding) {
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

// ReplacedAuditKey reports a rotation that waits for this node's restart.
func ReplacedAuditKey(inUse ed25519.PrivateKey, file string) []doctor.Finding {
	if inUse == nil || file == "" {
		return nil
	}
	if inFile, err := signingkey.Read(file); err == nil && inUse.Equal(inFile) {
		return nil
	}
	return []doctor.Finding{{
		Check: "keys", Level: doctor.Warning, Problem: "The file of audit.key no longer has the key that the node signs with.",
		Fix: "Restart the nodes in turn to finish the rotation, or put the file back.",
	}}
}

// unloadedGossipKeys reports members that would come back from a restart with other keys than the cluster uses.
func (x Node) unloadedGossipKeys(ctx context.Context) (findings []doctor.Finding) {
	engine := x.Local
	if engine == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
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
