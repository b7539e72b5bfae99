package connect

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/deadpeer"
	"golang.org/x/oauth2/clientcredentials"
)

// limits converts the configured limits. The burst is one second's calls.
func limits(c netconf.Limits) limit.Limits {
	return limit.Limits{PerSecond: float64(c.PerSecond), Burst: c.PerSecond, Concurrent: c.Concurrent, Failures: c.Failures}
}

// LimitedClient calls one system of one tenant. It follows no redirect: credentials and payment orders are only for the configured address.
func (n Node) LimitedClient(tenant string, c netconf.Limits, security *tls.Config) *http.Client {
	base := PooledTransport(security)
	n.OnClose(base.CloseIdleConnections)
	return &http.Client{
		Transport:     limit.TenantTransport(tenant, limit.New(limit.Same(limits(c))), base),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// maxIdleConns covers the concurrent calls to a slow system. A transport keeps only connections that it has needed.
const maxIdleConns = 1024

// PooledTransport keeps enough idle connections for concurrent jobs; the default keeps two.
func PooledTransport(security *tls.Config) *http.Transport {
	transport := deadpeer.Transport()
	transport.TLSClientConfig = security
	transport.MaxIdleConns, transport.MaxIdleConnsPerHost = maxIdleConns, maxIdleConns
	return transport
}

// AdapterClients returns the clients of an HTTP adapter and, if it has one, of its token endpoint. use names the certificate in metrics.
func (n Node) AdapterClients(tenant, use string, a tenant.AccountSystem) (client, tokenClient *http.Client, err error) {
	switch {
	case a.OAuth != (netconf.OAuth{}) && (a.OAuth.TokenURL == "" || a.OAuth.ClientID == ""):
		return nil, nil, errors.New("oauth needs tokenUrl and clientId")
	case a.TLS.On() && !strings.HasPrefix(a.URL, "https://"):
		return nil, nil, errors.New("tls is set, so url must begin with https://")
	}
	client, err = n.adapterClient(tenant, use, a.URL, a.TLS, a.Limits)
	if err == nil && a.OAuth.TokenURL != "" {
		tokenClient, err = n.adapterClient(tenant, use, a.OAuth.TokenURL, a.TLS, netconf.Limits{})
	}
	return client, tokenClient, err
}

// adapterClient returns a client for one address, whose connections close with the node.
func (n Node) adapterClient(tenant, use, address string, files netconf.Certificates, limits netconf.Limits) (*http.Client, error) {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" {
		// The address is not quoted, because it may hold a password.
		return nil, errors.New("url and oauth.tokenUrl must be addresses such as https://bank.example/payhub")
	}
	security, err := n.ClientTLS(use, parsed.Hostname(), files)
	if err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	return n.LimitedClient(tenant, limits, security), nil
}

// ClientCredentials returns nil without a token URL.
func ClientCredentials(a tenant.AccountSystem) *clientcredentials.Config {
	if a.OAuth.TokenURL == "" {
		return nil
	}
	return &clientcredentials.Config{
		TokenURL: a.OAuth.TokenURL, ClientID: a.OAuth.ClientID, ClientSecret: a.OAuth.ClientSecret, Scopes: a.Scopes,
	}
}
