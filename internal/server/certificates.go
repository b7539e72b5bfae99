package server

import (
	"crypto/tls"

	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/telemetry"
)

// watchCertificates reads PEM files, and reloads them when they are replaced, until the node stops.
func watchCertificates(n *node, files config.Certificates) (*certificate.Source, error) {
	source, err := certificate.Open(files.Cert, files.Key, files.CA, n.log)
	if err == nil {
		n.onClose(source.Close)
	}
	return source, err
}

// openCertificates watches the files of the setting KEY.security.
func openCertificates(n *node, key string, files config.Certificates) (*certificate.Source, error) {
	source, err := watchCertificates(n, files)
	if err != nil {
		return nil, failed("start", key+".security: "+err.Error(), "")
	}
	n.telemetry.Metrics.MustRegister(telemetry.CertificateMetric(source, key))
	return source, nil
}

// clientTLS configures calls to a host that requires a client certificate or has a private CA. Without files it returns nil, the
// system's default. use labels the certificate's metric.
func clientTLS(n *node, use, host string, files config.Certificates) (*tls.Config, error) {
	if files == (config.Certificates{}) {
		return nil, nil
	}
	source, err := watchCertificates(n, files)
	if err != nil {
		return nil, err
	}
	if files.Cert != "" {
		_ = n.telemetry.Metrics.Register(telemetry.CertificateMetric(source, use)) // a duplicate if two parts call the same host
	}
	return source.HTTP(host), nil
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
