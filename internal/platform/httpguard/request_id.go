package httpguard

import (
	"context"
	"crypto/rand"
	"net/http"
)

const headerRequestID = "X-Request-Id"

type requestIDKey struct{}

// Identify gives each response an id. It ignores an id in the request, so that a caller cannot put text into logs or reuse another's id.
func Identify(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := "req_" + rand.Text()
		w.Header().Set(headerRequestID, id)
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), requestIDKey{}, id)))
	})
}

// RequestID returns the id that [Identify] has given to a request's response, or "".
func RequestID(ctx context.Context) string {
	id, _ := ctx.Value(requestIDKey{}).(string)
	return id
}
