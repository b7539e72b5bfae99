package kafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// TLS says how connections are encrypted. The files are read again for each connection, so they may be replaced.
type TLS struct {
	// CA is a file of authorities, PEM, that sign the brokers' certificates: those of the system.
	CA string `koanf:"ca"`
	// Cert and Key are files, PEM, with which payhub shows who it is: it shows nothing.
	Cert string `koanf:"cert"`
	Key  string `koanf:"key"`
	// ServerName is the name in the brokers' certificates: that of their addresses.
	ServerName string `koanf:"serverName"`
}

// SASL says how payhub logs in.
type SASL struct {
	// Mechanism is PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.
	Mechanism string `koanf:"mechanism"`
	// User and Password are for all mechanisms but OAUTHBEARER.
	User     string `koanf:"user"`
	Password string `koanf:"password"`
	// TokenURL, ClientID, ClientSecret and Scopes get the token of OAUTHBEARER, by client credentials.
	TokenURL     string   `koanf:"tokenUrl"`
	ClientID     string   `koanf:"clientId"`
	ClientSecret string   `koanf:"clientSecret"`
	Scopes       []string `koanf:"scopes"`
}

// client makes the configuration of a client. Everything that it opens ends with the context of its dialer.
func (s *Settings) client() (*sarama.Config, error) {
	c := sarama.NewConfig()
	c.ClientID = "payhub"
	c.Metadata.AllowAutoTopicCreation = false
	c.Metadata.Full = false                                                  // the topics that are written to, not all of the cluster's
	c.Metadata.Retry.Max, c.Metadata.Retry.Backoff = 10, 50*time.Millisecond // a new topic is known everywhere after some of these
	c.Net.DialTimeout, c.Net.ReadTimeout, c.Net.WriteTimeout = s.Timeout, s.Timeout, s.Timeout
	c.Admin.Timeout = s.Timeout
	if s.TLS != nil {
		var err error
		c.Net.TLS.Enable = true
		if c.Net.TLS.Config, err = s.TLS.config(); err != nil {
			return nil, err
		}
	}
	if s.SASL != nil {
		if err := s.SASL.use(c, s.Timeout); err != nil {
			return nil, err
		}
	}
	return c, c.Validate()
}

// dial connects a client, whose connections end with ctx.
func (s *Settings) dial(ctx context.Context) (sarama.Client, error) {
	config, err := s.client()
	if err != nil {
		return nil, err
	}
	config.Net.Proxy.Enable, config.Net.Proxy.Dialer = true, dialer{ctx, s.Timeout}
	client, err := sarama.NewClient(s.Brokers, config)
	if err != nil {
		return nil, fmt.Errorf("brokers %v: %w", s.Brokers, err)
	}
	return client, nil
}

func (t *TLS) config() (*tls.Config, error) {
	c := &tls.Config{ServerName: t.ServerName, MinVersion: tls.VersionTLS12}
	if t.CA != "" {
		text, err := os.ReadFile(t.CA)
		if err != nil {
			return nil, fmt.Errorf("tls.ca: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("tls.ca: %s has no certificate in PEM", t.CA)
		}
	}
	if t.Cert == "" && t.Key == "" {
		return c, nil
	}
	read := func() (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(t.Cert, t.Key)
		if err != nil {
			return nil, fmt.Errorf("tls.cert and tls.key: %w", err)
		}
		return &pair, nil
	}
	c.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return read() }
	_, err := read()
	return c, err
}

// use sets the mechanism.
func (s *SASL) use(c *sarama.Config, timeout time.Duration) error {
	c.Net.SASL.Enable = true
	c.Net.SASL.Mechanism = sarama.SASLMechanism(s.Mechanism)
	c.Net.SASL.User, c.Net.SASL.Password = s.User, s.Password
	switch s.Mechanism {
	case sarama.SASLTypeOAuth:
		if s.TokenURL == "" || s.ClientID == "" {
			return errors.New("sasl.tokenUrl and sasl.clientId are needed for OAUTHBEARER")
		}
		credentials := clientcredentials.Config{TokenURL: s.TokenURL, ClientID: s.ClientID, ClientSecret: s.ClientSecret, Scopes: s.Scopes}
		ctx := context.WithValue(context.Background(), oauth2.HTTPClient, &http.Client{Timeout: timeout})
		c.Net.SASL.TokenProvider = tokens{credentials.TokenSource(ctx)}
		return nil
	case sarama.SASLTypeSCRAMSHA256:
		c.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &login{hash: scram.SHA256} }
	case sarama.SASLTypeSCRAMSHA512:
		c.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &login{hash: scram.SHA512} }
	case sarama.SASLTypePlaintext:
	default:
		return oneOf("sasl.mechanism", s.Mechanism, "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")
	}
	if s.User == "" || s.Password == "" {
		return fmt.Errorf("sasl.user and sasl.password are needed for %s", s.Mechanism)
	}
	return nil
}

// tokens gives sarama the tokens of OAUTHBEARER. They are kept until they expire.
type tokens struct{ oauth2.TokenSource }

// Token implements sarama.AccessTokenProvider.
func (t tokens) Token() (*sarama.AccessToken, error) {
	token, err := t.TokenSource.Token()
	if err != nil {
		return nil, fmt.Errorf("sasl.tokenUrl returned no token: %w", err)
	}
	return &sarama.AccessToken{Token: token.AccessToken}, nil
}

// login is one SCRAM conversation.
type login struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

// Begin implements sarama.SCRAMClient.
func (l *login) Begin(user, password, authorization string) error {
	client, err := l.hash.NewClient(user, password, authorization)
	if err == nil {
		l.ClientConversation = client.NewConversation()
	}
	return err
}

// dialer opens connections that end with a context, whatever waits for an answer on them.
type dialer struct {
	ctx     context.Context
	timeout time.Duration
}

// Dial implements proxy.Dialer.
func (d dialer) Dial(network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: d.timeout}).DialContext(d.ctx, network, address)
	if err == nil {
		context.AfterFunc(d.ctx, func() { conn.Close() })
	}
	return conn, err
}
