package notify

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
)

// JobWebhook posts one event to an address: Webhook → Sent.
const JobWebhook = "notify.webhook"

// The headers of a webhook.
const (
	// HeaderEvent is the event's id: the same in every delivery, for the receiver to know a repeat.
	HeaderEvent = "X-Event-Id"
	// HeaderSignature is t=TIME,v1=SIGNATURE: seconds since 1970, and HMAC-SHA256 in hex over "TIME.BODY".
	HeaderSignature = "X-Event-Signature"
)

// Webhook is what a task of JobWebhook says.
type Webhook struct {
	URL   string          `json:"url" label:"URL" required:"true" pattern:"^(https://|http://(127\\.|localhost[:/])|\\{\\{secrets\\.)" secret:"true" doc:"An https:// URL."`
	Event string          `json:"event" label:"Event" required:"true" max:"100" doc:"The event type, such as payment.committed."`
	Data  json.RawMessage `json:"data" label:"Data" doc:"The payload."`
}

// webhook makes the handler of JobWebhook. A receiver knows a repeat by its id, so a lost answer is no reason not to repeat.
func webhook(o Options) sdk.Handler {
	client := o.webhooks()
	return sdk.HandleWith(JobWebhook, sdk.Handling[Webhook, Sent]{
		Do: func(ctx context.Context, job sdk.Job[Webhook]) sdk.Outcome[Sent] {
			ctx, cancel := context.WithTimeout(limit.ForTenant(ctx, job.Institution), 20*time.Second)
			defer cancel()
			r, err := post(ctx, job.Variables.URL, job.IdempotencyKey, job.Variables.Event, job.Variables.Data, o.WebhookKey, o.now())
			if err != nil {
				return sdk.Fatal[Sent](err)
			}
			if !(http.Options{Hosts: o.Hosts}).Allows(r.URL.Hostname()) {
				return sdk.Rejected[Sent](http.CodeForbidden, "connectors.http.hosts does not list the host")
			}
			return deliver(client, r, o.now)
		},
	}, sdk.Describe(sdk.Description{
		Title: "Call a webhook", Text: "Posts one signed event, at least once. Receivers deduplicate by the header " + HeaderEvent + ".",
		Errors: []sdk.ErrorCode{
			{Code: "400 to 499", Meaning: "the receiver rejected the event"}, {Code: http.CodeForbidden, Meaning: "the host is not allowed"},
		},
	}))
}

// Teller posts events to addresses as tasks of JobWebhook do: for what no variable of a process may hold. An error says that the receiver
// may not have it.
type Teller func(ctx context.Context, address, id, event string, data any) error

// NewTeller makes a Teller; the options need a WebhookKey.
func NewTeller(o Options) Teller {
	client := o.webhooks()
	return func(ctx context.Context, address, id, event string, data any) error {
		text, err := json.Marshal(data)
		if err != nil {
			return err
		}
		r, err := post(ctx, address, id, event, text, o.WebhookKey, o.now())
		if err != nil {
			return err
		}
		response, err := client.Do(r)
		if err != nil {
			return withoutAddress(err)
		}
		defer response.Body.Close()
		io.Copy(io.Discard, io.LimitReader(response.Body, 64<<10)) // so that the connection can be used again
		if response.StatusCode/100 != 2 {
			return fmt.Errorf("the receiver responded with %d", response.StatusCode)
		}
		return nil
	}
}

// withoutAddress is why a call failed, without where it went: addresses may hold secrets.
func withoutAddress(err error) error {
	var of *url.Error
	if errors.As(err, &of) {
		return of.Err
	}
	return err
}

// post makes the signed request.
func post(ctx context.Context, address, id, event string, data json.RawMessage, key []byte, at time.Time) (*nethttp.Request, error) {
	if len(data) == 0 {
		data = json.RawMessage("null")
	}
	body, err := json.Marshal(struct {
		ID    string          `json:"id"`
		Event string          `json:"event"`
		Data  json.RawMessage `json:"data"`
	}{id, event, data})
	if err != nil {
		return nil, err
	}
	r, err := nethttp.NewRequestWithContext(ctx, nethttp.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("url is not an address that can be called")
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(HeaderEvent, id)
	r.Header.Set(HeaderSignature, Signature(key, at, body))
	return r, nil
}

// Signature is the content of HeaderSignature.
func Signature(key []byte, at time.Time, body []byte) string {
	seconds := strconv.FormatInt(at.Unix(), 10)
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(seconds + "."))
	mac.Write(body)
	return "t=" + seconds + ",v1=" + hex.EncodeToString(mac.Sum(nil))
}

func deliver(client *nethttp.Client, r *nethttp.Request, now func() time.Time) sdk.Outcome[Sent] {
	response, err := client.Do(r)
	if err != nil {
		return sdk.NotSent[Sent](withoutAddress(err))
	}
	defer response.Body.Close()
	io.Copy(io.Discard, io.LimitReader(response.Body, 64<<10)) // so that the connection can be used again
	if after, err, refused := limit.Refused(response, now()); refused {
		return sdk.NotSentFor[Sent](err, after)
	}
	switch status := response.StatusCode; {
	case status/100 == 2:
		return sdk.Done(Sent{Sent: "yes"})
	case status/100 == 4 && status != nethttp.StatusRequestTimeout:
		return sdk.Rejected[Sent](strconv.Itoa(status), fmt.Sprintf("the receiver responded with %d", status))
	default:
		return sdk.NotSent[Sent](fmt.Errorf("the receiver responded with %d", status))
	}
}
