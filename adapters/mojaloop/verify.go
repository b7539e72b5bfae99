package mojaloop

import (
	"net/http"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// verify checks a request's signature, with the two deviations of Mojaloop's own software.
func (s *Server) verify(r *http.Request, uri string, path fspiop.Path, body []byte) error {
	if s.VerifyKeys == nil || !jws.MustSign(r.Method) {
		return nil
	}
	// The reference SDK does not sign PUT /parties by default. A signature that is there is still verified.
	if s.UnsignedParties && path.Resource == fspiop.Parties && r.Header.Get(fspiop.HeaderSignature) == "" {
		return nil
	}
	err := jws.Verify(s.VerifyKeys, r.Method, uri, r.Header, body)
	if err == nil || path.Resource != fspiop.Participants || !FromHub(s.HubIDs, r.Header.Get(fspiop.HeaderSource)) {
		return err
	}
	// The account lookup service signs its callback with the URI of the request that it responds to.
	requested := strings.TrimSuffix(uri, "/error")
	if len(path.Rest) == 1 {
		requested = "/" + string(fspiop.Participants)
	}
	if jws.Verify(s.VerifyKeys, r.Method, requested, r.Header, body) == nil {
		return nil
	}
	return err
}
