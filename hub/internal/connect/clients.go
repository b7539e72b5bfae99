package connect

import (
	"crypto/tls"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/internal/platform/deadpeer"
)

// limits converts the configured limits. The burst is one second's calls.
func limits(c netconf.Limits) limit.Limits {
	return limit.Limits{PerSecond: float64(c.PerSecond), Burst: c.PerSecond, Concurrent: c.Concurrent, Failures: c.Failures}
}

// limitedClient calls one system of one tenant. It follows no redirect: credentials and payment orders are only for the configured address.
func (l *lifecycle) limitedClient(tenant string, c netconf.Limits, security *tls.Config) *http.Client {
	base := PooledTransport(security)
	l.onClose(base.CloseIdleConnections)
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
