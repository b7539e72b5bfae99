// Package guard authenticates the callers of the gRPC, HTTP and management listeners, and applies the rules of package auth
// before a handler runs. It accepts client certificates, OIDC tokens, API keys and console sessions side by side.
package guard

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// No token may have the name of this process, or one of an API key.
const processName, keyNamePrefix = "payhub", auth.KeyPrefix

// Config says which credentials a guard accepts.
type Config struct {
	Policy *auth.Policy
	// OIDC is nil if tokens are not accepted.
	OIDC *OIDC
	// KeyFile holds API keys and CRLFile certificate revocation lists. Both are optional, and are reloaded when they change.
	KeyFile, CRLFile string
	// RPCRate is in gRPC calls a second for each caller except a hub; 0 is no limit.
	RPCRate int
	Log     *slog.Logger
}

// Guard is safe for concurrent use.
type Guard struct {
	inForce   atomic.Pointer[policyInForce]
	provider  *provider
	sessions  *sessions
	keys      *watched[keyIndex]
	issued    issuedKeys
	revoked   *watched[revocations]
	token     string // of the hub and connectors in this process
	process   *auth.Subject
	rates     *httpguard.Buckets // nil without a limit
	approvals atomic.Pointer[Approvals]
	starts    atomic.Pointer[StartCheck]
	moneyJobs atomic.Pointer[[]string]

	// Trail records administrative actions and denials.
	Trail *Trail
}

// New reads the files of a configuration. It does not call the identity provider, so a node starts while that is down.
func New(c Config) (g *Guard, err error) {
	g = &Guard{
		Trail: newTrail(c.Log),
		token: rand.Text(), process: auth.NewSubject(processName, "process", auth.Assignment{Role: auth.Hub}),
	}
	g.process.Internal = true
	g.SetPolicy(c.Policy)
	if c.RPCRate > 0 {
		g.rates = httpguard.NewBuckets(c.RPCRate)
	}
	if g.keys, err = watch(c.KeyFile, indexKeys, c.Log); err != nil {
		return nil, fmt.Errorf("apiKeys: %w", err)
	}
	if g.keys != nil {
		g.keys.changed = g.Trail.recordKeyChanges
	}
	if g.revoked, err = watch(c.CRLFile, parseRevocations, c.Log); err != nil {
		return nil, fmt.Errorf("crl: %w", err)
	}
	if c.OIDC == nil {
		return g, nil
	}
	if g.provider, err = newProvider(*c.OIDC, g.Policy, c.Log); err != nil {
		return nil, err
	}
	if c.OIDC.ClientID != "" {
		g.sessions, err = newSessions(g.provider, g.Trail)
	}
	return g, err
}

// Policy returns the policy in force.
func (g *Guard) Policy() *auth.Policy { return g.inForce.Load().policy }

type policyInForce struct {
	policy  *auth.Policy
	tenants []string
}

// SetPolicy replaces the policy for all further requests. An open stream ends within recheckInterval if its caller's grants change.
func (g *Guard) SetPolicy(p *auth.Policy) {
	g.inForce.Store(&policyInForce{p, slices.Collect(maps.Keys(p.Lists.Clients))})
}

// ProcessToken is the bearer token of the hub and connectors in this process. No other node accepts it.
func (g *Guard) ProcessToken() string { return g.token }

var (
	errNoCredential = errors.New("no credential was sent")
	// errProviderDown means that a credential cannot be judged, so the caller should repeat the request with it.
	errProviderDown = errors.New("the identity provider is not reachable")
)

// authenticate returns the subject of an Authorization header, or else of the connection's certificate. An invalid header is never
// made good by a certificate.
func (g *Guard) authenticate(ctx context.Context, state *tls.ConnectionState, authorization []string) (*auth.Subject, error) {
	// This comes first, because the node's own connection outlives the certificate that opened it.
	if len(authorization) == 1 && subtle.ConstantTimeCompare([]byte(authorization[0]), []byte("Bearer "+g.token)) == 1 {
		return g.process, nil
	}
	var certificate *x509.Certificate
	if state != nil && len(state.VerifiedChains) > 0 {
		certificate = state.VerifiedChains[0][0]
		if g.revoked.get().cover(state.VerifiedChains[0]) {
			return nil, fmt.Errorf("the certificate of %q is revoked", certificate.Subject.CommonName)
		}
	}
	switch {
	case len(authorization) > 0 && (g.provider != nil || g.keys != nil): // under plain mTLS the header may be a proxy's
		return g.bearer(ctx, authorization)
	case certificate != nil:
		return g.Policy().Certificate(certificate.Subject.CommonName), nil
	}
	return nil, errNoCredential
}

func (g *Guard) bearer(ctx context.Context, authorization []string) (*auth.Subject, error) {
	scheme, token, _ := strings.Cut(authorization[0], " ")
	switch {
	case len(authorization) > 1 || !strings.EqualFold(scheme, "Bearer") || token == "":
		return nil, errors.New("the request needs one Authorization header with a Bearer token")
	case strings.HasPrefix(token, keyPrefix) || g.provider == nil:
		return g.keySubject(ctx, token)
	}
	return g.provider.subject(ctx, token)
}

// recheckInterval is how long a stream may outlive its credential.
const recheckInterval = 10 * time.Second

// whileValid returns a context that ends when a credential expires, is revoked, or no longer has the grants of a subject.
func whileValid(ctx context.Context, was *auth.Subject, authenticate func() (*auth.Subject, error)) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		tick := time.NewTicker(recheckInterval)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				now, err := authenticate()
				if err == nil && !reflect.DeepEqual(now.Grants, was.Grants) {
					err = errors.New("its roles have changed")
				}
				if err != nil {
					cancel(fmt.Errorf("%w: %w", errLapsed, err))
				}
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

var errLapsed = errors.New("the stream's credential is no longer valid")
