package client

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

const (
	defaultAttempts = 6
	defaultTimeout  = 30 * time.Second
	firstBackoff    = 250 * time.Millisecond
	// A longer Retry-After ends the call.
	maxBackoff = time.Minute
)

// conclusiveStatuses concern the request itself if the hub sends them, so an earlier attempt whose response was lost has had the same
// one. A conflict does so only with an idempotency key. Without one, or for a deletion, the lost attempt may have caused it.
var conclusiveStatuses = []int{400, 404, 405, 410, 413, 415, 422}

// do sends a request until its outcome is known, and passes the body of a success to parse, which may be nil.
func (c *Client) do(ctx context.Context, r request, parse func([]byte) error) error {
	built, err := c.build(ctx, r)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	mayHaveRun := false
	for attempt := 1; ; attempt++ {
		last := c.send(built, parse)
		isKeyedConflict := last.status == http.StatusConflict && r.idempotencyKey != ""
		isConclusive := last.isFromHub && r.method != http.MethodDelete && (isKeyedConflict || slices.Contains(conclusiveStatuses, last.status))
		if last.err == nil || isConclusive {
			return last.err
		}
		isLost := last.status == 0 || last.status == http.StatusRequestTimeout || last.status >= http.StatusInternalServerError
		mayHaveRun = mayHaveRun || isLost && !last.isUnsent && r.method != http.MethodGet
		isTransient := isLost || last.status == http.StatusTooManyRequests
		mayRetry := isTransient && attempt < cmp.Or(c.MaxAttempts, defaultAttempts) && last.retryAfter <= maxBackoff
		if mayRetry && sleep(ctx, max(backoff(attempt), last.retryAfter)) == nil {
			continue
		}
		if mayHaveRun {
			return &UnknownOutcomeError{IdempotencyKey: r.idempotencyKey, Cause: last.err}
		}
		return cmp.Or(ctx.Err(), last.err)
	}
}

// outcome is that of one attempt. Its status is 0 without a whole response.
type outcome struct {
	err        error
	status     int
	retryAfter time.Duration
	isFromHub  bool
	isUnsent   bool
}

func (c *Client) send(built *http.Request, parse func([]byte) error) outcome {
	ctx, cancel := context.WithTimeout(built.Context(), cmp.Or(c.Timeout, defaultTimeout))
	defer cancel()
	// A dial error alone proves nothing: net/http dials again by itself after it has lost a request on an old connection.
	var wantedConnection, gotConnection atomic.Bool
	sent := built.Clone(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { wantedConnection.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { gotConnection.Store(true) },
	}))
	sent.Body, _ = built.GetBody() // It copies a reader of bytes.
	// After a redirect, Go would send a POST as a GET, and return a list in place of the payment.
	transport := *cmp.Or(c.HTTP, http.DefaultClient)
	transport.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := transport.Do(sent)
	if err != nil {
		return outcome{err: err, isUnsent: wantedConnection.Load() && !gotConnection.Load()}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return outcome{err: err}
	case response.StatusCode >= http.StatusMultipleChoices:
		return rejection(response, body)
	case parse == nil, response.StatusCode == http.StatusNoContent:
		return outcome{}
	}
	return outcome{err: parse(body)}
}

func rejection(response *http.Response, body []byte) outcome {
	failure := &Error{RequestID: response.Header.Get("X-Request-Id")}
	isProblem := response.Header.Get("Content-Type") == "application/problem+json"
	if !isProblem || json.Unmarshal(body, &failure.Problem) != nil || failure.Status != response.StatusCode {
		failure.Problem = Problem{} // A proxy's error has another form, and then no code.
	}
	failure.Status = response.StatusCode
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // The hub sends no date.
	return outcome{err: failure, status: response.StatusCode, retryAfter: time.Duration(seconds) * time.Second, isFromHub: failure.Code != ""}
}

// backoff doubles up to 8 s, with jitter.
func backoff(attempt int) time.Duration {
	most := firstBackoff << min(attempt-1, 5)
	return most/2 + rand.N(most/2)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
