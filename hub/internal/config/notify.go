package config

import (
	"net/mail"
	"net/url"
	"slices"
)

func (l *Loaded) validateNotify(refuse func(key, format string, args ...any)) {
	n := l.Operations.Notify
	recipients := slices.Concat(n.Operators, n.Approvers)
	for _, list := range []struct {
		key       string
		addresses []string
	}{{"operations.notify.operators", n.Operators}, {"operations.notify.approvers", n.Approvers}} {
		for _, address := range list.addresses {
			if _, err := mail.ParseAddress(address); err != nil {
				refuse(list.key, "has %q, which is no e-mail address", address)
			}
		}
	}
	if len(recipients) > 0 && l.Connectors.Mail.Server == "" {
		refuse("connectors.mail.server", "is empty, and operations.notify names e-mail addresses: set it")
	}
	if n.Webhook != "" && !isSecureURL(n.Webhook) {
		refuse("operations.notify.webhook", "must be an https:// URL, or http:// on loopback")
	}
	if n.Webhook != "" && l.Connectors.Webhook.Key == "" {
		refuse("connectors.webhook.key", "is empty, and operations.notify.webhook is set: set it (openssl rand -hex 32 makes one)")
	}
	notifies := len(recipients) > 0 || n.Webhook != ""
	if notifies && !isSecureURL(n.Link) {
		refuse("operations.notify.link", "is %q: must be the console's URL, such as https://hub.example/console/", n.Link)
	}
	if notifies && l.Operations.Store == "none" {
		refuse("operations.store", "is none, and operations.notify needs a store")
	}
	if n.OverdueAfter < 0 {
		refuse("operations.notify.overdueAfter", "is negative: 0s is never")
	}
}

func isSecureURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "https" || u.Scheme == "http" && isLoopback(u.Hostname())
}
