package payments

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

const (
	listenName     = "webhook listen"
	listenInterval = time.Second
	// receiverTimeout is that of the hub's own deliveries.
	receiverTimeout = 10 * time.Second
)

// listener polls the event feed with the caller's credential, and posts each event as a webhook would.
type listener struct {
	app                 *kit.App
	url, tenant, secret string
	types               []string
	since               time.Duration
	signer              *standardwebhooks.Webhook
}

func webhookListenCommand(a *kit.App) *cobra.Command {
	l := listener{app: a}
	c := &cobra.Command{
		Use: "listen URL", Short: "post signed events to a server on this machine, until Ctrl-C", Args: kit.Arguments(1, 1, "one URL"),
		Example: "  payhub webhook listen http://127.0.0.1:9000/payhub --types payment.committed,payment.aborted",
		RunE: func(c *cobra.Command, args []string) error {
			l.url = args[0]
			if err := l.prepare(); err != nil {
				return err
			}
			if err := l.follow(c.Context()); c.Context().Err() == nil {
				return err
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&l.tenant, "tenant", "", "the tenant, if the credential has several")
	f.StringVar(&l.secret, "secret", "", "the secret that signs the events; generated and printed if empty")
	f.StringSliceVar(&l.types, "types", nil, "only these types of events; default: all events of payments")
	f.DurationVar(&l.since, "since", 0, "begin with the events of this past period, such as 10m")
	return c
}

func (l *listener) prepare() (err error) {
	if target, err := url.Parse(l.url); err != nil || target.Host == "" || target.Scheme != "http" && target.Scheme != "https" {
		return kit.Usage(listenName, "the receiver's address is no HTTP URL", "write it like http://127.0.0.1:9000/payhub")
	}
	if l.secret == "" {
		l.secret = "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()))
		fmt.Fprintln(l.app.Err, "Verify the signatures with the secret", l.secret)
	}
	if l.signer, err = standardwebhooks.NewWebhook(l.secret); err != nil {
		return kit.Usage(listenName, "--secret must be whsec_ and a value in base64", "leave it out to get a new one")
	}
	return nil
}

// follow returns only after an error that a retry cannot fix, or at the end of ctx.
func (l *listener) follow(ctx context.Context) error {
	query := url.Values{"since": {time.Now().Add(-l.since).UTC().Format(time.RFC3339Nano)}}
	if slices.ContainsFunc(l.types, func(name string) bool { return strings.HasPrefix(name, "batch.") }) {
		query.Set("include", "batches")
	}
	call := kit.HTTPCall{Method: http.MethodGet}
	if l.tenant != "" {
		call.Header = map[string]string{"Platform-TenantId": l.tenant}
	}
	for ctx.Err() == nil {
		var page struct {
			Items   []json.RawMessage
			Next    string
			HasMore bool
		}
		call.Path = "/v1/events?" + query.Encode()
		if err := l.app.CallHTTP(ctx, listenName, call, &page); err != nil {
			failure := kit.AsFailure(err)
			isBusy := failure.HTTPStatus == http.StatusTooManyRequests || failure.HTTPStatus >= http.StatusInternalServerError
			if ctx.Err() != nil || !isBusy && failure.Code != kit.ExitUnreachable {
				return err
			}
			l.app.Warn(err.Error())
			awaitNextPoll(ctx)
			continue
		}
		for _, event := range page.Items {
			if err := l.deliver(ctx, event); err != nil {
				return err
			}
		}
		query.Del("since")
		query.Set("after", page.Next)
		if !page.HasMore {
			awaitNextPoll(ctx)
		}
	}
	return ctx.Err()
}

// deliver repeats an event until the receiver responds, because a developer's server restarts often. It prints any status and goes on.
func (l *listener) deliver(ctx context.Context, body []byte) error {
	var event struct{ ID, Type string }
	if err := json.Unmarshal(body, &event); err != nil || len(l.types) > 0 && !slices.Contains(l.types, event.Type) {
		return err
	}
	for ctx.Err() == nil {
		status, err := l.post(ctx, event.ID, body)
		if err == nil {
			return l.app.Print(map[string]any{"id": event.ID, "type": event.Type, "status": status}, func(w io.Writer) {
				fmt.Fprintln(w, status, event.Type, event.ID)
			})
		}
		l.app.Warn("the receiver gave no response, so the event is repeated: " + err.Error())
		awaitNextPoll(ctx)
	}
	return ctx.Err()
}

func (l *listener) post(ctx context.Context, id string, body []byte) (status int, err error) {
	ctx, cancel := context.WithTimeout(ctx, receiverTimeout)
	defer cancel()
	now := time.Now()
	signature, err := l.signer.Sign(id, now, body)
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, l.url, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header = http.Header{
		"Content-Type": {"application/json"}, "Webhook-Id": {id}, "Webhook-Signature": {signature},
		"Webhook-Timestamp": {strconv.FormatInt(now.Unix(), 10)},
	}
	// The bare transport adds no credential of the hub, and follows no redirect.
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return 0, err
	}
	response.Body.Close()
	return response.StatusCode, nil
}

func awaitNextPoll(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(listenInterval):
	}
}
