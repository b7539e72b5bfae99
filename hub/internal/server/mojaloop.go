package server

import (
	"cmp"
	"crypto/tls"
	"net/http"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/participant"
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
			if h.Outdated[t.ID] != nil {
				handler = participant.Stopped(server)
			}
			mux.Handle("/fspiop/"+t.ID+"/", http.StripPrefix("/fspiop/"+t.ID, handler))
			if len(all) == 1 {
				mux.Handle("/", handler)
			}
		}
	}
	return Scheme{Handlers: schemeHandlers(all, h.starter)}, serveScheme(h.node, h.listeners, mux)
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

// openParticipant opens a tenant's client of the switch. client is nil if the participant will serve no request.
func openParticipant(n *node, t tenant.Tenant, client *sdk.Client) (*mojaloop.Participant, error) {
	return participant.Open(participant.Node{
		Fallback: schemeFallback,
		Node:     n.outbound(), Client: client, Metrics: n.telemetry, Background: n.background, OnWarnings: n.onWarnings,
	}, t)
}

// serveScheme serves scheme.listen. It accepts only the scheme's certificates, which no other listener accepts.
func serveScheme(n *node, l *listeners, handler http.Handler) error {
	var security *tls.Config
	if s := n.Scheme.Security; s.CA != "" {
		source, err := openCertificates(n, "scheme", netconf.Certificates{Cert: s.Cert, Key: s.Key, CA: s.CA})
		if err != nil {
			return err
		}
		security = connect.ThirdPartyTLS(source, tls.RequireAndVerifyClientCert)
		served, saw := handler, n.outbound().WatchPeerCertificate("caller of scheme.listen")
		handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			saw(r.TLS)
			served.ServeHTTP(w, r)
		})
		if !slices.Contains(s.Names, config.AnyName) {
			handler = participant.OnlyNamed("scheme.security.names", s.Names, handler)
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
