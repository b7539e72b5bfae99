package limit

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/internal/delivery"
)

type tenantKey struct{}

// ForTenant says for whom the requests of a context are made.
func ForTenant(ctx context.Context, tenant string) context.Context {
	return context.WithValue(ctx, tenantKey{}, tenant)
}

// Patient has the requests of a context wait for a turn of rate and bulkhead, each for some seconds at most. It is for those that are no job
// which could wait in the engine: a question on which money depends, the pages of a long list.
func Patient(ctx context.Context) context.Context { return delivery.Patient(ctx) }

// patience is how long a request of a Patient context waits.
const patience = 5 * time.Second

// Transport keeps the limits of a set for HTTP: a target is a host (with its port), the tenant is that of [ForTenant].
// A request that may not go out now fails with *sdk.Busy before anything was sent. For the breaker, no answer and the
// statuses 502, 503 and 504 are failures; any other answer shows that the target works. Nil is http.DefaultTransport.
//
// The rate holds a job back at its first request. Those that follow go out and count, so that other jobs wait the longer: a job that is
// stopped halfway begins again, and under a tight rate would never end.
func Transport(set *Set, next http.RoundTripper) http.RoundTripper {
	return TenantTransport("", set, next)
}

// TenantTransport is [Transport] for a client that belongs to one tenant, which contexts then need not name.
func TenantTransport(tenant string, set *Set, next http.RoundTripper) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return transport{tenant, set, next}
}

// callsOfAJob is how many requests a job gets for one turn: more than any one operation takes.
const callsOfAJob = 16

type transport struct {
	tenant string
	set    *Set
	next   http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	tenant, _ := r.Context().Value(tenantKey{}).(string)
	target := Target{r.URL.Host, cmp.Or(t.tenant, tenant)}
	calls := delivery.Calls(r.Context(), target)
	leave, err := t.turn(r.Context(), target, calls.Load())
	if err != nil {
		return nil, err
	}
	calls.Add(1)
	response, err := t.next.RoundTrip(r)
	leave(err == nil && (response.StatusCode < 502 || response.StatusCode > 504))
	return response, err
}

// turn enters the target's limits for a request before which its job has made so many.
func (t transport) turn(ctx context.Context, target Target, made int32) (leave func(answered bool), err error) {
	if !delivery.IsPatient(ctx) {
		return t.set.enter(target, made > 0 && made < callsOfAJob)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		leave, err = t.set.Enter(target)
		var busy *sdk.Busy
		if !errors.As(err, &busy) || errors.Is(err, ErrOpen) {
			return leave, err
		}
		select {
		case <-time.After(busy.After):
		case <-ctx.Done():
			return nil, err
		}
	}
}

// RetryAfter reads the header Retry-After (RFC 9110 §10.2.3): seconds, or a date. False when there is none.
func RetryAfter(h http.Header, now time.Time) (time.Duration, bool) {
	text := h.Get("Retry-After")
	if seconds, err := strconv.Atoi(text); err == nil && seconds >= 0 && seconds < 1<<31 {
		return time.Duration(seconds) * time.Second, true
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(at.Sub(now), 0), true
	}
	return 0, false
}

// Refused says that a target surely did not take a request, for now: 429 is *sdk.Busy and costs the job no retry, 503
// with Retry-After is an error with that pause. ok is false for every other answer: what became of the request depends
// on the target.
func Refused(response *http.Response, now time.Time) (after time.Duration, err error, ok bool) {
	after, named := RetryAfter(response.Header, now)
	cause := errors.New("the target responded " + response.Status)
	switch {
	case response.StatusCode == http.StatusTooManyRequests:
		return after, &sdk.Busy{After: after, Cause: cause}, true
	case response.StatusCode == http.StatusServiceUnavailable && named:
		return after, cause, true
	}
	return 0, nil, false
}
