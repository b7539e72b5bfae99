package http

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"net/url"
	"strconv"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/wire"
)

// CodeForbidden is the BPMN error of a request to a host that is not to be called.
const CodeForbidden = "HostForbidden"

const (
	defaultTimeout = 20 * time.Second
	maxTimeout     = 300 * time.Second
)

// do sends a request of which none is in doubt, once.
func (c *caller) do(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[output] {
	in := job.Variables
	if in.asksFirst() && c.mayAskForToken(in.Authentication) { // otherwise prepare rejects the task
		if known := c.askFirst(ctx, job); known != nil {
			return known
		}
	}
	ctx, cancel := c.callContext(ctx, job)
	defer cancel()
	r, unsent := c.prepare(ctx, in, job.IdempotencyKey)
	if unsent != nil {
		return unsent
	}
	switch err := announce(ctx, job); {
	case errors.Is(err, sdk.ErrAnnounced):
		return sdk.Unknown[output](err)
	case err != nil:
		return sdk.NotSent[output](err)
	}
	response, err := wire.Do(c.client, r)
	if wire.IsNotSent(err) {
		return sdk.NotSent[output](noResponse(withoutAddress(err)))
	}
	if err != nil {
		return notAnswered(in, noResponse(withoutAddress(err)))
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
func (c *caller) callContext(ctx context.Context, job sdk.Job[Request]) (context.Context, context.CancelFunc) {
	return context.WithTimeout(limit.ForTenant(ctx, job.Institution), timeout(job.Variables))
}

// prepare makes the request ready to leave, or says why it cannot.
func (c *caller) prepare(ctx context.Context, in Request, key string) (r *nethttp.Request, unsent sdk.Outcome[output]) {
	r, err := build(ctx, in, key)
	if err != nil {
		return nil, sdk.Fatal[output](err)
	}
	if !c.allowed(r.URL.Hostname()) {
		return nil, sdk.Rejected[output](CodeForbidden, "the host "+r.URL.Hostname()+" is not among those that may be called")
	}
	if !c.mayAskForToken(in.Authentication) {
		return nil, sdk.Rejected[output](CodeForbidden, "the host of the token endpoint is not among those that may be called")
	}
	if err := c.authenticate(ctx, r, in.Authentication); err != nil {
		return nil, sdk.NotSent[output](err)
	}
	return r, nil
}

// timeout is how long a whole call may take.
func timeout(in Request) time.Duration {
	seconds := cmp.Or(in.TimeoutSeconds, max(in.ConnectionTimeoutSeconds, 0))
	return cmp.Or(time.Duration(min(seconds, int(maxTimeout.Seconds())))*time.Second, defaultTimeout)
}

// build makes the request.
func build(ctx context.Context, in Request, key string) (*nethttp.Request, error) {
	if in.StoreResponse {
		return nil, errors.New("storeResponse is not implemented, because payhub has no document store")
	}
	if in.Authentication.Type == "bearer" && in.Authentication.Token == "" {
		return nil, errors.New("authentication.token is empty or null")
	}
	header, err := headerOf(in, key)
	if err != nil {
		return nil, err
	}
	body, contentType, err := content(in, header.Get("Content-Type"))
	if err != nil {
		return nil, err
	}
	if contentType != "" {
		header.Set("Content-Type", contentType)
	}
	r, err := nethttp.NewRequestWithContext(withHead(ctx), in.method(), escapeAddress(in.URL), bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("url is not an address that can be called")
	}
	addParameters(r.URL, in.QueryParameters)
	r.Header, r.Host = header, cmp.Or(header.Get("Host"), r.Host)
	return r, nil
}

// headerOf returns a request's headers. It rejects an invalid one here, where it is still certain that nothing was sent.
func headerOf(in Request, key string) (nethttp.Header, error) {
	header := nethttp.Header{}
	if in.changes() {
		header.Set(cmp.Or(in.IdempotencyHeader, "Idempotency-Key"), key)
	}
	for name, value := range in.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return nil, fmt.Errorf("the header %q has a character that HTTP does not allow, such as a line break", name)
		}
		header.Set(name, value)
	}
	return header, nil
}

// notAnswered is the outcome of a request that may have left, and has no usable response. One that only reads is as good as not sent.
func notAnswered(in Request, err error) sdk.MaybeUnknown[output] {
	if !in.changes() {
		return sdk.NotSent[output](err)
	}
	return sdk.Unknown[output](err)
}

// noResponse gives an error the code by which Camunda's error expressions know a timeout or a broken connection.
func noResponse(err error) error {
	if sdk.IsBusy(err) {
		return err
	}
	return &sdk.Failure{Code: strconv.Itoa(nethttp.StatusRequestTimeout), Cause: err}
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
func (c *caller) judge(in Request, r *nethttp.Request, response *nethttp.Response) sdk.MaybeUnknown[output] {
	out, err := read(response)
	status := response.StatusCode
	code, details := strconv.Itoa(status), map[string]output{"response": out}
	failure := func(cause error) error { return &sdk.Failure{Code: code, Details: details, Cause: cause} }
	if after, cause, refused := limit.Refused(response, time.Now()); refused {
		return sdk.NotSentFor[output](failure(cause), after)
	}
	switch {
	case err != nil:
		return notAnswered(in, err)
	case status/100 == 2:
		return sdk.Done(out)
	case status == nethttp.StatusUnauthorized && in.Authentication.Type == "oauth-client-credentials-flow":
		c.tokens.forget(in.Authentication, r)
		return sdk.NotSent[output](failure(errors.New("the service rejected the token (401)")))
	case status >= 500 || status == nethttp.StatusRequestTimeout || status == nethttp.StatusTooEarly:
		return notAnswered(in, failure(fmt.Errorf("the service responded %d", status)))
	}
	// It has no variables, because a caught error would overwrite the process's status, headers and body.
	return sdk.RejectedWith[output](sdk.Rejection{
		Code: code, Message: "the service responded " + response.Status,
		Details: object{"response": out, "status": out.Status, "headers": out.Headers, "body": out.Body},
	})
}
