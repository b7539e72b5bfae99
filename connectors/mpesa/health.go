package mpesa

import (
	"context"
	"errors"
	"fmt"
)

// Health does a real read: it asks for a push that never was. M-PESA is well when it says so in its own words.
func (c *Client) Health(ctx context.Context) error {
	timestamp, password := c.signed()
	var said struct{ ResultCode digits }
	err := c.post(ctx, "/mpesa/stkpushquery/v1/query", map[string]string{
		"BusinessShortCode": c.config.Shortcode, "Password": password, "Timestamp": timestamp, "CheckoutRequestID": "ws_CO_health",
	}, &said)
	fault := (*Fault)(nil)
	if !errors.As(err, &fault) || fault.Code == "" || errors.Is(err, ErrNotSent) {
		return err
	}
	if d, misconfigured := fault.declined(); misconfigured {
		return fmt.Errorf("%w: %s", err, d.reason)
	}
	return nil
}
