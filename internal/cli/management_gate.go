package cli

import (
	"fmt"
	"log/slog"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/httpguard"
)

// managementGate authorizes and records requests to the management listener. Health and metrics are open to every
// client that the listener accepts.
type managementGate struct {
	// mtls is true if clients present certificates. Without it, every client that reaches the listener has access.
	mtls bool
	// operators and tenantClients are common names. Without operators, all but tenants' clients have access.
	operators, tenantClients []string
	log                      *slog.Logger
}

func (n *node) managementGate() managementGate {
	engine := n.engineGate()
	g := managementGate{mtls: n.clients != nil, operators: engine.operators, tenantClients: engine.payers, log: n.log}
	if g.mtls && len(g.operators) == 0 {
		n.log.Warn("operations.operators is empty: every client certificate but those of tenants' clients may use the management port, " +
			"which pauses the engine, disables exporters and deletes backups")
	}
	return g
}

// isHealthOrMetrics reports whether a request only reads health or metrics.
func isHealthOrMetrics(r *http.Request) bool {
	p := r.URL.EscapedPath()
	if !isRead(r) || p != path.Clean(p) {
		return false
	}
	return p == "/metrics" || p == "/actuator/prometheus" || p == "/actuator/health" ||
		strings.HasPrefix(p, "/health/") || strings.HasPrefix(p, "/actuator/health/")
}

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// denial returns why a common name has no access, or "".
func (g managementGate) denial(name string) string {
	switch {
	case !g.mtls, name != "" && slices.Contains(g.operators, name):
		return ""
	case len(g.operators) > 0:
		return fmt.Sprintf("only operators may use this endpoint, and the certificate's common name %q is not in operations.operators", name)
	case slices.Contains(g.tenantClients, name):
		return fmt.Sprintf("only operators may use this endpoint, and the certificate's common name %q is a tenant's client", name)
	}
	return ""
}

// protect puts the gate in front of a handler.
func (g managementGate) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isHealthOrMetrics(r) || !g.mtls && isRead(r) { // without certificates a read has no caller to record
			next.ServeHTTP(w, r)
			return
		}
		name := ""
		if c := shown(r.TLS); c != nil {
			name = c.Subject.CommonName
		}
		if why := g.denial(name); why != "" {
			g.record(r, name, slog.LevelWarn, "management request denied", "status", http.StatusForbidden)
			httpguard.Reject(w, http.StatusForbidden, why)
			return
		}
		if !isRead(r) { // before it runs: the process may not live to record the result
			g.record(r, name, slog.LevelInfo, "management request accepted")
		}
		response := &statusWriter{ResponseWriter: w, status: http.StatusOK}
		next.ServeHTTP(response, r)
		g.record(r, name, slog.LevelInfo, "management request completed", "status", response.status)
	})
}

// record writes a log line whatever log.level says. The attributes "management" and "commonName" are not masked.
func (g managementGate) record(r *http.Request, name string, level slog.Level, message string, more ...any) {
	line := slog.NewRecord(time.Now(), level, message, 0)
	line.Add("management", r.Method+" "+r.URL.RequestURI(), "commonName", name, "remote", r.RemoteAddr)
	line.Add(more...)
	_ = g.log.Handler().Handle(r.Context(), line) // there is nowhere else to report a failing log
}
