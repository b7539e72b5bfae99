package demo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/retry"
)

type object = map[string]any

// operator is the name under which the demo acts. The console offers the same one to the visitor.
const operator = "operator"

var backoff = retry.Backoff{Min: 20 * time.Millisecond, Max: 500 * time.Millisecond}

// client sends requests to the demo's hub.
type client struct {
	origin  string
	railKey string
	http    *http.Client
}

func newClient(origin, railKey string) *client {
	transport := &http.Transport{DialContext: network.Dialer(&net.Dialer{})} // It has no proxy.
	return &client{origin: origin, railKey: railKey, http: &http.Client{Transport: transport}}
}

// request is a request with the headers that an API needs.
type request struct {
	method, path string
	header       map[string]string
	body         []byte
}

func post(path string, body object, header map[string]string) request {
	text, _ := json.Marshal(body) // it has only strings, lists and objects
	header["Content-Type"] = "application/json"
	return request{http.MethodPost, path, header, text}
}

// ofClient is a POST to the payment API. It waits up to some seconds for a payment's end.
func ofClient(tenant, path, key string, wait int, body object) request {
	header := map[string]string{"Platform-TenantId": tenant, "Idempotency-Key": "demo-" + key}
	if wait > 0 {
		header["Prefer"] = fmt.Sprintf("wait=%d", wait)
	}
	return post(path, body, header)
}

// ofOperator is a POST to the operations API.
func ofOperator(path, key string, body object) request {
	return post("/api/v1"+path, body, map[string]string{"X-Operator": operator, "X-CorrelationID": "demo-" + key})
}

// ofRail is a POST of one of greenbank's rails.
func (c *client) ofRail(route, rail string, body object) request {
	return post("/rails/"+route+"/"+greenbank+"/"+rail, body, map[string]string{"Authorization": "Bearer " + c.railKey})
}

// bodiless is a request without a body, in greenbank's name.
func bodiless(method, path string) request {
	return request{method: method, path: path, header: map[string]string{"Platform-TenantId": greenbank}}
}

// statusError is a response whose status is not 2xx.
type statusError struct {
	status int
	body   []byte
}

func (e *statusError) Error() string {
	return fmt.Sprintf("status %d: %s", e.status, bytes.TrimSpace(e.body))
}

func hasStatus(err error, status int) bool {
	failure, is := errors.AsType[*statusError](err)
	return is && failure.status == status
}

// send sends a request, and repeats it while the hub is starting or busy. response may be nil.
func (c *client) send(ctx context.Context, r request, response any) error {
	isBusy := func(err error) bool {
		return hasStatus(err, http.StatusServiceUnavailable) || hasStatus(err, http.StatusTooManyRequests)
	}
	if err := retry.While(ctx, backoff, isBusy, func() error { return c.sendOnce(ctx, r, response) }); err != nil {
		return fmt.Errorf("%s %s: %w", r.method, r.path, err)
	}
	return nil
}

func (c *client) sendOnce(ctx context.Context, r request, into any) error {
	sent, err := http.NewRequestWithContext(ctx, r.method, c.origin+r.path, bytes.NewReader(r.body))
	if err != nil {
		return err
	}
	for name, value := range r.header {
		sent.Header.Set(name, value)
	}
	response, err := c.http.Do(sent)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		return &statusError{response.StatusCode, body}
	case into == nil:
		return nil
	}
	return json.Unmarshal(body, into)
}

// await polls a path until its response is the wanted one. Lists lag behind the log, so it also waits for a 404 to end.
func await[T any](ctx context.Context, c *client, path string, wanted func(T) bool) (T, error) {
	var found T
	for range backoff.Attempts(ctx) {
		err := c.send(ctx, bodiless(http.MethodGet, path), &found)
		if !hasStatus(err, http.StatusNotFound) && (err != nil || wanted(found)) {
			return found, err
		}
	}
	return found, fmt.Errorf("GET %s has not returned what the demo waits for, but %+v", path, found)
}
