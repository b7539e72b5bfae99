package config

import (
	"net"
	"strconv"
	"strings"
)

// validateConnectors checks the settings of connectors that are not of one tenant.
func (l *Loaded) validateConnectors(refuse func(key, format string, args ...any)) {
	c := &l.Connectors
	for i, h := range c.HTTP.Certificates {
		switch {
		case h.Host == "" || strings.ContainsAny(h.Host, ":/*"):
			const notAHost = "has %q as the host of entry %d: must be a name such as api.example, without scheme and port"
			refuse("connectors.http.certificates", notAHost, h.Host, i+1)
		case (h.Cert == "") != (h.Key == ""):
			refuse("connectors.http.certificates", "has only one of cert and key for %s: a certificate needs its key", h.Host)
		case h.Cert == "" && h.CA == "":
			refuse("connectors.http.certificates", "names no file for %s: give cert and key, ca, or all three", h.Host)
		}
	}
	for _, l := range []struct {
		key  string
		have int
	}{{"perSecond", c.HTTP.Limits.PerSecond}, {"concurrent", c.HTTP.Limits.Concurrent}, {"failures", c.HTTP.Limits.Failures}} {
		if l.have < 0 {
			refuse("connectors.http.limits."+l.key, "is %d: must not be negative", l.have)
		}
	}
	if c.Mail.Server != "" {
		host, port, err := net.SplitHostPort(c.Mail.Server)
		if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || n == 0 || host == "" {
			refuse("connectors.mail.server", "is %q: must be host:port, such as mail.example:587", c.Mail.Server)
		}
		if c.Mail.From == "" {
			refuse("connectors.mail.from", "is empty: e-mails need a sender")
		}
	}
	if n := len(c.Webhook.Key); n > 0 && n < 32 {
		refuse("connectors.webhook.key", "has %d characters: must have at least 32 (openssl rand -hex 32 makes one)", n)
	}
}
