package mojaloop

import (
	"crypto"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// verify checks a request's signature, with the deviations of Mojaloop's own software.
func (s *Server) verify(r *http.Request, uri string, path fspiop.Path, body []byte) error {
	if s.VerifyKeys == nil || !jws.MustSign(r.Method) || unverifiable(s, r, path) {
		return nil
	}
	// The reference SDK does not sign PUT /parties by default. A signature that is there is still verified.
	if s.UnsignedParties && path.Resource == fspiop.Parties && r.Header.Get(fspiop.HeaderSignature) == "" {
		return nil
	}
	err := jws.Verify(withOwnKeys{s.Participant}, r.Method, uri, r.Header, body)
	if err == nil || !FromHub(s.HubIDs, r.Header.Get(fspiop.HeaderSource)) {
		return err
	}
	if jws.Verify(s.VerifyKeys, r.Method, switchURI(r, uri, path), r.Header, body) == nil {
		return nil
	}
	return err
}

// withOwnKeys adds the participant's own keys to those of the others. The switch forwards our messages to us if the payee is our customer.
type withOwnKeys struct{ *Participant }

// Keys implements jws.Keys.
func (p withOwnKeys) Keys(fspID string) []crypto.PublicKey {
	keys := slices.Clip(p.VerifyKeys.Keys(fspID))
	if fspID != p.FSPID {
		return keys
	}
	signing := signingOf(p.Participant)
	for _, own := range []crypto.Signer{signing.Key, signing.Other} {
		if own != nil {
			keys = append(keys, own.Public())
		}
	}
	return keys
}

// switchURI is the URI with which Mojaloop's services sign a callback to uri. The bulk adapter puts our FSP id in front. The
// lookup service leaves out a part, and none of its callbacks can move money.
func switchURI(r *http.Request, uri string, path fspiop.Path) string {
	switch {
	case path.Resource == fspiop.BulkTransfers && strings.HasSuffix(r.Header.Get(fspiop.HeaderURI), uri):
		return r.Header.Get(fspiop.HeaderURI)
	case path.Resource == fspiop.Participants && len(path.Rest) == 1:
		return "/" + string(fspiop.Participants)
	case path.Resource == fspiop.Participants:
		return strings.TrimSuffix(uri, "/error")
	case path.Resource == fspiop.Parties && path.IsError && len(path.Rest) == 3:
		return strings.TrimSuffix(uri, path.Rest[2]+"/error") + "/error" // the sub-id is empty
	}
	return uri
}

// unverifiable reports whether a request is the switch's error about a request to pay, which Mojaloop's service does not sign. Such an
// error is acknowledged and decides nothing: the flow queries the payer's DFSP, whose response is signed.
func unverifiable(s *Server, r *http.Request, path fspiop.Path) bool {
	return s.VerifyKeys != nil && path.Resource == fspiop.TransactionRequests && path.IsError &&
		r.Header.Get(fspiop.HeaderSignature) == "" && FromHub(s.HubIDs, r.Header.Get(fspiop.HeaderSource))
}
