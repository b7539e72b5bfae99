package workers

import (
	"context"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/hub/internal/config/phee"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/internal/phee/mobile"
	pheempesa "github.com/payhub/payhub/internal/phee/mpesa"
	"github.com/payhub/payhub/internal/phee/shape"
)

const mpesaCallbacks = "/mpesa/callbacks"

// MPESA serves the retired flow that collects through M-PESA. A callback about any other payment goes to Payment Hub EE's flows.
func (w *Workers) MPESA(inbox shape.Inbox) (Connector, error) {
	if !w.Settings.HasRole("connectors") {
		return Connector{}, nil
	}
	businesses, err := w.Businesses()
	if err != nil {
		return Connector{}, err
	}
	rails := mobile.Rails{MPESA: func(tenant string) (mobile.MPESA, bool) { return businesses(tenant) }, Engine: w.Engine, Inbox: inbox}
	phee := pheempesa.Connector{Providers: businesses, Engine: w.Engine, Inbox: inbox}
	return Connector{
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
func (w *Workers) openBusinesses() (pheempesa.Providers, error) {
	simulated, hub, err := w.simulated("mpesa")
	if err != nil {
		return nil, err
	}
	return connect.PerTenant(w.tenants(), func(t tenant.Tenant) (pheempesa.Provider, error) {
		if t.MPESA.URL == "" && w.Simulate != nil {
			t.MPESA = phee.MPESA{
				URL: simulated, CallbackURL: hub, Limits: t.MPESA.Limits,
				Shortcode: "174379", Passkey: "dev", ConsumerKey: "dev", ConsumerSecret: "dev",
			}
		}
		return w.openBusiness(t.ID, t.MPESA)
	})
}

func (w *Workers) openBusiness(tenant string, s phee.MPESA) (pheempesa.Provider, error) {
	if s.URL == "" {
		return nil, nil
	}
	return mpesa.New(mpesa.Config{
		BaseURL: s.URL, CallbackURL: callbackURL(s.CallbackURL, mpesaCallbacks), Tenant: tenant, Shortcode: s.Shortcode,
		Passkey: s.Passkey, Till: s.Till, ConsumerKey: s.ConsumerKey, ConsumerSecret: s.ConsumerSecret,
		HTTP: w.HTTP(tenant, s.Limits), Tokens: w.Tokens,
	})
}
