package mojaloop

import (
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// rejectionTTL is how long a version stays rejected. It is then tried again, because the switch may have been upgraded.
const rejectionTTL = time.Hour

// errUnacceptable is HTTP 406: the switch does not support the version for this resource, and the message had no effect.
type errUnacceptable struct {
	errRefused
	supported []fspiop.Version // empty if the response names none
}

// Unwrap returns the rejection, which stands if no other version is left.
func (e errUnacceptable) Unwrap() error { return e.errRefused }

// supportedVersions reads the body of a 406. The API defines an object around the extensions, and some services send a bare array.
func supportedVersions(body []byte) (versions []fspiop.Version) {
	var response struct {
		ErrorInformation struct{ ExtensionList json.RawMessage }
	}
	var list fspiop.ExtensionList
	_ = json.Unmarshal(body, &response) // an unreadable body names no versions
	if json.Unmarshal(response.ErrorInformation.ExtensionList, &list) != nil {
		_ = json.Unmarshal(response.ErrorInformation.ExtensionList, &list.Extension)
	}
	for _, e := range list.Extension {
		if version := fspiop.ParseVersion(e.Key + "." + e.Value); !version.IsZero() {
			versions = append(versions, version)
		}
	}
	return versions
}

// rejectedVersions remembers which versions the switch has rejected for each resource. It is safe for concurrent use.
type rejectedVersions struct {
	mu       sync.Mutex
	rejected map[resourceVersion]time.Time
}

type resourceVersion struct {
	resource fspiop.Resource
	version  fspiop.Version
}

// choose returns the first candidate that the switch has not rejected recently.
func (n *rejectedVersions) choose(resource fspiop.Resource, candidates []fspiop.Version, now time.Time) (fspiop.Version, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, version := range candidates {
		at, rejected := n.rejected[resourceVersion{resource, version}]
		if !rejected || now.Sub(at) >= rejectionTTL {
			return version, true
		}
	}
	return candidates[0], false
}

// reject records a 406 for the version that was sent, and for every version that the response does not list.
func (n *rejectedVersions) reject(resource fspiop.Resource, sent fspiop.Version, supported []fspiop.Version, now time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.rejected == nil {
		n.rejected = map[resourceVersion]time.Time{}
	}
	for _, version := range fspiop.Versions() {
		switch {
		case version == sent, len(supported) > 0 && !slices.Contains(supported, version):
			n.rejected[resourceVersion{resource, version}] = now
		case len(supported) > 0:
			delete(n.rejected, resourceVersion{resource, version})
		}
	}
}

// candidateVersions returns the versions that can express a message: its own, and then the others from the newest to the oldest.
func candidateVersions(p *Participant, m message) []fspiop.Version {
	oldest := fspiop.V1_0
	if put, isPut := m.body.(fspiop.TransfersPut); isPut && put.TransferState == fspiop.StateReserved {
		oldest = fspiop.V1_1 // 1.0 has no PATCH to end the reservation
	}
	if speaksISO(p, m.resource) || slices.Contains([]fspiop.Resource{fspiop.Services, fspiop.FXQuotes, fspiop.FXTransfers}, m.resource) {
		oldest = fspiop.V2_0
	}
	candidates := []fspiop.Version{m.version}
	for _, version := range slices.Backward(fspiop.Versions()) {
		if version != m.version && version.AtLeast(oldest) {
			candidates = append(candidates, version)
		}
	}
	return candidates
}
