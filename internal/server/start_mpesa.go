package server

import (
	"strings"

	"github.com/payhub/payhub/connectors/mpesa"
	pheempesa "github.com/payhub/payhub/connectors/phee/mpesa"
	"github.com/payhub/payhub/hub/sim"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/server/simulator"
)

// mpesaCallbacks is where M-PESA calls back: our HTTP listener, below this path.
const mpesaCallbacks = "/mpesa/callbacks"

// listenMPESA is where dev's M-PESA is.
const listenMPESA = "mpesa"

// mpesaBusinesses are the tenants' sides of M-PESA; in dev a simulator stands behind tenants without one.
func (n *node) mpesaBusinesses(faults *sim.Faults) (pheempesa.Providers, error) {
	simulated := ""
	if n.dev {
		var err error
		if simulated, err = n.simulate(listenMPESA, simulator.MPESA(), faults); err != nil {
			return nil, err
		}
	}
	clients := map[string]pheempesa.Provider{}
	for _, t := range n.Hub.Tenants {
		c := mpesaConfig(t)
		if c.BaseURL == "" && simulated != "" {
			c = mpesa.Config{BaseURL: simulated, Tenant: t.ID, Shortcode: "174379", Passkey: "dev", ConsumerKey: "dev", ConsumerSecret: "dev"}
			c.CallbackURL = "http://" + n.listeners[listenHTTP].Addr().String() + mpesaCallbacks
		}
		if c.BaseURL == "" {
			continue
		}
		c.HTTP = limitedClient(t.ID, t.MPESA.Limits)
		client, err := mpesa.New(c)
		if err != nil {
			return nil, failed("start", "hub.tenants: "+t.ID+": "+err.Error(), "")
		}
		clients[t.ID] = client
	}
	return func(tenant string) (pheempesa.Provider, bool) {
		p, ok := clients[tenant]
		return p, ok
	}, nil
}

// mpesaConfig is what a tenant's configuration says of M-PESA.
func mpesaConfig(t config.Tenant) mpesa.Config {
	c := mpesa.Config{
		BaseURL: t.MPESA.URL, Tenant: t.ID, Shortcode: t.MPESA.Shortcode, Passkey: t.MPESA.Passkey, Till: t.MPESA.Till,
		ConsumerKey: t.MPESA.ConsumerKey, ConsumerSecret: t.MPESA.ConsumerSecret,
	}
	if t.MPESA.CallbackURL != "" {
		c.CallbackURL = strings.TrimSuffix(t.MPESA.CallbackURL, "/") + mpesaCallbacks
	}
	return c
}
