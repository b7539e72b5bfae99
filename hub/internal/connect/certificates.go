package connect

import (
	"crypto/tls"
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/internal/platform/certificate"
)

// WatchCertificates reads PEM files, and reloads them when they are replaced, until the node stops.
func (n Node) WatchCertificates(files netconf.Certificates) (*certificate.Source, error) {
	source, err := certificate.Open(files.Cert, files.Key, files.CA, n.Log)
	if err == nil {
		n.OnClose(source.Close)
	}
	return source, err
}

// ClientTLS configures calls to a host that requires a client certificate or has a private CA. Without files it returns nil, the
// system's default. use labels the certificate's metric.
func (n Node) ClientTLS(use, host string, files netconf.Certificates) (*tls.Config, error) {
	if files == (netconf.Certificates{}) {
		return nil, nil
	}
	source, err := n.WatchCertificates(files)
	if err != nil {
		return nil, err
	}
	n.ReportCertificates(use, source)
	security := source.HTTP(host)
	verify, saw := security.VerifyConnection, n.WatchPeerCertificate(use)
	security.VerifyConnection = func(state tls.ConnectionState) error {
		err := verify(state)
		if err == nil {
			saw(&state)
		}
		return err
	}
	return security, nil
}

// ReportCertificates registers the metrics of a source's certificate and CA.
func (n Node) ReportCertificates(use string, source *certificate.Source) {
	n.WatchExpiry(use, func() time.Time { return source.Status().NotAfter })
	n.WatchExpiry("CA of "+use, func() time.Time { return source.Status().AuthorityNotAfter })
}

// ThirdPartyTLS configures a listener for schemes and providers, many of which have nothing newer than TLS 1.2.
func ThirdPartyTLS(source *certificate.Source, client tls.ClientAuthType) *tls.Config {
	security := source.Server(client, "h2", "http/1.1")
	current := security.GetConfigForClient
	security.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		c, err := current(hello)
		if err == nil {
			c.MinVersion = tls.VersionTLS12
		}
		return c, err
	}
	return security
}
