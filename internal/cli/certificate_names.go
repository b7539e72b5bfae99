package cli

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"net/http"
	"slices"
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
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := shown(r.TLS)
		if c == nil || !slices.Contains(names, c.Subject.CommonName) {
			refuse(w, http.StatusForbidden, "the common name of the certificate that was shown is none of "+setting)
			return
		}
		next.ServeHTTP(w, r)
	}))
}

// refuse answers a request that no part has seen yet.
func refuse(w http.ResponseWriter, status int, why string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{ // the caller is gone when this fails
		"type": "about:blank", "title": http.StatusText(status), "status": status, "detail": why,
	})
}
