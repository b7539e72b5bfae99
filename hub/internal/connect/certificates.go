package connect

import (
	"crypto/tls"
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/failure"
)

// watchCertificates reads PEM files, and reloads them when they are replaced, until the node stops.
func watchCertificates(n *node, files netconf.Certificates) (*certificate.Source, error) {
	source, err := certificate.Open(files.Cert, files.Key, files.CA, n.log)
	if err == nil {
		n.onClose(source.Close)
	}
	return source, err
}

// openCertificates watches the files of the setting KEY.security until the node stops.
func openCertificates(n *node, key string, files netconf.Certificates) (*certificate.Source, error) {
	return keep(n, key+".security", func(p process) (*certificate.Source, error) {
		source, err := watchCertificates(p.node, files)
		if err != nil {
			return nil, failure.New("start", key+".security: "+err.Error(), "")
		}
		reportCertificates(p.node, key, source)
		return source, nil
	})
}

// clientTLS configures calls to a host that requires a client certificate or has a private CA. Without files it returns nil, the
// system's default. use labels the certificate's metric.
func clientTLS(n *node, use, host string, files netconf.Certificates) (*tls.Config, error) {
	if files == (netconf.Certificates{}) {
		return nil, nil
	}
	source, err := watchCertificates(n, files)
	if err != nil {
		return nil, err
	}
	reportCertificates(n, use, source)
	security := source.HTTP(host)
	verify, saw := security.VerifyConnection, watchPeerCertificate(n, use)
	security.VerifyConnection = func(state tls.ConnectionState) error {
		err := verify(state)
		if err == nil {
			saw(&state)
		}
		return err
	}
	return security, nil
}

// reportCertificates registers the metrics of a source's certificate and CA. They are duplicates if two parts call the same host.
func reportCertificates(n *node, use string, source *certificate.Source) {
	if n.telemetry == nil { // a check of the configuration has none
		return
	}
	_ = n.telemetry.Metrics.Register(telemetry.ExpiryMetric(use, func() time.Time { return source.Status().NotAfter }))
	_ = n.telemetry.Metrics.Register(telemetry.ExpiryMetric("CA of "+use, func() time.Time { return source.Status().AuthorityNotAfter }))
}

// thirdPartyTLS configures a listener for schemes and providers, many of which have nothing newer than TLS 1.2.
func thirdPartyTLS(source *certificate.Source, client tls.ClientAuthType) *tls.Config {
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
