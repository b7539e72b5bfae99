package upgrade

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
)

// builtInFlows has the SHA-256 checksums of the retired flows, and of the flows of the three releases that did not mark their own.
//
//go:embed built_in_flows.sha256
var builtInFlows string

// IsBuiltIn reports whether a deployed version is the unchanged built-in flow of any release.
func IsBuiltIn(p *enginepb.LatestProcess) bool {
	if strings.HasPrefix(p.ResourceName, flows.BuiltInFolder) {
		return true
	}
	if slices.Contains(strings.Fields(builtInFlows), fmt.Sprintf("%x", p.Checksum)) {
		return true
	}
	flow, found := flows.Find(p.BpmnProcessId)
	if !found {
		return false
	}
	sum := sha256.Sum256(flow.BPMN())
	return bytes.Equal(p.Checksum, sum[:])
}
