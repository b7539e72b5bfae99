package rails

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/gsma"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/connectors/rail/mtn"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
)

// HTTP is the kind http.
func HTTP(e Entry, r tenant.Rail) (rail.Rail, error) {
	adapter := tenant.AccountSystem{URL: r.URL, OAuth: r.OAuth, Scopes: r.Scopes, TLS: r.TLS, Limits: r.Limits}
	client, tokenClient, err := e.Node.AdapterClients(e.Tenant, "rail "+e.ID+" of "+e.Tenant, adapter)
	if err != nil {
		return nil, err
	}
	return railhttp.New(railhttp.Options{
		URL: r.URL, HTTP: client, OAuth: connect.ClientCredentials(adapter), TokenHTTP: tokenClient,
		Log: e.Node.Log.With("tenant", e.Tenant, "rail", e.ID),
	})
}

// connection has the keys that every built-in provider has beside its own.
type connection struct {
	TLS    netconf.Certificates `koanf:"tls"`
	Limits netconf.Limits       `koanf:"limits" setting:"public"`
}

func (c connection) client(e Entry, address string) (*http.Client, error) {
	if address == "" {
		return nil, errors.New("url is required")
	}
	provider := tenant.AccountSystem{URL: address, TLS: c.TLS, Limits: c.Limits}
	client, _, err := e.Node.AdapterClients(e.Tenant, "rail "+e.ID+" of "+e.Tenant, provider)
	return client, err
}

type mpesaRail struct {
	mpesa.Settings `koanf:",squash"`
	Connection     connection `koanf:",squash"`
}

// MPESA is the kind mpesa.
func MPESA(e Entry, s mpesaRail) (rail.Rail, error) {
	if e.Node.Callbacks.URL == "" && !e.Node.IsDev {
		return nil, errors.New("M-PESA gives its results in callbacks: set callbacks.url")
	}
	if err := checkSoleUser(e, s.Settings); err != nil {
		return nil, err
	}
	client, err := s.Connection.client(e, s.URL)
	if err != nil {
		return nil, err
	}
	return mpesa.NewSharing(s.Settings, client, e.Tokens)
}

// checkSoleUser rejects a paybill whose shortcode also prompts elsewhere in this hub. Its confirmations would credit those prompts again.
func checkSoleUser(e Entry, s mpesa.Settings) error {
	if !s.C2B {
		return nil
	}
	for i, t := range e.Node.Hub.Tenants {
		if t.MPESA.URL != "" && t.MPESA.Shortcode == s.Shortcode {
			return fmt.Errorf("the key mpesa of tenant %s has the same shortcode: remove it, and give this rail the passkey", t.ID)
		}
		for j, r := range t.Rails {
			own := t.ID == e.Tenant && r.ID == e.ID
			if own && len(r.IncomingKeys) == 0 {
				return errors.New("c2b needs incomingKeys, the first of which is the secret in the registered addresses")
			}
			if !own && r.Kind == "mpesa" && fmt.Sprint(e.Node.RailSettings(i, j)["shortcode"]) == s.Shortcode {
				return fmt.Errorf("the rail %s of tenant %s has the same shortcode: use one rail for a shortcode with c2b", r.ID, t.ID)
			}
		}
	}
	return nil
}

type mtnRail struct {
	mtn.Settings `koanf:",squash"`
	Connection   connection `koanf:",squash"`
}

// MTN is the kind mtn.
func MTN(e Entry, s mtnRail) (rail.Rail, error) {
	client, err := s.Connection.client(e, s.URL)
	if err != nil {
		return nil, err
	}
	return mtn.New(s.Settings, client)
}

type gsmaRail struct {
	gsma.Settings `koanf:",squash"`
	Connection    connection `koanf:",squash"`
}

// GSMA is the kind gsma.
func GSMA(e Entry, s gsmaRail) (rail.Rail, error) {
	client, err := s.Connection.client(e, s.URL)
	if err != nil {
		return nil, err
	}
	return gsma.New(s.Settings, client)
}
