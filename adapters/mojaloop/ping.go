package mojaloop

import (
	"encoding/json"
	"io"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// ping is the resource with which a scheme tests a DFSP's TLS and JWS in both directions. It is not part of FSPIOP and has no flow.
const ping fspiop.Resource = "ping"

const maxPingBytes = 4 << 10

type pingBody struct {
	RequestID string `json:"requestId"`
}

// postPing serves POST /ping. The switch learns of a signature that we cannot verify from an error callback, which is the result of its
// test. Any other sender with such a signature is rejected at once.
func postPing(s *Server, r *http.Request) *fspiop.Error {
	if r.Method != http.MethodPost {
		return fspiop.MethodNotAllowed(r.Method, ping)
	}
	source := r.Header.Get(fspiop.HeaderSource)
	if !fspiop.IsFSPID(source) {
		return fspiop.NewError(fspiop.CodeMissingElement, "the header fspiop-source is missing or has more than 32 characters")
	}
	var body pingBody
	text, err := io.ReadAll(io.LimitReader(r.Body, maxPingBytes))
	if err != nil || json.Unmarshal(text, &body) != nil || !fspiop.IsCorrelationID(fspiop.V2_0, body.RequestID) {
		return fspiop.NewError(fspiop.CodeValidation, "requestId is neither a UUID nor a ULID")
	}
	pong := message{
		method: http.MethodPut, resource: ping, path: "/" + body.RequestID, version: fspiop.V2_0, destination: source, body: body,
	}
	var problem *fspiop.Error
	if s.VerifyKeys != nil {
		problem = verifyWithFreshKeys(r.Context(), s, func() error { return jws.Verify(s.VerifyKeys, r.Method, "/ping", r.Header, text) })
	}
	switch {
	case problem == nil:
		s.sayAgain(pong)
	case FromHub(s.HubIDs, source):
		s.Log.Warn("the signature of the switch's ping is invalid", "error", problem)
		s.sayAgain(s.errorMessage(ping, pong.path, pong.version.String(), source, problem))
	default:
		return problem
	}
	return nil
}
