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
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
)

// openMojaloop serves the tenants of the scheme mojaloop. The switch calls them at scheme.listen, below /fspiop/{tenant}/, and also at
// the root if there is only one.
func openMojaloop(h *Host, tenants []tenant.Tenant) (Scheme, error) {
	all, err := h.participants.Of(tenants, func(t tenant.Tenant) bool { return t.Scheme == tenant.SchemeMojaloop })
	if err != nil || len(all) == 0 {
		return Scheme{}, err
	}
	rails, err := h.rails()
	if err != nil {
		return Scheme{}, err
	}
	mux := http.NewServeMux()
	for _, t := range tenants {
		if p := all[t.ID]; p != nil {
			server := schemeServer(h, t, p)
			participant.ServeRail(rails.Find(t.ID, tenant.SchemeMojaloop), server, h.starter)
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

// schemeRail returns a tenant's Mojaloop scheme as a rail; nil if it has none. The role hub reports settings that cannot be used.
func schemeRail(h *Host, t tenant.Tenant) *places.Configured {
	if t.Scheme != tenant.SchemeMojaloop || t.UsesPheeFlows() {
		return nil
	}
	if h.Client == nil { // a check of the configuration must not write the participant's secret
		return nil
	}
	log := h.log.With("tenant", t.ID, "rail", tenant.SchemeMojaloop)
	c := &places.Configured{
		Place: payment.Place{Tenant: t.ID, Rail: tenant.SchemeMojaloop}, Kind: tenant.SchemeMojaloop, Engine: h.Client, Now: h.now, Log: log,
	}
	if h.isMocked() {
		c.Rail = h.options.mocks.Rail
		return c
	}
	var err error
	if c.Rail, err = h.participants.Rail(h.Loaded, h.Client, t.ID); err != nil {
		log.Warn("this node cannot make payments over the tenant's Mojaloop scheme", "error", err)
		return nil
	}
	return c
}
