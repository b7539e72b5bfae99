package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
)

// listenScheme is the listener of payment schemes.
const listenScheme = "scheme"

// keyFolderLook is how often the folder of other participants' keys is looked at.
const keyFolderLook = 10 * time.Second

// startMojaloop makes each tenant of the scheme mojaloop a participant: it serves their jobs, and what the scheme's hub calls at
// scheme.listen, below /fspiop/{tenant}/ and, when there is one such tenant only, at the root.
func (n *node) startMojaloop(ctx context.Context, client *sdk.Client, box mojaloop.Inbox) error {
	all := mojaloop.Participants{}
	mux := http.NewServeMux()
	var last *mojaloop.Server
	for _, t := range n.Hub.Tenants {
		if t.Scheme != tenant.SchemeMojaloop {
			continue
		}
		p, err := n.participant(t)
		if err != nil {
			return failed("start", "hub.tenants: "+t.ID+": "+err.Error(), "")
		}
		all[t.ID] = p
		last = schemeServer(t, p, n.paymentStarter(), box)
		mux.Handle("/fspiop/"+t.ID+"/", http.StripPrefix("/fspiop/"+t.ID, last))
		n.onStop("participant "+t.ID, func(context.Context) error {
			p.Close()
			return nil
		})
	}
	if len(all) == 0 {
		return nil
	}
	if len(all) == 1 {
		mux.Handle("/", last)
	}
	if err := n.serveScheme(mux); err != nil {
		return err
	}
	return n.serveJobs(ctx, client, "mojaloop", mojaloop.Handlers(all, n.paymentStarter()))
}

// serveScheme serves what the scheme's hub calls. Its certificates are the scheme's: those of payhub's own clients do not count there, and
// the scheme's count nowhere else.
func (n *node) serveScheme(handler http.Handler) error {
	var security *tls.Config
	if s := n.Scheme.Security; s.CA != "" {
		source, err := n.certificates("scheme", config.Certificates{Cert: s.Cert, Key: s.Key, CA: s.CA})
		if err != nil {
			return err
		}
		security = forOutsiders(source, tls.RequireAndVerifyClientCert)
		if len(s.Names) > 0 {
			handler = onlyNamed("scheme.security.names", s.Names, handler)
		}
	}
	if _, err := n.schemeAddress(); err != nil {
		return err
	}
	n.serveSecured(listenScheme, handler, security)
	return nil
}

// schemeAddress is where schemes reach this node; it is bound when it is first asked for. Only the scheme that dev simulates does
// without scheme.listen: it is told a free port.
func (n *node) schemeAddress() (string, error) {
	if n.listeners[listenScheme] == nil {
		if err := n.listeners.bind(listenScheme, cmp.Or(n.Scheme.Listen, "127.0.0.1:0")); err != nil {
			return "", err
		}
	}
	return n.listeners[listenScheme].Addr().String(), nil
}

// participant makes a tenant's part in the scheme of its configuration.
func (n *node) participant(t config.Tenant) (*mojaloop.Participant, error) {
	m := t.Mojaloop
	o := mojaloop.Options{
		Tenant: t.ID, FSPID: m.FSPID, Hub: m.Hub, HubIDs: m.HubIDs, Version: fspiop.ParseVersion(cmp.Or(m.Version, "1.1")),
		Reserve: m.Reserve, Times: timesOf(t), Log: n.log,
		Tolerance: mojaloop.Tolerance{UnsignedParties: m.UnsignedParties, MaxFeePercent: m.MaxFeePercent},
		OAuth:     mojaloop.OAuth{TokenURL: m.OAuth.TokenURL, ClientID: m.OAuth.ClientID, ClientSecret: m.OAuth.ClientSecret},
		Flows: mojaloop.Flows{
			Party: flows.MojaloopParty, Quote: flows.MojaloopQuote, Transfer: flows.MojaloopIncomingTransfer, TransactionRequest: flows.MojaloopRequest,
			PasswordEntry: flows.MojaloopPasswordEntry, Bulk: flows.MojaloopBulk,
		},
	}
	if m.ILP == "v4" {
		o.ILP = ilp.V4
	}
	if m.Passwords != "" {
		tell := notify.NewTeller(notify.Options{WebhookKey: []byte(n.Connectors.Webhook.Key)})
		o.SendPassword = func(ctx context.Context, p mojaloop.Password) error {
			return tell(ctx, m.Passwords, p.RequestID, "payer.password", p)
		}
	}
	var err error
	if o.Secret, err = n.fulfilmentSecret(t.ID, m.Secret); err != nil {
		return nil, err
	}
	if m.SignKey != "" {
		text, err := os.ReadFile(m.SignKey)
		if err != nil {
			return nil, fmt.Errorf("mojaloop.signKey: %w", err)
		}
		if o.SignKey, err = jws.ParsePrivateKey(text); err != nil {
			return nil, fmt.Errorf("mojaloop.signKey %s: %w", m.SignKey, err)
		}
	}
	if m.VerifyKeys != "" {
		if o.VerifyKeys, err = jws.OpenFolder(m.VerifyKeys, keyFolderLook, time.Now); err != nil {
			return nil, fmt.Errorf("mojaloop.verifyKeys: %w", err)
		}
	}
	hub, err := url.Parse(m.Hub)
	if err != nil {
		return nil, fmt.Errorf("mojaloop.hub: %w", err)
	}
	if o.TLS, err = n.certificatesFor("hub of "+t.ID, hub.Hostname(), m.TLS); err != nil {
		return nil, fmt.Errorf("mojaloop.tls: %w", err)
	}
	return mojaloop.NewParticipant(o)
}

// fulfilmentSecret is the configured one, or one that is made at the first start and kept beside the data: with another one, quotes
// that were given could not be fulfilled.
func (n *node) fulfilmentSecret(tenant, configured string) ([]byte, error) {
	if configured != "" {
		return []byte(configured), nil
	}
	file := filepath.Join(n.Engine.Data, "mojaloop-"+tenant+".secret")
	text, err := os.ReadFile(file)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	if n.clustered() {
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
