package participant

import (
	"net/http"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// Stopped guards the server of a tenant whose settings are outdated, if it verifies no signatures. In FSPIOP only a POST begins
// something, so the tenant gets no new money, whichever flows receive its messages.
func Stopped(next *mojaloop.Server) http.Handler {
	if next.VerifyKeys != nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			httpguard.Reject(w, http.StatusServiceUnavailable, "the participant accepts no new payments until its settings are updated")
			return
		}
		next.ServeHTTP(w, r)
	})
}

// OnlyNamed serves only callers whose certificate has one of the common names of a setting. It is for the scheme listener, whose
// certificates are the scheme's and have no role.
func OnlyNamed(setting string, names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 || !slices.Contains(names, r.TLS.VerifiedChains[0][0].Subject.CommonName) {
			httpguard.Reject(w, http.StatusForbidden, "the common name of the client certificate is not listed in "+setting)
			return
		}
		next.ServeHTTP(w, r)
	})
}
