package server

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/mcm"
)

// followPeerKeys adds the Connection Manager's keys to those that a participant verifies with.
func followPeerKeys(n *node, t config.Tenant, o *mojaloop.Options) error {
	manager := t.Mojaloop.ConnectionManager
	if manager.URL == "" {
		return nil
	}
	address, err := url.Parse(manager.URL)
	if err != nil || address.Host == "" {
		return fmt.Errorf("mojaloop.connectionManager.url must be an address such as https://mcm.example/api, and is %q", manager.URL)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig, err = clientTLS(n, "Connection Manager of "+t.ID, address.Hostname(), manager.TLS)
	if err != nil {
		return fmt.Errorf("mojaloop.connectionManager.tls: %w", err)
	}
	credentials := manager.OAuth
	service := mcm.Service{
		URL: manager.URL, Client: &http.Client{Transport: transport},
		OAuth: clientcredentials.Config{TokenURL: credentials.TokenURL, ClientID: credentials.ClientID, ClientSecret: credentials.ClientSecret},
	}
	peers := mcm.Follow(mcm.Options{
		Service: service, Spacing: time.Second, Local: o.VerifyKeys, Log: n.log.With("tenant", t.ID), Now: time.Now,
	})
	n.onClose(peers.Close)
	o.VerifyKeys, o.RefreshKeys = peers, peers.Refresh
	return nil
}
