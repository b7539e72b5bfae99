package workers

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/hub/internal/config/phee"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/mobile"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/platform/oauth"
	"golang.org/x/oauth2/clientcredentials"
)

const gsmaCallbacks = "/gsma/callbacks"

// GSMA serves the retired flow and its copies, which pay through a GSMA provider. A callback about any other payment goes to
// Payment Hub EE's flows.
func (w *Workers) GSMA(inbox shape.Inbox) (Connector, error) {
	wallets, err := w.Wallets()
	if err != nil || !w.Settings.HasRole("connectors") {
		return Connector{}, err
	}
	rails := mobile.Rails{Wallets: func(tenant string) (mobile.Wallets, bool) { return wallets(tenant) }, Engine: w.Engine, Inbox: inbox}
	phee := pheegsma.Connector{Providers: wallets, Engine: w.Engine, Inbox: inbox}
	return Connector{
		Handlers: rails.WalletHandlers(), Path: gsmaCallbacks,
		Callbacks: gsma.Callbacks(gsmaCallbacks, func(ctx context.Context, c gsma.Notification) error {
			switch own, err := rails.Owns(ctx, c.Tenant, c.TransactionID); {
			case err != nil:
				return err
			case own:
				return rails.WalletCallback(ctx, c)
			}
			return phee.Take(ctx, c)
		}),
	}, nil
}

// openWallets opens the tenants' GSMA providers. In dev, tenants without one get a simulator.
func (w *Workers) openWallets() (pheegsma.Providers, error) {
	simulated, hub, err := w.simulated("gsma")
	if err != nil {
		return nil, err
	}
	return connect.PerTenant(w.tenants(), func(t tenant.Tenant) (pheegsma.Provider, error) {
		if t.GSMA.URL == "" && w.Simulate != nil {
			t.GSMA.URL, t.GSMA.CallbackURL = simulated, hub
		}
		return w.openWallet(t.ID, t.GSMA)
	})
}

func (w *Workers) openWallet(tenant string, s phee.GSMA) (pheegsma.Provider, error) {
	if s.URL == "" {
		return nil, nil
	}
	c := gsma.Config{
		BaseURL: s.URL, CallbackURL: callbackURL(s.CallbackURL, gsmaCallbacks), Tenant: tenant, APIKey: s.APIKey, ClientID: s.ClientID,
		HTTP: w.HTTP(tenant, s.Limits),
	}
	if o := s.OAuth; o.TokenURL != "" {
		registration := &clientcredentials.Config{TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: o.ClientSecret}
		tokens := oauth.NewSource(oauth.ClientCredentials(registration, nil), time.Now)
		c.TokenRejected = tokens.Invalidate
		c.Token = func(ctx context.Context) (string, error) {
			token, err := tokens.Token(ctx)
			if err != nil {
				return "", err
			}
			return token.AccessToken, nil
		}
	}
	client, err := gsma.New(c)
	if err != nil {
		return nil, fmt.Errorf("gsma.url: %w", err)
	}
	return client, nil
}

// callbackURL appends a connector's path to the hub's address, if that is set.
func callbackURL(hub, path string) string {
	if hub == "" {
		return ""
	}
	return strings.TrimSuffix(hub, "/") + path
}
