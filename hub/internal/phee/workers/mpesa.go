package workers

import (
	"context"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server/simulator"
	"github.com/payhub/payhub/internal/phee/mobile"
	pheempesa "github.com/payhub/payhub/internal/phee/mpesa"
)

const mpesaCallbacks = "/mpesa/callbacks"

// openMPESA serves the retired flow that collects through M-PESA. A callback about any other payment goes to Payment Hub EE's flows.
func openMPESA(h *Host, _ []config.Tenant) (Scheme, error) {
	if !h.HasRole("connectors") {
		return Scheme{}, nil
	}
	businesses, err := h.businesses()
	if err != nil {
		return Scheme{}, err
	}
	rails := mobile.Rails{MPESA: func(tenant string) (mobile.MPESA, bool) { return businesses(tenant) }, Engine: h.Client, Inbox: h.Inbox}
	phee := pheempesa.Connector{Providers: businesses, Engine: h.Client, Inbox: h.Inbox}
	return Scheme{
		Handlers: rails.MPESAHandlers(), Path: mpesaCallbacks,
		Callbacks: mpesa.Callbacks(mpesaCallbacks, func(ctx context.Context, c mpesa.Notification) error {
			switch own, err := rails.Owns(ctx, c.Tenant, c.TransactionID); {
			case err != nil:
				return err
			case own:
				return rails.MPESACallback(ctx, c)
			}
			return phee.Take(ctx, c)
		}),
	}, nil
}

// openBusinesses opens the tenants' M-PESA clients. In dev, tenants without one get a simulator.
func openBusinesses(h *Host) (pheempesa.Providers, error) {
	simulated, err := simulate(h, listenMPESA, simulator.MPESA())
	if err != nil {
		return nil, err
	}
	return perTenant(h.Hub.Tenants, func(t config.Tenant) (pheempesa.Provider, error) {
		if t.MPESA.URL == "" && h.dev {
			t.MPESA = config.MPESA{
				URL: simulated, CallbackURL: "http://" + h.listeners.address(listenHTTP), Limits: t.MPESA.Limits,
				Shortcode: "174379", Passkey: "dev", ConsumerKey: "dev", ConsumerSecret: "dev",
			}
		}
		return openBusiness(h, t.ID, t.MPESA)
	})
}

func openBusiness(h *Host, tenant string, s config.MPESA) (pheempesa.Provider, error) {
	if s.URL == "" {
		return nil, nil
	}
	return mpesa.New(mpesa.Config{
		BaseURL: s.URL, CallbackURL: callbackURL(s.CallbackURL, mpesaCallbacks), Tenant: tenant, Shortcode: s.Shortcode, Passkey: s.Passkey, Till: s.Till,
		ConsumerKey: s.ConsumerKey, ConsumerSecret: s.ConsumerSecret, HTTP: h.limitedClient(tenant, s.Limits, nil), Tokens: h.darajaTokens,
	})
}
