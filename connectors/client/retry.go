package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	defaultAttempts = 6
	attemptTimeout  = 30 * time.Second
	firstBackoff    = 250 * time.Millisecond
	// A longer Retry-After ends the call.
	maxBackoff = time.Minute
)

// conclusiveStatuses concern the request itself, so an earlier attempt whose response was lost has had the same one. A conflict
// does so only with an idempotency key. Without one, the lost attempt may have caused it.
var conclusiveStatuses = []int{400, 404, 405, 410, 413, 415, 422}

// Do calls any JSON route with retries, and decodes the response into result. idempotencyKey may be empty, and body and result may be nil.
func (c *Client) Do(ctx context.Context, method, path, idempotencyKey string, body, result any) error {
	request := request{method: method, path: path, idempotencyKey: idempotencyKey}
	if body != nil {
		var err error
		if request.body, err = json.Marshal(body); err != nil {
			return err
		}
	}
	mayHaveRun := false
	for attempt := 1; ; attempt++ {
		last := c.send(ctx, request, result)
		isKeyedConflict := last.status == http.StatusConflict && idempotencyKey != ""
		if last.err == nil || isKeyedConflict || slices.Contains(conclusiveStatuses, last.status) {
			return last.err
		}
		isLost := last.status == 0 || last.status == http.StatusRequestTimeout || last.status >= http.StatusInternalServerError
		mayHaveRun = mayHaveRun || isLost && method != http.MethodGet
		isTransient := isLost || last.status == http.StatusTooManyRequests
		mayRetry := isTransient && attempt < cmp.Or(c.MaxAttempts, defaultAttempts) && last.retryAfter <= maxBackoff
		if mayRetry && sleep(ctx, max(backoff(attempt), last.retryAfter)) == nil {
			continue
		}
		if mayHaveRun {
			return &UnknownOutcomeError{IdempotencyKey: idempotencyKey, Cause: last.err}
		}
		return cmp.Or(ctx.Err(), last.err)
	}
}

type request struct {
	method, path, idempotencyKey string
	body                         []byte
}

// outcome is that of one attempt. Its status is 0 without a whole response.
type outcome struct {
	err        error
	status     int
	retryAfter time.Duration
}

func (c *Client) send(ctx context.Context, r request, result any) outcome {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	sent, err := http.NewRequestWithContext(ctx, r.method, strings.TrimSuffix(c.URL, "/")+r.path, bytes.NewReader(r.body))
	if err != nil {
		return outcome{err: err, status: http.StatusBadRequest}
	}
	sent.Header = c.header(r.idempotencyKey)
	// After a redirect, Go would send a POST as a GET, and return a list in place of the payment.
	transport := *cmp.Or(c.HTTP, http.DefaultClient)
	transport.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := transport.Do(sent)
	if err != nil {
		return outcome{err: err}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return outcome{err: err}
	case response.StatusCode >= http.StatusMultipleChoices:
		return rejection(response, body)
	case result == nil, response.StatusCode == http.StatusNoContent:
		return outcome{}
	}
	return outcome{err: json.Unmarshal(body, result)}
}

func (c *Client) header(idempotencyKey string) http.Header {
	header := http.Header{"Content-Type": {"application/json"}, "Prefer": {"wait=5"}}
	if c.Key != "" {
		header.Set("Authorization", "Bearer "+c.Key)
	}
	if c.Tenant != "" {
		header.Set("Platform-TenantId", c.Tenant)
	}
	if idempotencyKey != "" {
		header.Set("Idempotency-Key", idempotencyKey)
	}
	return header
}

func rejection(response *http.Response, body []byte) outcome {
	failure := &Error{RequestID: response.Header.Get("X-Request-Id")}
	_ = json.Unmarshal(body, &failure.Problem) // A proxy's error has another form, and then no code.
	failure.Status = response.StatusCode
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // The hub sends no date.
	return outcome{err: failure, status: response.StatusCode, retryAfter: time.Duration(seconds) * time.Second}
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
