// Package notify is the connector that tells people and systems about something: by e-mail, and by a signed webhook.
//
// This package is not part of the supported API, and may change in any release.
package notify

import (
	"crypto/tls"
	nethttp "net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdk/trace"
)

// Options say how notifications leave.
type Options struct {
	// Mail is the server that takes e-mails; without a Host there is no e-mail.
	Mail Mail
	// WebhookKey signs webhooks (HMAC-SHA256), at least 32 bytes; without it there are no webhooks.
	WebhookKey []byte
	// Hosts are those that a task's webhook may call, as for a REST task.
	Hosts []string
	// Transport is what webhooks go out by; nil is net/http's.
	Transport nethttp.RoundTripper
	// Limits are those of each webhook host for each institution; the zero value is none.
	Limits limit.Limits
	// Now is the clock of signatures; nil is time.Now.
	Now func() time.Time
}

// Mail is a mail server and who sends by it.
type Mail struct {
	Host string
	Port int // 0 is 587
	// From is the sender, as in RFC 5322: name and address, or the address alone.
	From           string
	User, Password string
	// TLS checks the server's certificate; nil is the system's authorities.
	TLS *tls.Config
	// Plain allows a server without TLS: for a relay on loopback.
	Plain bool
}

// Handlers serve the job types that the options have what it takes for.
func Handlers(o Options) []sdk.Handler {
	var handlers []sdk.Handler
	if o.Mail.Host != "" {
		handlers = append(handlers, email(o.Mail))
	}
	if len(o.WebhookKey) > 0 {
		handlers = append(handlers, webhook(o))
	}
	return handlers
}

// webhooks is the client that they go out by.
func (o Options) webhooks() *nethttp.Client {
	return &nethttp.Client{
		Transport:     trace.Transport(limit.Transport(limit.New(limit.Same(o.Limits)), o.Transport)),
		CheckRedirect: func(*nethttp.Request, []*nethttp.Request) error { return nethttp.ErrUseLastResponse },
	}
}

func (o Options) now() time.Time {
	if o.Now == nil {
		return time.Now()
	}
	return o.Now()
}
