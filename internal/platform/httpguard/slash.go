package httpguard

import (
	"net/http"
	"slices"
	"strings"
)

// TrimSlash removes one trailing slash from the paths that are longer than one of the prefixes. It must run before access is checked.
func TrimSlash(next http.Handler, prefixes ...string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, slashed := strings.CutSuffix(r.URL.EscapedPath(), "/")
		if slashed && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) }) {
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = strings.TrimSuffix(r.URL.Path, "/"), path
		}
		next.ServeHTTP(w, r)
	})
}
