package mpesa

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
)

// codeProcessing is the error code of a query about a push that the customer has not answered.
const codeProcessing = "500.001.1001"

// skipV2For is how long an app that lacks version 2 of the query uses version 1 alone. Each denied request costs the app its token.
const skipV2For = time.Hour

// skipSilentV2For is how long version 1 gets all of a caller's time, after neither version has responded in half of it.
const skipSilentV2For = 5 * time.Minute

// Query asks what became of a push. It never fails: what cannot be found out is Unknown.
//
// Only version 2 of the query returns the receipt. Not every app has that version, so version 1 is the fallback.
func (c *Client) Query(ctx context.Context, checkoutRequestID string) Answer {
	ctx = limit.Patient(ctx)
	var denied, silent bool
	if c.config.Now().Unix() >= c.skipV2Until.Load() {
		answer, err := c.queryV2(ctx, checkoutRequestID)
		if !needsFallback(err) || ctx.Err() != nil {
			return answer
		}
		denied, silent = deniesEndpoint(err), errors.Is(err, context.DeadlineExceeded)
	}
	answer, err := c.query(ctx, "v1", checkoutRequestID)
	if silent && errors.Is(err, context.DeadlineExceeded) {
		c.skipV2Until.Store(c.config.Now().Add(skipSilentV2For).Unix())
	}
	if denied && (answer.Accepted || answer.Outcome != contract.Unknown) { // So the credentials were not the cause.
		c.skipV2Until.Store(c.config.Now().Add(skipV2For).Unix())
	}
	return answer
}

// queryV2 leaves half of the caller's time to version 1.
func (c *Client) queryV2(ctx context.Context, checkoutRequestID string) (Answer, error) {
	if deadline, has := ctx.Deadline(); has {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	return c.query(ctx, "v2", checkoutRequestID)
}

// needsFallback reports whether a failure may be that of version 2 alone. Daraja gives codeProcessing for several causes.
func needsFallback(err error) bool {
	if err == nil || sdk.IsBusy(err) {
		return false
	}
	fault, isFault := errors.AsType[*Fault](err)
	return !isFault || fault.Code != codeProcessing || !strings.Contains(strings.ToLower(fault.Message), "being processed")
}

func deniesEndpoint(err error) bool {
	fault, isFault := errors.AsType[*Fault](err)
	return isFault && (fault.Status == http.StatusNotFound || errors.Is(err, errToken))
}

// query also returns the error of its request, of which the answer has the meaning.
func (c *Client) query(ctx context.Context, version, checkoutRequestID string) (Answer, error) {
	timestamp, password := c.signed()
	var said struct {
		CheckoutRequestID, ResultDesc, MpesaReceiptNumber string
		ResultCode                                        digits
	}
	err := c.post(ctx, "/mpesa/stkpushquery/"+version+"/query", map[string]string{
		"BusinessShortCode": c.config.Shortcode, "Password": password, "Timestamp": timestamp, "CheckoutRequestID": checkoutRequestID,
	}, &said)
	fault, isFault := errors.AsType[*Fault](err)
	switch {
	case isFault && fault.Code == codeProcessing:
		return Answer{Result: pending, Accepted: true, CheckoutRequestID: checkoutRequestID}, err
	case err != nil:
		return doubtOf(err), err
	case said.CheckoutRequestID != checkoutRequestID:
		err = errors.New("it is about another push")
		return doubtOf(err), err
	}
	answer := judge(string(said.ResultCode), said.ResultDesc, checkoutRequestID)
	if answer.Outcome == contract.Done {
		answer.Receipt = said.MpesaReceiptNumber
	}
	return answer, nil
}
