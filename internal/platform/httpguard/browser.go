// Package httpguard has the checks that run before a request reaches an API: its origin, its host and its caller's rate.
package httpguard

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Hosts are the names under which a listener may be called, beside IP addresses and local names.
type Hosts struct {
	Names []string
	// Strict rejects every request for another name. Otherwise only a browser's request without TLS is rejected, because a program
	// may call through a proxy that forwards its own name.
	Strict bool
}

// Browsers keeps pages of other sites from using a listener through a visitor's browser. It rejects cross-origin writes, and
// requests for a foreign host name, which is how a page becomes same-origin by DNS rebinding.
func Browsers(hosts Hosts, next http.Handler) http.Handler {
	origins := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case (hosts.Strict || r.TLS == nil && fromBrowser(r)) && !hosts.allow(r.Host):
			RejectRequest(w, r, http.StatusForbidden, fmt.Sprintf("the host %.100q is not in gateway.security.hosts", r.Host))
		case origins.Check(r) != nil:
			RejectRequest(w, r, http.StatusForbidden, "a page of another origin may not send this request")
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// fromBrowser relies on Origin for writes, which a page cannot remove. A same-origin read has none.
func fromBrowser(r *http.Request) bool {
	return r.Header.Get("Origin") != "" || r.Method == http.MethodGet && strings.HasPrefix(r.UserAgent(), "Mozilla/")
}

func (h Hosts) allow(authority string) bool {
	name := hostOf(authority)
	if _, err := netip.ParseAddr(name); err == nil {
		return true
	}
	// Nobody can register these names in the public DNS.
	if !strings.Contains(name, ".") || strings.HasSuffix(name, ".localhost") || strings.HasSuffix(name, ".internal") {
		return true
	}
	return slices.ContainsFunc(h.Names, func(allowed string) bool { return hostOf(allowed) == name })
}

func hostOf(authority string) string {
	if host, _, err := net.SplitHostPort(authority); err == nil {
		authority = host
	}
	return strings.ToLower(strings.Trim(authority, "[]."))
}

// Reject writes a problem document (RFC 9457).
func Reject(w http.ResponseWriter, status int, detail string) {
	writeProblem(w, status, map[string]any{"detail": detail})
}

// RejectRequest is Reject for a request that may belong to /v1, whose errors also have a code, or to /v2, whose clients
// require the instance.
func RejectRequest(w http.ResponseWriter, r *http.Request, status int, detail string) {
	problem := map[string]any{"detail": detail}
	if strings.HasPrefix(r.URL.Path, "/v1/") {
		problem["code"] = strings.ReplaceAll(strings.ToLower(http.StatusText(status)), " ", "_")
	}
	if strings.HasPrefix(r.URL.Path, "/v2/") {
		problem["instance"] = r.URL.Path
	}
	writeProblem(w, status, problem)
}

func writeProblem(w http.ResponseWriter, status int, problem map[string]any) {
	problem["type"], problem["title"], problem["status"] = "about:blank", http.StatusText(status), status
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(problem) // fails only if the caller is gone
}
