package server

import (
	"context"
	"fmt"
	"io"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/rails"
	"github.com/payhub/payhub/hub/internal/dev/devrail"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
)

var railKinds = registry[func(rails.Entry, map[string]any) (rail.Rail, error)]{}

// WithRail adds a value of a rail's kind. A rail that implements io.Closer is closed when the node stops.
func WithRail[C any](kind string, open func(rails.Entry, C) (rail.Rail, error)) Option {
	add := railKinds.option("rail", kind, func(e rails.Entry, settings map[string]any) (rail.Rail, error) {
		typed, err := decode[C](settings)
		if err != nil {
			return nil, err
		}
		opened, err := open(e, typed)
		if closer, ok := opened.(io.Closer); ok && err == nil {
			e.Node.OnStop("rail "+e.ID+" of "+e.Tenant, func(context.Context) error { return closer.Close() })
		}
		return opened, err
	})
	return declaring[C](add, settingsKinds.Rails, kind)
}

// openRails opens the rails of all tenants.
func openRails(h *Host) (places.Set, error) {
	var opened places.Set
	keys := map[string]bool{}
	for i, t := range h.Hub.Tenants {
		for j, r := range t.Rails {
			c := &places.Configured{
				Place: payment.Place{Tenant: t.ID, Rail: r.ID}, Kind: r.Kind, PollEvery: r.PollEvery, MaxPending: r.MaxPending,
				Engine: h.Client, Now: h.now, Log: h.log.With("tenant", t.ID, "rail", r.ID),
			}
			if err := configureRail(h.node, c, r, h.RailSettings(i, j), keys); err != nil {
				return nil, connect.TenantFailure(t.ID, fmt.Errorf("rail %s: %w", r.ID, err))
			}
			opened = append(opened, c)
		}
		if scheme := schemeRail(h, t); scheme != nil {
			opened = append(opened, scheme)
		}
	}
	for _, c := range opened {
		c.Gate = newGate(h, c.Place)
	}
	return opened, nil
}

func configureRail(n *node, c *places.Configured, r tenant.Rail, settings map[string]any, keys map[string]bool) (err error) {
	e := rails.Entry{Tenant: c.Place.Tenant, ID: r.ID, Node: n.outbound(), Tokens: n.darajaTokens}
	if c.Rail, err = openRail(n, e, r.Kind, settings); err != nil {
		return err
	}
	if err := rails.Configure(c, r); err != nil || !n.HasRole("hub") || n.isMocked() {
		return err
	}
	c.Keys, err = rails.IncomingKeys(e.Node, r, c.Rail, n.dev && r.Kind == devrail.Kind, keys)
	return err
}

func openRail(n *node, e rails.Entry, kind string, settings map[string]any) (rail.Rail, error) {
	if n.isMocked() {
		return n.options.mocks.Rail, nil
	}
	var float *money.Amount
	if demo := demoOf(n); demo != nil {
		float = new(demo.Float(e.ID))
	}
	if simulated := devrail.Open(kind, float); simulated != nil && n.dev {
		return simulated, nil
	}
	open, known := railKinds[kind]
	if !known {
		return nil, fmt.Errorf("the kind %q is unknown (this binary has %q)", kind, railKinds.names())
	}
	settings, err := n.ResolveSecrets(context.Background(), settings)
	if err != nil {
		return nil, err
	}
	return open(e, settings)
}

// publicAddress is where adapters reach the hub. It is empty if that is not known, and pending operations are then only polled.
func publicAddress(h *Host) string {
	local := h.listeners.address(listenHTTP)
	if h.Callbacks.URL == "" && h.dev && h.Gateway.Security.Mode == "none" && local != "" {
		return "http://" + local
	}
	return h.Callbacks.URL
}
