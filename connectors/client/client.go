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
	"net/url"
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
}

// pollInterval separates the reads of a payment that waits for its payer, because the hub responds to those at once.
const pollInterval = 500 * time.Millisecond

// CreatePayment creates a payment once for an idempotency key. The payment may not be final yet.
func (c *Client) CreatePayment(ctx context.Context, idempotencyKey string, request PaymentRequest) (Payment, error) {
	return call[Payment](ctx, c, http.MethodPost, "/v1/payments", idempotencyKey, request)
}

// Payment reads a payment. It waits a few seconds for one that is neither final nor has a next action.
func (c *Client) Payment(ctx context.Context, id string) (Payment, error) {
	return call[Payment](ctx, c, http.MethodGet, paymentPath(id), "", nil)
}

// Confirm responds to a payment's next action.
func (c *Client) Confirm(ctx context.Context, id string, request ConfirmRequest) (Payment, error) {
	return call[Payment](ctx, c, http.MethodPost, paymentPath(id)+"/confirm", "", request)
}

// Cancel cancels a payment that has not been sent.
func (c *Client) Cancel(ctx context.Context, id string) (Payment, error) {
	return call[Payment](ctx, c, http.MethodPost, paymentPath(id)+"/cancel", "", nil)
}

// Refund refunds a payment once for an idempotency key, and returns the refund.
func (c *Client) Refund(ctx context.Context, id, idempotencyKey string, request RefundRequest) (Payment, error) {
	return call[Payment](ctx, c, http.MethodPost, paymentPath(id)+"/refunds", idempotencyKey, request)
}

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

// Balance reads an account that the key lists.
func (c *Client) Balance(ctx context.Context, partyType, id string) (Balance, error) {
	return call[Balance](ctx, c, http.MethodGet, accountPath(partyType, id)+"/balance", "", nil)
}

// CreateWebhook creates a webhook once for an idempotency key, and returns it with its secret.
func (c *Client) CreateWebhook(ctx context.Context, idempotencyKey string, request WebhookRequest) (Webhook, error) {
	return call[Webhook](ctx, c, http.MethodPost, "/v1/webhooks", idempotencyKey, request)
}

func call[T any](ctx context.Context, c *Client, method, path, idempotencyKey string, body any) (result T, err error) {
	err = c.Do(ctx, method, path, idempotencyKey, body, &result)
	return result, err
}

func paymentPath(id string) string { return "/v1/payments/" + url.PathEscape(id) }

func accountPath(partyType, id string) string {
	return "/v1/accounts/" + url.PathEscape(partyType) + "/" + url.PathEscape(id)
}
