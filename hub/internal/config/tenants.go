package config

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// validateTenants refuses what no part could work with; whoever uses a setting checks the rest.
func (l *Loaded) validateTenants(refuse func(key, format string, args ...any)) {
	seen := map[string]bool{}
	for _, t := range l.Hub.Tenants {
		if t.ID == "" || seen[t.ID] {
			refuse("hub.tenants", "has %q twice or an empty name", t.ID)
		}
		seen[t.ID] = true
		if len(t.Clients) > 0 && l.Gateway.Security.Mode == "none" {
			refuse("hub.tenants", "has a tenant %q with clients, and gateway.security.mode none requires no certificate: set it to mtls, or remove them", t.ID)
		}
		reject := func(format string, args ...any) {
			refuse("hub.tenants", "tenant %q: %s", t.ID, fmt.Sprintf(format, args...))
		}
		if kinds := l.accountSystemKinds(); !slices.Contains(kinds, t.SystemKind()) {
			reject("accountSystem.kind is %q: must be %s", t.SystemKind(), strings.Join(kinds, ", "))
		}
		t.ValidateKeys(reject)
		if t.Scheme == "mojaloop" {
			simulated := l.simulators && t.Mojaloop.Hub == ""
			if u, err := url.Parse(t.Mojaloop.Hub); !simulated && (err != nil || u.Host == "") {
				refuse("hub.tenants", "has a tenant %q of the scheme mojaloop whose mojaloop.hub is %q: must be the scheme's address, such as https://hub.example", t.ID, t.Mojaloop.Hub)
			}
			if u, err := url.Parse(t.Mojaloop.Passwords); t.Mojaloop.Passwords != "" && (err != nil || u.Host == "") {
				refuse("hub.tenants", "has a tenant %q whose mojaloop.passwords is not an address such as https://bank.example/passwords", t.ID)
			}
			if t.Mojaloop.Passwords != "" && l.Connectors.Webhook.Key == "" {
				refuse("connectors.webhook.key", "is empty, and one-time passwords of tenant %q are posted to a webhook: set it (openssl rand -hex 32 makes one)", t.ID)
			}
			if simulated && l.Scheme.Security.CA != "" {
				refuse("scheme.security.ca", "is set, and the simulated scheme of tenant %q has no certificate: leave it out, or name mojaloop.hub", t.ID)
			}
			if !simulated && l.Scheme.Listen == "" {
				refuse("scheme.listen", "is empty, and tenant %q is reached by its scheme there: name an address", t.ID)
			}
		}
	}
}

// validateConnectors checks the settings of connectors that are not of one tenant.
func (l *Loaded) validateConnectors(refuse func(key, format string, args ...any)) {
	c := &l.Connectors
	for i, h := range c.HTTP.Certificates {
		switch {
		case h.Host == "" || strings.ContainsAny(h.Host, ":/*"):
			refuse("connectors.http.certificates", "has %q as the host of entry %d: must be a name such as api.example, without scheme and port", h.Host, i+1)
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
