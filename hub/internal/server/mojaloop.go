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
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// openMojaloop serves the tenants of the scheme mojaloop. The switch calls them at scheme.listen, below /fspiop/{tenant}/, and also at
// the root if there is only one.
func openMojaloop(h *Host, tenants []tenant.Tenant) (Scheme, error) {
	all, err := participantsOf(h, tenants, func(t tenant.Tenant) bool { return t.Scheme == tenant.SchemeMojaloop })
	if err != nil || len(all) == 0 {
		return Scheme{}, err
	}
	mux := http.NewServeMux()
	for _, t := range tenants {
		if p := all[t.ID]; p != nil {
			server := schemeServer(h, t, p)
			if err := serveSchemeRail(h, t, server); err != nil {
				return Scheme{}, err
			}
			var handler http.Handler = server
			if h.Outdated[t.ID] != nil && p.VerifyKeys == nil {
				handler = onlyOpenPayments(server)
			}
			mux.Handle("/fspiop/"+t.ID+"/", http.StripPrefix("/fspiop/"+t.ID, handler))
			if len(all) == 1 {
				mux.Handle("/", handler)
			}
		}
	}
	return Scheme{Handlers: mojaloop.Handlers(all, h.starter)}, serveScheme(h.node, h.listeners, mux)
}

// onlyOpenPayments is for a stopped tenant that verifies no signatures. In FSPIOP only a POST begins something, so it gets no new money,
// whichever flows receive its messages.
func onlyOpenPayments(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			httpguard.Reject(w, http.StatusServiceUnavailable, "the participant accepts no new payments until its settings are updated")
			return
		}
		next.ServeHTTP(w, r)
	})
}

// participantsOf returns the participants of the wanted tenants, which must be of the scheme mojaloop.
func participantsOf(h *Host, tenants []tenant.Tenant, wanted func(tenant.Tenant) bool) (all mojaloop.Participants, err error) {
	all = mojaloop.Participants{}
	for _, t := range tenants {
		if !wanted(t) {
			continue
		}
		if all[t.ID], err = h.participants[t.ID](); err != nil {
			return nil, connect.TenantFailure(t.ID, err)
		}
	}
	return all, nil
}

// serveScheme serves scheme.listen. It accepts only the scheme's certificates, which no other listener accepts.
func serveScheme(n *node, l *listeners, handler http.Handler) error {
	var security *tls.Config
	if s := n.Scheme.Security; s.CA != "" {
		source, err := openCertificates(n, "scheme", netconf.Certificates{Cert: s.Cert, Key: s.Key, CA: s.CA})
		if err != nil {
			return err
		}
		security = thirdPartyTLS(source, tls.RequireAndVerifyClientCert)
		served, saw := handler, watchPeerCertificate(n, "caller of scheme.listen")
		handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			saw(r.TLS)
			served.ServeHTTP(w, r)
		})
		if !slices.Contains(s.Names, config.AnyName) {
			handler = onlyNamed("scheme.security.names", s.Names, handler)
		}
	}
	if err := bindScheme(n, l); err != nil {
		return err
	}
	anyRoute := func(*http.Request) string { return "scheme.listen" }
	l.serveTLS(listenScheme, l.rejections.Watch(anyRoute, handler), security)
	return nil
}

// bindScheme binds the scheme listener, once. scheme.listen is empty only with the simulated scheme of dev, which is given a free port.
func bindScheme(n *node, l *listeners) error {
	if l.bound[listenScheme] != nil {
		return nil
	}
	return l.bind(listenScheme, cmp.Or(n.Scheme.Listen, "127.0.0.1:0"))
}

// onlyNamed serves only callers whose certificate has one of the common names of a setting. It is for the scheme listener, whose
// certificates are the scheme's and have no role.
func onlyNamed(setting string, names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 || !slices.Contains(names, r.TLS.VerifiedChains[0][0].Subject.CommonName) {
			httpguard.Reject(w, http.StatusForbidden, "the common name of the client certificate is not listed in "+setting)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// openParticipant opens a tenant's client of the switch. The host is nil if the participant will serve no request.
func openParticipant(n *node, t tenant.Tenant, h *Host) (*mojaloop.Participant, error) {
	m := t.Mojaloop
	o := mojaloop.Options{
		Tenant: t.ID, FSPID: m.FSPID, Hub: m.Hub, HubIDs: m.HubIDs, Version: fspiop.ParseVersion(m.Version),
		Reserve: m.Reserve != nil && *m.Reserve, Times: t.FlowTimes(), Log: n.log, ISO20022: m.Format == tenant.FormatISO20022,
		Tolerance: mojaloop.Tolerance{UnsignedParties: m.UnsignedParties, MaxFeePercent: m.MaxFeePercent},
		OAuth:     mojaloop.OAuth{TokenURL: m.OAuth.TokenURL, ClientID: m.OAuth.ClientID, ClientSecret: m.OAuth.ClientSecret},
		Flows: mojaloop.Flows{
			Party: flows.MojaloopParty, Quote: flows.MojaloopQuote, TransactionRequest: flows.MojaloopRequest,
			PasswordEntry: flows.MojaloopPasswordEntry, Bulk: flows.MojaloopBulk,
		},
	}
	o.PasswordAccepted = func(ctx context.Context, request string) error {
		return consent.Record(ctx, h.Client, t.ID, request)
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
	if o.TLS, err = clientTLS(n, "hub of "+t.ID, hub.Hostname(), m.TLS); err != nil {
		return nil, fmt.Errorf("mojaloop.tls: %w", err)
	}
	p, err := mojaloop.NewParticipant(o)
	if err != nil {
		return nil, err
	}
	n.onClose(p.Close)
	p.NeverReserve, p.HasOwnFlows = m.Reserve != nil && !*m.Reserve, len(t.Flows) > 0
	if n.telemetry != nil { // a check of the configuration has none
		p.DebitCapReached = n.telemetry.DebitCapRejections(t.ID)
	}
	for _, provider := range m.FXProviders {
		p.FXProviders = append(p.FXProviders, mojaloop.FXProvider(provider))
	}
	return p, nil
}

// fulfilmentSecret returns the configured secret, or else one that the first start generates in the data folder. It must never change,
// or earlier quotes could not be fulfilled.
func fulfilmentSecret(n *node, tenant, configured string) ([]byte, error) {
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
