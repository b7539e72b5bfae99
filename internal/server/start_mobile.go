package server

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/phee"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/mobile"
)

// startMobile serves the jobs of the built-in mobile money flows, and the providers' callbacks. A callback about any other payment
// goes to the workers of Payment Hub EE's flows.
func (n *node) startMobile(ctx context.Context, client *sdk.Client, parts phee.Parts, mux *http.ServeMux) error {
	rails := mobile.Rails{
		Wallets: func(tenant string) (mobile.Wallets, bool) { return parts.Providers(tenant) },
		MPESA:   func(tenant string) (mobile.MPESA, bool) { return parts.MPESA(tenant) },
		Engine:  client, Inbox: parts.Inbox,
	}
	mux.Handle(gsmaCallbacks+"/", gsma.Callbacks(gsmaCallbacks, func(ctx context.Context, c gsma.Notification) error {
		switch own, err := rails.Owns(ctx, c.Tenant, c.TransactionID); {
		case err != nil:
			return err
		case own:
			return rails.WalletCallback(ctx, c)
		}
		return parts.GSMA().Take(ctx, c)
	}))
	mux.Handle(mpesaCallbacks+"/", mpesa.Callbacks(mpesaCallbacks, func(ctx context.Context, c mpesa.Notification) error {
		switch own, err := rails.Owns(ctx, c.Tenant, c.TransactionID); {
		case err != nil:
			return err
		case own:
			return rails.MPESACallback(ctx, c)
		}
		return parts.Collector().Take(ctx, c)
	}))
	return n.serveJobs(ctx, client, "mobile", rails.Handlers())
}
