package httpguard

import (
	"crypto/rand"
	"net/http"
)

const headerRequestID = "X-Request-Id"

// Identify gives each response an id. It ignores an id in the request, so that a caller cannot put text into logs or reuse another's id.
func Identify(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(headerRequestID, "req_"+rand.Text())
		next.ServeHTTP(w, r)
	})
}

// RequestID returns the id that [Identify] has given to a response, or "".
func RequestID(w http.ResponseWriter) string { return w.Header().Get(headerRequestID) }
