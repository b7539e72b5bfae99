package http

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	nethttp "net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
)

// CodeForbidden is the BPMN error of a request to a host that is not to be called.
const CodeForbidden = "HostForbidden"

// maxBody is how much of an answer becomes variables.
const maxBody = 1 << 20

// do sends a request of which none is in doubt, once.
func (c *caller) do(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[Response] {
	in := job.Variables
	if in.asksFirst() {
		if known := c.askFirst(ctx, job); known != nil {
			return known
		}
	}
	ctx, cancel := callContext(ctx, job)
	defer cancel()
	r, unsent := c.prepare(ctx, in, job.IdempotencyKey)
	if unsent != nil {
		return unsent
	}
	switch err := announce(ctx, job); {
	case errors.Is(err, sdk.ErrAnnounced):
		return sdk.Unknown[Response](err)
	case err != nil:
		return sdk.NotSent[Response](err)
	}
	response, err := c.client.Do(r)
	if err != nil {
		return notAnswered(in, withoutAddress(err))
	}
	defer response.Body.Close()
	outcome := c.judge(in, r, response)
	// An earlier delivery may have been on its way when the status request found nothing.
	if in.changes() && in.StatusRequest != nil && rejected(outcome) && (job.Attempt > 1 || turnedAway(response.StatusCode)) {
		return c.confirm(ctx, job, outcome)
	}
	return outcome
}

// announce records in the engine that a request with an effect is about to be sent.
func announce(ctx context.Context, job sdk.Job[Request]) error {
	switch in := job.Variables; {
	case !in.repeatable():
		return job.AnnounceOnce(ctx)
	case in.changes():
		return job.Announce(ctx)
	}
	return nil
}

// callContext is that of one call for a job.
func callContext(ctx context.Context, job sdk.Job[Request]) (context.Context, context.CancelFunc) {
	return context.WithTimeout(limit.ForTenant(ctx, job.Institution), job.Variables.timeout())
}

// prepare makes the request ready to leave, or says why it cannot.
func (c *caller) prepare(ctx context.Context, in Request, key string) (r *nethttp.Request, unsent sdk.Outcome[Response]) {
	r, err := c.build(ctx, in, key)
	if err != nil {
		return nil, sdk.Fatal[Response](err)
	}
	if !c.allowed(r.URL.Hostname()) {
		return nil, sdk.Rejected[Response](CodeForbidden, "the host "+r.URL.Hostname()+" is not among those that may be called")
	}
	if err := c.authenticate(ctx, r, in.Authentication); err != nil {
		return nil, sdk.NotSent[Response](err)
	}
	sdk.SendOnce(r)
	return r, nil
}

func (r Request) timeout() time.Duration {
	if r.TimeoutSeconds == 0 {
		return 20 * time.Second
	}
	return time.Duration(r.TimeoutSeconds) * time.Second
}

// build makes the request.
func (c *caller) build(ctx context.Context, in Request, key string) (*nethttp.Request, error) {
	body, contentType := content(in.Body)
	r, err := nethttp.NewRequestWithContext(ctx, in.method(), in.URL, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("url is not an address that can be called")
	}
	if len(in.QueryParameters) > 0 {
		query := r.URL.Query()
		for name, value := range in.QueryParameters {
			query.Set(name, value)
		}
		r.URL.RawQuery = query.Encode()
	}
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	r.Header.Set("Accept", "application/json, */*;q=0.5")
	if in.changes() {
		name := in.IdempotencyHeader
		if name == "" {
			name = "Idempotency-Key"
		}
		r.Header.Set(name, key)
	}
	for name, value := range in.Headers {
		r.Header.Set(name, value)
	}
	return r, nil
}

// content is a body as it is sent: JSON as it is, a text as text, none for null.
func content(body json.RawMessage) (raw []byte, contentType string) {
	trimmed := bytes.TrimSpace(body)
	var text string
	switch {
	case len(trimmed) == 0 || string(trimmed) == "null":
		return nil, ""
	case trimmed[0] == '"' && json.Unmarshal(trimmed, &text) == nil:
		return []byte(text), "text/plain; charset=utf-8"
	}
	return trimmed, "application/json"
}

// notAnswered says what is known when no answer came: a request that only reads is as good as not sent.
func notAnswered(in Request, err error) sdk.MaybeUnknown[Response] {
	var dial *net.OpError
	switch {
	case sdk.IsBusy(err), errors.Is(err, syscall.ECONNREFUSED), errors.As(err, &dial) && dial.Op == "dial", !in.changes():
		return sdk.NotSent[Response](err)
	}
	return sdk.Unknown[Response](err)
}

// withoutAddress takes the address out of an error: it may have secrets or personal data in it.
func withoutAddress(err error) error {
	var of *url.Error
	if errors.As(err, &of) {
		return of.Err
	}
	return err
}

// judge makes an outcome of an answer.
func (c *caller) judge(in Request, r *nethttp.Request, response *nethttp.Response) sdk.MaybeUnknown[Response] {
	out, err := read(response)
	status := response.StatusCode
	code, details := strconv.Itoa(status), map[string]Response{"response": out}
	failure := func(cause error) error { return &sdk.Failure{Code: code, Details: details, Cause: cause} }
	if after, cause, refused := limit.Refused(response, time.Now()); refused {
		return sdk.NotSentFor[Response](failure(cause), after)
	}
	switch {
	case err != nil:
		return notAnswered(in, fmt.Errorf("the body of the %d response was cut off", status))
	case status/100 == 2:
		return sdk.Done(out)
	case status == nethttp.StatusUnauthorized && in.Authentication.Type == "oauth-client-credentials-flow":
		c.tokens.forget(in.Authentication, r)
		return sdk.NotSent[Response](failure(errors.New("the service rejected the token (401)")))
	case status >= 500 || status == nethttp.StatusRequestTimeout || status == nethttp.StatusTooEarly:
		return notAnswered(in, failure(fmt.Errorf("the service responded %d", status)))
	}
	return sdk.RejectedWith[Response](sdk.Rejection{
		Code: code, Message: "the service responded " + response.Status, Variables: out, Details: details,
	})
}

// read reads an answer whole.
func read(response *nethttp.Response) (Response, error) {
	out := Response{Status: response.StatusCode, Headers: map[string]string{}, Body: json.RawMessage("null")}
	for name, values := range response.Header {
		out.Headers[name] = values[0]
	}
	raw, err := io.ReadAll(io.LimitReader(response.Body, maxBody+1))
	switch {
	case err != nil:
		return out, err
	case len(raw) == 0:
		return out, nil
	case len(raw) > maxBody:
		out.Truncated = true
		return out, nil
	}
	kind, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type")) // what cannot be read is no JSON
	if (kind == "application/json" || strings.HasSuffix(kind, "+json")) && json.Valid(raw) {
		out.Body = raw
		return out, nil
	}
	out.Body, err = json.Marshal(string(raw))
	return out, err
}
