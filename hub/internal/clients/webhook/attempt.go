package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// maxFailures ends a delivery after about retryPeriod.
	maxFailures = 100
	retryPeriod = 72 * time.Hour
	// loggedAttempts is how many of a delivery's last attempts are kept.
	loggedAttempts = 10
)

var (
	retryBackoff = sdk.Backoff{Min: 5 * time.Second, Max: time.Hour, Factor: 2}

	errWithheld  = errors.New("the event is not among those of the key's present accounts")
	errUnchecked = errors.New("the key's present accounts could not be checked")
)

// result is a delivery after an attempt.
type result struct {
	ops.WebhookDelivery
	leaseEnd time.Time
	caller   *callback.Caller
	// sent is false if no request was made. status is 0 without a response.
	sent       bool
	status     int
	retryAfter time.Duration
}

// attempt sends a leased delivery once.
func (s *sender) attempt(ctx context.Context, caller *callback.Caller, w webhook, viewer public.Viewer, d ops.WebhookDelivery) result {
	r, began := result{WebhookDelivery: d, leaseEnd: d.DueAt, caller: caller}, s.Now()
	visible, err := s.rescope(ctx, &d, viewer)
	switch {
	case err != nil:
		err = errors.Join(errUnchecked, err)
	case !visible:
		err = errWithheld
	default:
		r.sent = true
		if span, isTraced := trace.Parse(d.TraceParent, ""); isTraced {
			ctx = trace.Recording(trace.With(ctx, span), s.Record)
		}
		r.status, err = caller.Post(ctx, w.Tenant, w.URL, s.Key.sign(w, d.EventID, d.Event, began), d.Event)
	}
	if refused, ok := errors.AsType[*callback.Refused](err); ok {
		r.retryAfter = refused.RetryAfter
	}
	r.Attempts = append(r.Attempts, ops.WebhookAttempt{At: began.UTC(), Status: r.status, Error: explain(err)})
	r.Attempts, r.DueAt = r.Attempts[max(0, len(r.Attempts)-loggedAttempts):], s.Now()
	if err == nil {
		r.State = ops.DeliverySucceeded
		return r
	}
	if r.Failures++; r.Failures >= maxFailures || errors.Is(err, errWithheld) {
		r.State = ops.DeliveryFailed
		s.Log.Warn("a webhook's delivery has failed for the last time", "webhook", w.ID, "event", d.EventID, "error", err)
		return r
	}
	r.DueAt = r.DueAt.Add(max(retryBackoff.After(r.Failures), r.retryAfter))
	return r
}

// explain describes a failure to the webhook's owner. The error's own text may have addresses of the hub's network.
func explain(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, errWithheld):
		return errWithheld.Error()
	case errors.Is(err, errUnchecked):
		return errUnchecked.Error()
	case errors.As(err, new(*callback.Refused)):
		return "the status is not 2xx"
	case errors.Is(err, callback.ErrForbidden):
		return "the address is not allowed"
	case errors.Is(err, context.DeadlineExceeded):
		return "the request timed out"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "the receiver's certificate is not valid"
	}
	return "the receiver cannot be reached"
}
