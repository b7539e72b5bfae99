package httpguard

import (
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// RateLimit allows each caller perSecond requests a second, in bursts of as many, and responds to the others with 429. A caller is
// the common name of its certificate, or else its IP address. With perSecond 0 there is no limit.
func RateLimit(perSecond int, now func() time.Time, next http.Handler) http.Handler {
	if perSecond <= 0 {
		return next
	}
	b := newBuckets(perSecond)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !b.allow(caller(r), now()) {
			w.Header().Set("Retry-After", "1")
			Reject(w, http.StatusTooManyRequests, fmt.Sprintf("more than %d requests a second (gateway.security.rateLimit); this one was not processed", perSecond))
			return
		}
		next.ServeHTTP(w, r)
	})
}

func caller(r *http.Request) string {
	if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
		return "CN=" + r.TLS.VerifiedChains[0][0].Subject.CommonName
	}
	return hostOf(r.RemoteAddr)
}

type buckets struct {
	perSecond int

	mu       sync.Mutex
	byCaller map[string]*rate.Limiter
	swept    time.Time
}

func newBuckets(perSecond int) *buckets {
	return &buckets{perSecond: perSecond, byCaller: map[string]*rate.Limiter{}}
}

func (b *buckets) allow(caller string, now time.Time) bool {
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
