// Package client calls payhub's payment API. It needs neither cgo nor any other package of payhub.
//
//	hub := &client.Client{URL: "https://hub.example", Key: key}
//	payment, err := hub.CreatePayment(ctx, "order-17", request)
//	if err == nil {
//		payment, err = hub.Wait(ctx, payment.ID)
//	}
//
// A call that gets a 429, a 5xx or no response is repeated with the same idempotency key. A rejected call returns an [*Error]. If a call
// may have taken effect, it returns an [*UnknownOutcomeError] instead: repeat it later with the same key.
//
// States, kinds and codes are strings, because a later hub may add values.
package client

import (
	"context"
	"net/http"
	"time"
)

// Client calls one hub. It is safe for concurrent use.
type Client struct {
	// URL is the hub's address, without /v1.
	URL string
	// Key is an API key or an access token. It is empty if HTTP authenticates the caller.
	Key string
	// Tenant is required only if the credential has several.
	Tenant string
	// HTTP may be nil.
	HTTP *http.Client
	// MaxAttempts bounds the requests of one call. The default is 6.
	MaxAttempts int
	// Timeout bounds one attempt, with its response's body. The default is 30 s.
	Timeout time.Duration
}

// pollInterval separates the reads of a payment that waits for its payer, because the hub responds to those at once.
const pollInterval = 500 * time.Millisecond

// Wait returns a payment once it is COMMITTED or ABORTED. After an error, such as the end of ctx, the payment may still be paid.
func (c *Client) Wait(ctx context.Context, id string) (Payment, error) {
	for {
		payment, err := c.Payment(ctx, id)
		if err != nil || payment.State == "COMMITTED" || payment.State == "ABORTED" {
			return payment, err
		}
		if err := sleep(ctx, pollInterval); err != nil {
			return payment, err
		}
	}
}
