package mpesa

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk/limit"
)

// codeProcessing is the error code of a query about a push that the customer has not answered.
const codeProcessing = "500.001.1001"

// Query asks what became of a push. It never fails: what cannot be found out is Unknown.
func (c *Client) Query(ctx context.Context, checkoutRequestID string) Answer {
	timestamp, password := c.signed()
	var said struct {
		CheckoutRequestID string
		ResultCode        digits
	}
	err := c.post(limit.Patient(ctx), "/mpesa/stkpushquery/v1/query", map[string]string{
		"BusinessShortCode": c.config.Shortcode, "Password": password, "Timestamp": timestamp, "CheckoutRequestID": checkoutRequestID,
	}, &said)
	fault := (*Fault)(nil)
	switch {
	case errors.As(err, &fault) && fault.Code == codeProcessing:
		return Answer{Result: pending, Accepted: true, CheckoutRequestID: checkoutRequestID}
	case err != nil:
		return doubt(err.Error())
	case said.CheckoutRequestID != checkoutRequestID:
		return doubt("it is about another push")
	}
	return judge(string(said.ResultCode), checkoutRequestID)
}
