package httpguard

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// RateLimit allows each caller perSecond requests a second, in bursts of as many, and responds to the others with 429. A caller is
// the name given by WithCaller, or else its IP address. With perSecond 0 there is no limit.
func RateLimit(perSecond int, now func() time.Time, next http.Handler) http.Handler {
	if perSecond <= 0 {
		return next
	}
	b := NewBuckets(perSecond)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !b.Allow(caller(r), now()) {
			w.Header().Set("Retry-After", "1")
			RejectRequest(w, r, http.StatusTooManyRequests,
				fmt.Sprintf("more than %d requests a second (gateway.security.rateLimit); this one was not processed", perSecond))
			return
		}
		next.ServeHTTP(w, r)
	})
}

type callerKey struct{}

// WithCaller names the authenticated caller of a request.
func WithCaller(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, callerKey{}, name)
}

func caller(r *http.Request) string {
	if name, ok := r.Context().Value(callerKey{}).(string); ok {
		return "name " + name
	}
	return hostOf(r.RemoteAddr)
}

// Buckets has a token bucket for each caller.
type Buckets struct {
	perSecond int

	mu       sync.Mutex
	byCaller map[string]*rate.Limiter
	swept    time.Time
}

// NewBuckets allows each caller perSecond requests a second, in bursts of as many.
func NewBuckets(perSecond int) *Buckets {
	return &Buckets{perSecond: perSecond, byCaller: map[string]*rate.Limiter{}}
}

// Allow reports whether a caller may send a request now.
func (b *Buckets) Allow(caller string, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(b.swept) >= time.Minute { // a full bucket is the same as none
		maps.DeleteFunc(b.byCaller, func(_ string, l *rate.Limiter) bool { return l.TokensAt(now) >= float64(b.perSecond) })
		b.swept = now
	}
	if b.byCaller[caller] == nil {
		b.byCaller[caller] = rate.NewLimiter(rate.Limit(b.perSecond), b.perSecond)
	}
	return b.byCaller[caller].AllowN(now, 1)
}
