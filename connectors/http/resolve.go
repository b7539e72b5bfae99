package http

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/wire"
)

var errNoTrace = errors.New("the service has no record of the request")

// resolve finds out what became of a request that may have been sent.
func (c *caller) resolve(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[output] {
	in, why := job.Variables, "the task has no statusRequest"
	if in.repeatable() {
		return c.repeat(ctx, job)
	}
	if in.StatusRequest != nil {
		if status := c.ask(ctx, job); !errors.Is(status.Err(), errNoTrace) {
			return status
		}
		why = "the status request's 404 does not rule out that it is still in flight"
	}
	return sdk.Unknown[output](fmt.Errorf("the request may have been executed, and %s: check its outcome at the service; "+
		"if it was, complete the job; if not, %s", why, job.ResendHint()))
}

// askFirst sends the status request before the request itself. It returns nil if the service has no record of the request.
func (c *caller) askFirst(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[output] {
	status := c.ask(ctx, job)
	switch {
	case errors.Is(status.Err(), errNoTrace):
		return nil
	case status.String() == "unknown": // nothing has been sent, so a retry is safe
		return sdk.NotSent[output](status.Err())
	}
	return status
}

// repeat finds out by sending the request again. That a repeat does not get through says nothing about the request before it.
func (c *caller) repeat(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[output] {
	in := job.Variables
	within, cancel := c.callContext(ctx, job)
	defer cancel()
	r, unsent := c.prepare(within, in, job.IdempotencyKey)
	if unsent != nil {
		return sdk.Unknown[output](unsent.Err())
	}
	response, err := c.inquire(r)
	if err != nil {
		return stillOpen(err)
	}
	defer response.Body.Close()
	outcome := c.judge(in, r, response)
	away := turnedAway(response.StatusCode)
	if !away && (!rejected(outcome) || !in.changes()) {
		return outcome
	}
	open := sdk.Unknown[output](fmt.Errorf("the request may have been executed, and its repeat got the status %d", response.StatusCode))
	switch {
	case in.StatusRequest == nil:
		return open
	case away:
		return c.confirm(ctx, job, open)
	}
	return c.confirm(ctx, job, outcome)
}

// confirm returns ifAbsent only when the status request finds no trace of the request.
func (c *caller) confirm(ctx context.Context, job sdk.Job[Request], ifAbsent sdk.MaybeUnknown[output]) sdk.MaybeUnknown[output] {
	status := c.ask(ctx, job)
	if _, done := status.Value(); done {
		return status
	}
	if errors.Is(status.Err(), errNoTrace) {
		return ifAbsent
	}
	return sdk.Unknown[output](status.Err())
}

func rejected(outcome sdk.MaybeUnknown[output]) bool { return outcome.String() == "rejected" }

// turnedAway says that an answer is about the repeat alone: it was not let in, or the request before it still runs.
func turnedAway(status int) bool {
	switch status {
	case nethttp.StatusUnauthorized, nethttp.StatusForbidden, nethttp.StatusConflict, nethttp.StatusTooEarly:
		return true
	}
	return false
}

// ask finds out by the status request.
func (c *caller) ask(ctx context.Context, job sdk.Job[Request]) sdk.MaybeUnknown[output] {
	in := job.Variables
	ctx, cancel := c.callContext(ctx, job)
	defer cancel()
	question := Request{URL: strings.ReplaceAll(in.StatusRequest.URL, "{{key}}", url.QueryEscape(job.IdempotencyKey)), Headers: in.StatusRequest.Headers}
	r, err := build(ctx, question, "")
	if err != nil || !c.allowed(r.URL.Hostname()) {
		return sdk.Fatal[output](errors.New("statusRequest.url is not an address that may be called; check the request's outcome at the service"))
	}
	if !c.mayAskForToken(in.Authentication) {
		return sdk.Fatal[output](errors.New("the token endpoint may not be called; check the request's outcome at the service"))
	}
	if err := c.authenticate(ctx, r, in.Authentication); err != nil {
		return stillOpen(err)
	}
	response, err := c.inquire(r)
	if err != nil {
		return stillOpen(err)
	}
	defer response.Body.Close()
	out, err := read(response)
	switch {
	case err != nil:
		return sdk.Unknown[output](err)
	case response.StatusCode/100 == 2:
		return sdk.Done(out)
	case response.StatusCode == nethttp.StatusNotFound:
		return sdk.NotSent[output](errNoTrace)
	case response.StatusCode == nethttp.StatusUnauthorized:
		c.tokens.forget(in.Authentication, r)
	}
	return sdk.Unknown[output](fmt.Errorf("the status request got the status %d", response.StatusCode))
}

// inquire sends a repeat or a status request. A service that wants to be left alone for a while is *sdk.Busy.
func (c *caller) inquire(r *nethttp.Request) (*nethttp.Response, error) {
	response, err := wire.Do(c.client, r)
	if err != nil {
		return nil, withoutAddress(err)
	}
	if after, _, refused := limit.Refused(response, time.Now()); refused {
		response.Body.Close()
		return nil, &sdk.Busy{After: after, Cause: errors.New("the service responded " + response.Status)}
	}
	return response, nil
}

// stillOpen is a resolver's outcome when it got no answer. With NotSent for Busy it says that nobody could be asked, and is not asked again at once.
func stillOpen(err error) sdk.MaybeUnknown[output] {
	if sdk.IsBusy(err) {
		return sdk.NotSent[output](err)
	}
	return sdk.Unknown[output](err)
}
