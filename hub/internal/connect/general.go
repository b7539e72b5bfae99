package connect

import (
	"crypto/tls"
	"fmt"
	"net"
	"strconv"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
)

// NotifyOptions converts connectors.mail and connectors.webhook.
func NotifyOptions(c config.Connectors) notify.Options {
	o := notify.Options{WebhookKey: []byte(c.Webhook.Key), Limits: limits(c.HTTP.Limits)}
	if host, port, err := net.SplitHostPort(c.Mail.Server); err == nil { // checked with the configuration
		number, _ := strconv.Atoi(port)
		o.Mail = notify.Mail{Host: host, Port: number, From: c.Mail.From, User: c.Mail.User, Password: c.Mail.Password, Plain: host == "127.0.0.1" || host == "localhost"}
	}
	return o
}

// HTTPOptions converts connectors.http.
func (n Node) HTTPOptions(c config.REST) (http.Options, error) {
	o := http.Options{TLS: map[string]*tls.Config{}, Limits: limits(c.Limits)}
	for _, h := range c.Certificates {
		var err error
		if o.TLS[h.Host], err = n.ClientTLS("host "+h.Host, h.Host, netconf.Certificates{Cert: h.Cert, Key: h.Key, CA: h.CA}); err != nil {
			return o, fmt.Errorf("%s: %w", h.Host, err)
		}
	}
	return o, nil
}
