// Package participant opens a tenant's client of a Mojaloop switch from its settings, with its keys and its secret.
package participant

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/rules/consent"
)

// Node is what a participant needs of its node.
type Node struct {
	connect.Node
	// Client is nil if the participant will serve no request.
	Client   *sdk.Client
	Metrics  Metrics
	Fallback mojaloop.Fallback
	// Background runs a function until the node stops.
	Background func(func(context.Context))
	// OnWarnings adds a source to the node's health.
	OnWarnings func(func() []string)
}

// Metrics are those of the participants, by tenant.
type Metrics interface {
	DebitCapRejections(tenant string) (count func())
	SigningKey(tenant string, status func() (created time.Time, isFailing bool))
}

// Open opens a tenant's client of the switch.
func Open(n Node, t tenant.Tenant) (*mojaloop.Participant, error) {
	m := t.Mojaloop
	o := mojaloop.Options{
		Tenant: t.ID, FSPID: m.FSPID, Hub: m.Hub, HubIDs: m.HubIDs, Version: fspiop.ParseVersion(m.Version),
		Reserve: m.Reserve != nil && *m.Reserve, Times: t.FlowTimes(), Log: n.Log, ISO20022: m.Format == tenant.FormatISO20022,
		Fallback:  n.Fallback,
		Tolerance: mojaloop.Tolerance{UnsignedParties: m.UnsignedParties, MaxFeePercent: m.MaxFeePercent},
		OAuth:     mojaloop.OAuth{TokenURL: m.OAuth.TokenURL, ClientID: m.OAuth.ClientID, ClientSecret: m.OAuth.ClientSecret},
		Flows: mojaloop.Flows{
			Party: flows.MojaloopParty, Quote: flows.MojaloopQuote, TransactionRequest: flows.MojaloopRequest,
			PasswordEntry: flows.MojaloopPasswordEntry, Bulk: flows.MojaloopBulk,
		},
	}
	o.PasswordAccepted = func(ctx context.Context, request string) error {
		return consent.Record(ctx, n.Client, t.ID, request)
	}
	if m.ILP == "v4" {
		o.ILP = ilp.V4
	}
	if m.Passwords != "" {
		post := notify.NewTeller(notify.Options{WebhookKey: []byte(n.Connectors.Webhook.Key)})
		o.SendPassword = func(ctx context.Context, p mojaloop.Password) error {
			return post(ctx, m.Passwords, p.RequestID, "payer.password", p)
		}
	}
	var err error
	if o.Secret, err = fulfilmentSecret(n, t.ID, m.Secret); err != nil {
		return nil, err
	}
	if err := openKeys(n, t, &o); err != nil {
		return nil, err
	}
	hub, err := url.Parse(m.Hub)
	if err != nil {
		return nil, fmt.Errorf("mojaloop.hub: %w", err)
	}
	if o.TLS, err = n.ClientTLS("hub of "+t.ID, hub.Hostname(), m.TLS); err != nil {
		return nil, fmt.Errorf("mojaloop.tls: %w", err)
	}
	p, err := mojaloop.NewParticipant(o)
	if err != nil {
		return nil, err
	}
	n.OnClose(p.Close)
	p.NeverReserve, p.HasOwnFlows = m.Reserve != nil && !*m.Reserve, len(t.Flows) > 0
	p.DebitCapReached = n.Metrics.DebitCapRejections(t.ID)
	for _, provider := range m.FXProviders {
		p.FXProviders = append(p.FXProviders, mojaloop.FXProvider(provider))
	}
	return p, nil
}

// fulfilmentSecret returns the configured secret, or else one that the first start generates in the data folder. It must never change,
// or earlier quotes could not be fulfilled.
func fulfilmentSecret(n Node, tenant, configured string) ([]byte, error) {
	if configured != "" {
		return []byte(configured), nil
	}
	file := filepath.Join(n.Engine.Data, "mojaloop-"+tenant+".secret")
	text, err := os.ReadFile(file)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	if n.Clustered() {
		return nil, errors.New("mojaloop.secret is empty: the nodes of a cluster need the same one, of at least 32 bytes")
	}
	fresh := make([]byte, 32)
	if _, err := rand.Read(fresh); err != nil {
		return nil, err
	}
	secret := []byte(hex.EncodeToString(fresh))
	if err := os.MkdirAll(n.Engine.Data, 0o700); err != nil {
		return nil, err
	}
	return secret, os.WriteFile(file, secret, 0o600)
}
