package cli

import (
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/internal/config"
)

// generalHandlers serve the connectors that are of no scheme and no account system.
func (n *node) generalHandlers() ([]sdk.Handler, error) {
	c := n.Connectors
	rest, err := n.restOptions(c.HTTP)
	if err != nil {
		return nil, failed("start", "connectors.http.certificates: "+err.Error(), "")
	}
	o := notify.Options{WebhookKey: []byte(c.Webhook.Key), Limits: rest.Limits}
	if host, port, err := net.SplitHostPort(c.Mail.Server); err == nil { // checked with the configuration
		number, _ := strconv.Atoi(port)
		o.Mail = notify.Mail{Host: host, Port: number, From: c.Mail.From, User: c.Mail.User, Password: c.Mail.Password, Plain: host == "127.0.0.1" || host == "localhost"}
	}
	custom, err := n.customHandlers()
	return slices.Concat(http.Handlers(rest), notify.Handlers(o), custom), err
}

// restOptions say how models call hosts.
func (n *node) restOptions(c config.REST) (http.Options, error) {
	o := http.Options{Hosts: c.Hosts, TLS: map[string]*tls.Config{}, Limits: limits(c.Limits)}
	for _, h := range c.Certificates {
		var err error
		if o.TLS[h.Host], err = n.certificatesFor("host "+h.Host, h.Host, config.Certificates{Cert: h.Cert, Key: h.Key, CA: h.CA}); err != nil {
			return o, fmt.Errorf("%s: %w", h.Host, err)
		}
	}
	return o, nil
}

// secrets is where {{secrets.NAME}} comes from.
func (n *node) secrets() secret.Provider {
	if n.Connectors.Secrets != "" {
		return secret.Folder(n.Connectors.Secrets)
	}
	return secret.Env(config.EnvSecrets)
}
