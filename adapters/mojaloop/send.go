package mojaloop

import (
	"bytes"
	"context"
	"crypto"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/iso20022"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/connectors/sdk"
	httpwire "github.com/payhub/payhub/internal/wire"
)

// message is what is sent to the hub.
type message struct {
	method      string
	resource    fspiop.Resource
	path        string // below the resource, escaped, with a leading slash; or ""
	version     fspiop.Version
	destination string // fspId, "" when it is not known
	body        any    // nil for GET

	// Only ISO 20022 uses these, and both are optional.
	echo    json.RawMessage // request.echo of the quote's request for its response, and of that response for the transfer
	created time.Time       // the same for every attempt
}

// delivery is what became of sending.
type delivery int

const (
	accepted delivery = iota // the hub has it
	refused                  // the hub said no: it has no effect
	unknown                  // the hub may have it
	notSent                  // the hub surely does not have it
)

// errRefused is why the hub said no.
type errRefused struct{ problem *fspiop.Error }

// Error is the hub's code and ours words for what it answered.
func (e errRefused) Error() string { return e.problem.Error() }

// send sends a message once. err is nil only when it was accepted, and an errRefused when it was refused.
func (p *Participant) send(ctx context.Context, m message) (delivery, error) {
	uri, body, err := encodeMessage(p, m)
	if errors.As(err, new(errRefused)) {
		return refused, err
	}
	if err != nil {
		return notSent, err
	}
	candidates := candidateVersions(p, m)
	m.version, _ = p.versions.choose(m.resource, candidates, p.Now())
	for {
		d, err := sendSigned(ctx, p, m, uri, body)
		if errors.Is(err, errUnauthorized) { // the token may have ended before its time
			d, err = sendSigned(ctx, p, m, uri, body)
		}
		var unacceptable errUnacceptable
		if !errors.As(err, &unacceptable) {
			return d, err
		}
		p.versions.reject(m.resource, m.version, unacceptable.supported, p.Now())
		candidates = slices.DeleteFunc(candidates, func(v fspiop.Version) bool { return v == m.version })
		if len(candidates) == 0 {
			return d, err
		}
		next, found := p.versions.choose(m.resource, candidates, p.Now())
		if !found {
			return d, err
		}
		p.Log.Info("the switch rejects an API version; using another", "resource", m.resource, "rejected", m.version, "version", next)
		m.version = next
	}
}

var errUnauthorized = errors.New("the hub does not accept our credentials (401)")

func (p *Participant) sendOnce(ctx context.Context, m message, uri string, body []byte, key crypto.Signer) (delivery, error) {
	r, err := http.NewRequestWithContext(ctx, m.method, p.hub+uri, bytes.NewReader(body))
	if err != nil {
		return notSent, err
	}
	fspiop.SetHeaders(r.Header, m.method, m.resource, m.version, p.FSPID, m.destination, p.Now())
	if speaksISO(p, m.resource) {
		iso20022.EncodeHeaders(r.Header)
	}
	token, err := p.tokens.token(ctx)
	if err != nil {
		return notSent, err
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if key != nil {
		path, _, _ := strings.Cut(uri, "?")
		if err := jws.Sign(key, m.method, path, r.Header, body); err != nil {
			return notSent, err
		}
	}
	answer, err := httpwire.Do(p.client, r)
	switch {
	case httpwire.IsNotSent(err):
		return notSent, fmt.Errorf("%s %s: %w", m.method, m.resource, err)
	case err != nil:
		return unknown, fmt.Errorf("%s %s: %w", m.method, m.resource, err)
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<20)) // only to say why; the status is what counts
	if answer.StatusCode == http.StatusUnauthorized && token != "" {
		p.tokens.forget(token)
		return notSent, errUnauthorized
	}
	return judge(m, answer, text)
}

// judge says what the hub's status means (API Table 4).
func judge(m message, answer *http.Response, text []byte) (delivery, error) {
	status := answer.StatusCode
	what := fmt.Sprintf("%s %s: the switch responded with %s", m.method, m.resource, answer.Status)
	switch {
	case status >= 200 && status < 300:
		return accepted, nil
	case status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable && answer.Header.Get("Retry-After") != "":
		seconds, _ := strconv.Atoi(answer.Header.Get("Retry-After"))
		return notSent, &sdk.Busy{After: time.Duration(max(seconds, 1)) * time.Second, Cause: errors.New(what)}
	case status >= 500 || status == http.StatusRequestTimeout:
		return unknown, errors.New(what)
	}
	problem := fspiop.NewError(fspiop.CodeClientError, what)
	if e, wrong := fspiop.DecodeError(m.version, text); wrong == nil {
		problem.Code = e.ErrorInformation.ErrorCode
	}
	if status == http.StatusNotAcceptable {
		problem.Code = fspiop.CodeUnacceptableVersion
		return refused, errUnacceptable{errRefused{problem}, supportedVersions(text)}
	}
	return refused, errRefused{problem}
}
