package sdk

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
)

// WithToken sends an API key or a fixed access token with every call. Beyond loopback it needs WithTLS.
func WithToken(token string) ClientOption {
	return WithTokens(oauth2.StaticTokenSource(&oauth2.Token{AccessToken: token}))
}

// WithTokens sends a token of a source with every call, so the source should cache it. Beyond loopback it needs WithTLS.
func WithTokens(source oauth2.TokenSource) ClientOption {
	return func(d *dialing) { d.tokens = source }
}

// TokensFromEnvironment returns the tokens that the environment describes, or nil. getenv is usually os.Getenv. PAYHUB_TOKEN is an
// API key or a fixed token. Otherwise Zeebe's variables configure OAuth client credentials: ZEEBE_CLIENT_ID, ZEEBE_CLIENT_SECRET,
// ZEEBE_AUTHORIZATION_SERVER_URL, and optionally ZEEBE_TOKEN_AUDIENCE and ZEEBE_TOKEN_SCOPE.
func TokensFromEnvironment(getenv func(string) string) (oauth2.TokenSource, error) {
	if token := getenv("PAYHUB_TOKEN"); token != "" {
		return oauth2.StaticTokenSource(&oauth2.Token{AccessToken: token}), nil
	}
	c := clientcredentials.Config{
		ClientID: getenv("ZEEBE_CLIENT_ID"), ClientSecret: getenv("ZEEBE_CLIENT_SECRET"), TokenURL: getenv("ZEEBE_AUTHORIZATION_SERVER_URL"),
		Scopes: strings.Fields(getenv("ZEEBE_TOKEN_SCOPE")),
	}
	switch {
	case c.ClientID == "":
		return nil, nil
	case c.ClientSecret == "" || c.TokenURL == "":
		return nil, errors.New("ZEEBE_CLIENT_ID needs ZEEBE_CLIENT_SECRET and ZEEBE_AUTHORIZATION_SERVER_URL")
	}
	if audience := getenv("ZEEBE_TOKEN_AUDIENCE"); audience != "" {
		c.EndpointParams = url.Values{"audience": {audience}}
	}
	return c.TokenSource(context.WithValue(context.Background(), oauth2.HTTPClient, &http.Client{Timeout: 10 * time.Second})), nil
}

// DialEnvironment is Dial with the address ZEEBE_ADDRESS and the tokens of TokensFromEnvironment. It uses TLS if
// ZEEBE_CA_CERTIFICATE_PATH or a client certificate (PAYHUB_CERT, PAYHUB_KEY) is set, or if tokens leave the machine.
func DialEnvironment(getenv func(string) string, options ...ClientOption) (*Client, error) {
	address := cmp.Or(getenv("ZEEBE_ADDRESS"), DefaultAddress)
	tokens, err := TokensFromEnvironment(getenv)
	if err != nil {
		return nil, err
	}
	own := []ClientOption{WithTokens(tokens)}
	ca, cert := getenv("ZEEBE_CA_CERTIFICATE_PATH"), getenv("PAYHUB_CERT")
	if ca != "" || cert != "" || tokens != nil && !isLoopback(address) {
		security, err := clientTLS(ca, cert, getenv("PAYHUB_KEY"))
		if err != nil {
			return nil, err
		}
		own = append(own, WithTLS(credentials.NewTLS(security)))
	}
	return Dial(address, append(own, options...)...)
}

func clientTLS(ca, cert, key string) (*tls.Config, error) {
	security := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca != "" {
		content, err := os.ReadFile(ca)
		if err != nil {
			return nil, fmt.Errorf("ZEEBE_CA_CERTIFICATE_PATH: %w", err)
		}
		if security.RootCAs = x509.NewCertPool(); !security.RootCAs.AppendCertsFromPEM(content) {
			return nil, fmt.Errorf("ZEEBE_CA_CERTIFICATE_PATH: %s has no PEM certificate", ca)
		}
	}
	if cert == "" {
		return security, nil
	}
	security.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { // read for each handshake, as it may be rotated
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("PAYHUB_CERT and PAYHUB_KEY: %w", err)
		}
		return &pair, nil
	}
	_, err := security.GetClientCertificate(nil)
	return security, err
}

func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address[strings.LastIndex(address, "/")+1:])
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// bearer adds a token to each call.
type bearer struct {
	tokens   oauth2.TokenSource
	needsTLS bool
}

// GetRequestMetadata implements credentials.PerRPCCredentials.
func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	token, err := b.tokens.Token()
	var rejected *oauth2.RetrieveError
	switch {
	case err == nil:
		return map[string]string{"authorization": "Bearer " + token.AccessToken}, nil
	case errors.As(err, &rejected) && rejected.Response.StatusCode < http.StatusInternalServerError:
		return nil, status.Errorf(codes.Unauthenticated, "the identity provider issued no token: %v", err)
	}
	return nil, status.Errorf(codes.Unavailable, "the identity provider issued no token: %v", err) // so that a worker repeats its call
}

// RequireTransportSecurity implements credentials.PerRPCCredentials.
func (b bearer) RequireTransportSecurity() bool { return b.needsTLS }
