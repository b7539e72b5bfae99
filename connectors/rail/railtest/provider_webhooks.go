package railtest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

const verifyWebhooks = "verify the provider's signature over the raw body, or query the provider. For a fixed secret, pass --webhook-secret"

var (
	changedResultRule       = rule{"a changed copy of a webhook does not reach the hub", verifyWebhooks, changedResult}
	changedNotificationRule = rule{"a changed copy of a notification does not reach the hub", verifyWebhooks, changedNotification}
)

var errNoWebhook = unproven{
	"the kit has seen no webhook with a reference that it can change",
	"pass --webhook, and let the provider call the same path at --listen; for --notify, pass --webhook-secret",
}

func changedResult(ctx context.Context, t trial) error {
	switch {
	case !t.pushes():
		return noPushes
	case t.Webhooks == nil:
		return errNoWebhook
	case t.Pending.ID == "":
		return noParty("--pending-party")
	}
	var op rail.Operation
	var pushed rail.Result
	var err error
	webhooks := t.Webhooks.During(faultproxy.Plan{}, func() { op, pushed, err = t.pushedResult(ctx) })
	if err != nil {
		return err
	}
	references := []string{op.Reference, rail.ShortReference(op.Reference), op.ProviderReference, pushed.ProviderReference}
	return t.replayChanged(ctx, webhooks, references, func() error {
		_, _, err := t.pushedResult(ctx)
		return err
	})
}

func changedNotification(ctx context.Context, t trial) error {
	webhooks := cmp.Or(t.Webhooks, &Proxy{})
	var reported []rail.Incoming
	var err error
	seen := webhooks.During(faultproxy.Plan{}, func() { reported, _, err = t.notify(ctx, false) })
	if err != nil {
		return err
	}
	return t.replayChanged(ctx, seen, []string{reported[0].ProviderReference}, func() error {
		_, err := t.Notify(ctx) // The adapter reports a payment before it responds.
		return err
	})
}

// altered changes the last character, and keeps a digit a digit.
func altered(text string) string {
	if strings.HasSuffix(text, "0") {
		return text[:len(text)-1] + "1"
	}
	return text[:len(text)-1] + "0"
}

// alteredReference changes a reference of payhub's in the payment's id, so that it stays well formed. A short reference may be a
// provider's counter, whose neighbours are real operations, so it gets further digits instead.
func alteredReference(reference string) string {
	const within, shortest = 8, 12
	if len(reference) < shortest {
		return reference + "9071"
	}
	return altered(reference[:within]) + reference[within:]
}

// replayChanged sends each webhook again with other references, and without the secret, as a stranger could. An adapter may
// acknowledge a webhook before it processes it, so the copies are judged only after passGenuine has brought a later one to the hub.
func (t trial) replayChanged(ctx context.Context, webhooks []faultproxy.Exchange, references []string, passGenuine func() error) error {
	var pairs, changed []string
	for _, reference := range references {
		if reference != "" {
			pairs = append(pairs, reference, alteredReference(reference))
			changed = append(changed, alteredReference(reference))
		}
	}
	change := strings.NewReplacer(pairs...).Replace
	sent := 0
	for _, webhook := range webhooks {
		if original := webhook.URL + string(webhook.Body); change(original) == original {
			continue
		}
		unsigned := webhook // An adapter may verify a signature only if there is one.
		unsigned.Header = http.Header{"Content-Type": {webhook.Header.Get("Content-Type")}}
		if err := cmp.Or(t.sendCopy(ctx, webhook, change), t.sendCopy(ctx, unsigned, change)); err != nil {
			return err
		}
		sent++
	}
	if sent == 0 {
		return errNoWebhook
	}
	if err := passGenuine(); err != nil {
		return err
	}
	if reference := t.Hub.believed(changed); reference != "" {
		return fmt.Errorf("the hub got an outcome for %s, which the provider has never sent", reference)
	}
	return nil
}

func (t trial) sendCopy(ctx context.Context, webhook faultproxy.Exchange, change func(string) string) error {
	forget := func(text string) string {
		if t.WebhookSecret == "" {
			return text
		}
		return strings.ReplaceAll(text, t.WebhookSecret, altered(t.WebhookSecret))
	}
	request, err := http.NewRequestWithContext(ctx, webhook.Method, webhook.URL, bytes.NewBufferString(forget(change(string(webhook.Body)))))
	if err != nil {
		return err
	}
	request.Host = webhook.Host
	request.URL.Path, request.URL.RawPath = forget(request.URL.Path), ""
	request.URL.RawQuery = forget(change(request.URL.RawQuery))
	for name, values := range webhook.Header {
		request.Header.Set(name, forget(strings.Join(values, ", ")))
	}
	response, err := t.Webhooks.RoundTrip(request)
	if err != nil {
		return fmt.Errorf("the changed copy got no response: %w", err)
	}
	return response.Body.Close()
}

// believed returns one of the references for which the hub got money or a final result, or "". A push without a result only causes a query.
func (h *Hub) believed(references []string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, reference := range references {
		isPushed := func(p rail.Push) bool {
			named := p.Reference == rail.ExpandReference(reference) || p.Reference == reference || p.Result.ProviderReference == reference
			return named && isFinal(p.Result)
		}
		isReported := func(in rail.Incoming) bool { return in.ProviderReference == reference }
		if slices.ContainsFunc(h.pushes, isPushed) || slices.ContainsFunc(h.reported, isReported) {
			return reference
		}
	}
	return ""
}
