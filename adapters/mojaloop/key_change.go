package mojaloop

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/connectors/sdk"
)

// signatureResendDelay is the wait after the switch has rejected a new key.
const signatureResendDelay = 5 * time.Second

var errKeyChanges = errors.New("the scheme is learning our new signing key")

func signingOf(p *Participant) jws.Signing {
	if p.Signing != nil {
		return p.Signing()
	}
	return jws.Signing{Key: p.SignKey}
}

// sendSigned sends a message so that it survives a change of our key.
//
// A request waits until the change is over, because the switch forwards a transfer only once, even if the payee rejects its signature.
// A response cannot wait, and its duplicate is harmless, so it is sent with each key.
func sendSigned(ctx context.Context, p *Participant, m message, uri string, body []byte) (delivery, error) {
	if m.method == http.MethodGet {
		return p.sendOnce(ctx, m, uri, body, nil)
	}
	signing := signingOf(p)
	if mustWait(signing, m) {
		return notSent, &sdk.Busy{After: max(signing.Wait, time.Second), Cause: errKeyChanges}
	}
	if len(body) == 0 && signing.Key != nil { // Mojaloop's library verifies no signature without a body, even that of a DELETE
		body = []byte("{}")
	}
	what, err := p.sendOnce(ctx, m, uri, body, signing.Key)
	rejected := codeOf(err) == fspiop.CodeInvalidSignature
	if signing.Other != nil && what == accepted && m.method != http.MethodDelete {
		_, _ = p.sendOnce(ctx, m, uri, body, signing.Other) // the switch has the message, whatever becomes of this copy
	}
	if signing.Other != nil && rejected {
		what, err = p.sendOnce(ctx, m, uri, body, signing.Other)
	}
	if signing.Recent && codeOf(err) == fspiop.CodeInvalidSignature {
		return notSent, &sdk.Busy{After: signatureResendDelay, Cause: errKeyChanges}
	}
	return what, err
}

func mustWait(signing jws.Signing, m message) bool {
	if signing.Wait == 0 {
		return false
	}
	if signing.Key == nil {
		return true
	}
	hasQuote := m.resource == fspiop.Transfers || m.resource == fspiop.FXTransfers
	drains := signing.Draining && hasQuote
	return m.method == http.MethodPost && !drains
}

// rejectsNewKey reports whether a callback only says that a peer does not have our new key yet. Such an error decides nothing: a
// request for a quote is sent again, and a response was also sent with the other key.
func rejectsNewKey(s *Server, r *request) bool {
	movesNoMoney := r.Resource == fspiop.Quotes || r.Resource == fspiop.FXQuotes || r.Resource == fspiop.Parties
	if !r.IsError || !movesNoMoney || !signingOf(s.Participant).Recent {
		return false
	}
	code, _ := r.errorCode() // the handler rejects an invalid body
	return code == fspiop.CodeInvalidSignature
}
