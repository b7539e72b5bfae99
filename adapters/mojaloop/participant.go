package mojaloop

import (
	"cmp"
	"context"
	"crypto"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/deadpeer"
)

// minSecret is the least length of a secret, in bytes: that of the hash made with it.
const minSecret = 32

// Options are a tenant's part in a scheme.
type Options struct {
	Tenant  string         // our name for it
	FSPID   string         // the scheme's name for it; empty is Tenant
	Hub     string         // base URL of the scheme's hub
	HubIDs  []string       // the names that the hub itself sends under; empty takes those of Mojaloop's own, see FromHub
	Version fspiop.Version // that is spoken when we begin; zero is 1.1. Answers are in the version that was asked for
	ILP     ilp.Version    // of the packets in quotes that we give; zero is 1
	// ISO20022 selects that message format instead of FSPIOP. It implies version 2.0 and ILP v4.
	ISO20022 bool

	// Secret is what fulfilments are made with: at least 32 bytes that never change, else quotes given before cannot be fulfilled.
	Secret []byte
	// SignKey signs what is sent; nil signs nothing. VerifyKeys are the others' keys; nil verifies nothing.
	SignKey    crypto.Signer
	VerifyKeys jws.Keys
	// Signing replaces SignKey with a key that rotates. It is called for every message.
	Signing func() jws.Signing
	// RefreshKeys updates VerifyKeys before a signature is rejected. It may be nil.
	RefreshKeys func(context.Context) error
	// TLS is for connections to the hub; nil is the system's default.
	TLS *tls.Config
	// OAuth gets a bearer token for the hub's gateway; zero sends none.
	OAuth OAuth

	Reserve     bool          // answer RESERVED and credit after PATCH, where the version has it
	QuoteExpiry time.Duration // of a quote that we give; 0 is 5 min
	Timeout     time.Duration // of one HTTP call; 0 is 10 s

	Tolerance

	// SendPassword has a customer get a one-time password; nil when there is no way to. Then customers agree to requests to pay by themselves,
	// also to those that want a password. An error says that it may not have been sent.
	SendPassword func(context.Context, Password) error
	// PasswordAccepted is called with the id of a request to pay whose right password was entered, before its flow learns of that. It
	// may be nil.
	PasswordAccepted func(ctx context.Context, requestID string) error

	Flows    Flows
	Fallback Fallback         // required
	Times    contract.Times   // limits that what the scheme starts begins with
	Log      *slog.Logger     // nil is slog.Default()
	Now      func() time.Time // nil is time.Now
}

// Tolerance is what a participant accepts from other DFSPs.
type Tolerance struct {
	// UnsignedParties accepts PUT /parties without a signature although VerifyKeys is set.
	UnsignedParties bool
	// MaxFeePercent limits the fee that a payee may add to a RECEIVE amount; 0 is 10.
	MaxFeePercent int
}

// Flows are the process ids that the scheme's requests start. An empty TransactionRequest, PasswordEntry or Bulk refuses those requests as not
// implemented. A hub leaves Transfer empty, because its engine applies the tenant's binding.
type Flows struct {
	Party, Quote, Transfer, TransactionRequest, PasswordEntry, Bulk string
}

// Participant is a tenant as a DFSP of a scheme. It is safe for concurrent use.
type Participant struct {
	Options
	// FXProviders are used before the scheme is queried for one. Set them before the participant is used.
	FXProviders []FXProvider
	// Paused reports whether the scheme's rail is paused, for the [Fallback]. It may be nil. Set it before the participant is used.
	Paused func(context.Context) bool
	// NeverReserve makes payments with legs respond COMMITTED. Set it before the participant is used.
	NeverReserve bool
	// HasOwnFlows records the lookups that name no DFSP too, so that a flow which is not built in is checked against named ones. Set it
	// before the participant is used.
	HasOwnFlows bool
	rejections

	legs   *railServer // nil unless payments with legs are served
	client *http.Client
	tokens *tokens
	hub    string

	versions rejectedVersions
	omitted  sync.Map // the fields that ISO 20022 could not carry, which are logged once each
	// mixedLookups is true once a response about a party may belong to a lookup that names a DFSP. Until then payments save a read.
	mixedLookups atomic.Bool

	// background are callbacks that are said again: at most so many at a time as fit into room, until life ends.
	background sync.WaitGroup
	room       chan struct{}
	life       context.Context
	end        context.CancelFunc
}

// mostSaidAgain bounds the callbacks that are said again at the same time.
const mostSaidAgain = 64

// NewParticipant checks the options. Close it at the end.
func NewParticipant(o Options) (*Participant, error) {
	if err := o.applyFormat(); err != nil {
		return nil, err
	}
	o.FSPID = cmp.Or(o.FSPID, o.Tenant)
	o.Version = cmp.Or(o.Version, fspiop.V1_1)
	o.ILP = cmp.Or(o.ILP, ilp.V1)
	o.QuoteExpiry = cmp.Or(o.QuoteExpiry, 5*time.Minute)
	o.Timeout = cmp.Or(o.Timeout, 10*time.Second)
	o.Log = cmp.Or(o.Log, slog.Default()).With("tenant", o.Tenant)
	if o.Now == nil {
		o.Now = time.Now
	}
	hub, err := url.Parse(o.Hub)
	switch {
	case o.Tenant == "":
		return nil, errors.New("mojaloop: a participant needs a tenant")
	case o.Fallback == nil:
		return nil, errors.New("mojaloop: a participant needs a fallback")
	case !fspiop.IsFSPID(o.FSPID):
		return nil, fmt.Errorf("mojaloop: fspId %q of tenant %s must have 1 to 32 characters", o.FSPID, o.Tenant)
	case err != nil || hub.Host == "":
		return nil, fmt.Errorf("mojaloop: the hub of tenant %s must be an address such as https://hub.example, and is %q", o.Tenant, o.Hub)
	case len(o.Secret) < minSecret:
		return nil, fmt.Errorf("mojaloop: the secret of tenant %s must have at least %d bytes", o.Tenant, minSecret)
	}
	transport := deadpeer.Transport()
	transport.TLSClientConfig, transport.MaxIdleConnsPerHost, transport.MaxConnsPerHost = o.TLS, 64, 256
	p := &Participant{Options: o, hub: strings.TrimSuffix(o.Hub, "/"), client: &http.Client{
		Transport: transport, Timeout: o.Timeout,
		// A redirect is never followed (API Table 4): the request was for the hub.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	p.rejections.hubIDs = o.HubIDs
	p.room = make(chan struct{}, mostSaidAgain)
	p.life, p.end = context.WithCancel(context.Background())
	p.tokens = newTokens(o.OAuth, p.client, o.Now)
	return p, nil
}

// Close ends what is being said again, and the connections to the hub.
func (p *Participant) Close() {
	p.end()
	p.background.Wait()
	p.client.CloseIdleConnections()
}

// Participants are those of one hub, by tenant.
type Participants map[string]*Participant
