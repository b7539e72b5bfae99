package cli

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"slices"

	"github.com/payhub/payhub/internal/httpguard"
)

// shown is the certificate that a caller has shown and the listener has verified; nil without one.
func shown(state *tls.ConnectionState) *x509.Certificate {
	if state == nil || len(state.VerifiedChains) == 0 {
		return nil
	}
	return state.VerifiedChains[0][0]
}

// onlyNamed serves those alone whose certificate has one of the common names of a setting.
func onlyNamed(setting string, names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := shown(r.TLS)
		if c == nil || !slices.Contains(names, c.Subject.CommonName) {
			httpguard.Reject(w, http.StatusForbidden, "the common name of the client certificate is none of "+setting)
			return
		}
		next.ServeHTTP(w, r)
	})
}
