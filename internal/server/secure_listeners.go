package server

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/config"
)

// openCertificates reads the files that the gRPC, HTTP and management listeners show and verify clients by. Without
// TLS there are none. Replacing them needs no restart: see internal/certificate.
func (n *node) openCertificates() error {
	s := n.Gateway.Security
	if s.Mode == "none" || s.Cert == "" {
		return nil
	}
	source, err := n.certificates("gateway", config.Certificates{Cert: s.Cert, Key: s.Key, CA: s.CA})
	n.clients = source
	return err
}

// certificates opens the files of a part's setting security, until the node ends.
func (n *node) certificates(part string, files config.Certificates) (*certificate.Source, error) {
	source, err := certificate.Open(files.Cert, files.Key, files.CA, n.log)
	if err != nil {
		return nil, failed("start", part+".security: "+err.Error(), "")
	}
	n.metrics.MustRegister(certificateMetric(source, part))
	n.onStop("certificates of the "+part, func(context.Context) error { source.Close(); return nil })
	return source, nil
}

// forOutsiders is the security of an HTTP listener that is called by programs of others: TLS 1.2 is the least, as many of
// them speak nothing newer.
func forOutsiders(source *certificate.Source, client tls.ClientAuthType) *tls.Config {
	security := source.Server(client, "h2", "http/1.1")
	inForce := security.GetConfigForClient
	security.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		c, err := inForce(hello)
		if err == nil {
			c.MinVersion = tls.VersionTLS12
		}
		return c, err
	}
	return security
}

// clientAuth says what a handshake demands of a client. Where a token or an API key will do, a certificate is optional.
func (n *node) clientAuth() tls.ClientAuthType {
	switch s := n.Gateway.Security; {
	case s.CA == "":
		return tls.NoClientCert
	case s.Mode == "oidc" || s.APIKeys != "":
		return tls.VerifyClientCertIfGiven
	}
	return tls.RequireAndVerifyClientCert
}

// grpcSecurity are the TLS options of the gRPC server.
func (n *node) grpcSecurity() []grpc.ServerOption {
	if n.clients == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.Creds(credentials.NewTLS(n.clients.Server(n.clientAuth())))}
}

// serveOn serves HTTP on a listener until the server ends, with TLS if the server has a configuration of it.
func serveOn(server *http.Server, listener net.Listener) error {
	if server.TLSConfig == nil {
		return server.Serve(listener)
	}
	return server.ServeTLS(listener, "", "")
}

// ownGatewaySecurity is how hub and connectors call the gateway of their own process: with the files of its
// listeners, which its peers' authorities must then have signed for both uses. Under oidc they send a token that only this process
// knows, so payments go on while the identity provider is down.
func (n *node) ownGatewaySecurity() ([]sdk.ClientOption, error) {
	if n.Gateway.Security.Mode == "oidc" {
		options := []sdk.ClientOption{sdk.WithToken(n.guard.ProcessToken())}
		if n.clients != nil {
			options = append(options, sdk.WithTLS(credentials.NewTLS(n.clients.Self())))
		}
		return options, nil
	}
	if n.clients == nil {
		return nil, nil
	}
	if err := n.clients.CheckMutual(); err != nil {
		return nil, failed("start", "gateway.security: hub and connectors call this node's gateway with its own certificate: "+err.Error(), "")
	}
	return []sdk.ClientOption{sdk.WithTLS(credentials.NewTLS(n.clients.Client()))}, nil
}

// otherGatewaySecurity is how hub and connectors call the gateway that hub.gateway names.
func (n *node) otherGatewaySecurity() ([]sdk.ClientOption, error) {
	s := n.Hub.Security
	if !s.On() {
		return nil, nil
	}
	host, _, err := net.SplitHostPort(n.Hub.Gateway)
	if err != nil {
		return nil, failed("start", "hub.gateway: "+Innermost(err).Error(), "write host:port")
	}
	source, err := n.certificates("hub", s)
	if err != nil {
		return nil, err
	}
	return []sdk.ClientOption{sdk.WithTLS(credentials.NewTLS(source.ClientOf(host)))}, nil
}

// certificatesFor is how a server of others is called that wants a certificate, or has an authority of its own; nil is the system's default.
// use names the server in metrics, host is its own, without a port.
func (n *node) certificatesFor(use, host string, files config.Certificates) (*tls.Config, error) {
	if files == (config.Certificates{}) {
		return nil, nil
	}
	source, err := certificate.Open(files.Cert, files.Key, files.CA, n.log)
	if err != nil {
		return nil, err
	}
	if files.Cert != "" {
		_ = n.metrics.Register(certificateMetric(source, use)) // refused when two parts call the same server: then the first one tells of the file
	}
	n.onStop("certificates for the "+use, func(context.Context) error { source.Close(); return nil })
	return source.HTTP(host), nil
}
