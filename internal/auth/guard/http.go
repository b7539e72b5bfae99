package guard

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// HTTP guards the HTTP listener. It serves /auth/ itself.
func (g *Guard) HTTP(next http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", next)
	if g.provider != nil {
		mux.HandleFunc("GET /auth/config", g.provider.deviceConfig)
	}
	if g.sessions != nil {
		mux.HandleFunc("GET /auth/login", g.sessions.login)
		mux.HandleFunc("GET /auth/callback", g.sessions.callback)
		mux.HandleFunc("POST /auth/logout", g.sessions.logout)
	}
	return route(g, auth.HTTPRules, g.sessions, nameOf, mux)
}

// PaymentAPI guards only the routes of payment clients, for a sandbox whose other routes need no credential.
func (g *Guard) PaymentAPI(next http.Handler) http.Handler {
	rules := map[string]auth.Rule{"/": {}}
	for pattern, rule := range auth.HTTPRules {
		if rule.Action == auth.Pay && !rule.ForStaff {
			rules[pattern] = rule
		}
	}
	return route(g, rules, nil, nameOf, next)
}

// Management guards the management listener. It accepts no session, because browsers send cookies to every port of a host.
func (g *Guard) Management(next http.Handler) http.Handler {
	return route(g, auth.ManagementRules, nil, managementNameOf, next)
}

// route finds a request's rule as the handler's own mux finds its route.
func route(g *Guard, rules map[string]auth.Rule, s *sessions, name func(*http.Request) string, next http.Handler) http.Handler {
	mux := http.NewServeMux()
	for pattern, rule := range rules {
		mux.Handle(pattern, &gate{g, rule, s, name, next})
	}
	if _, ok := rules["/"]; !ok {
		mux.Handle("/", &gate{g, auth.Rule{Action: auth.Identify}, s, name, http.HandlerFunc(noRule)})
	}
	return mux
}

func noRule(w http.ResponseWriter, r *http.Request) {
	httpguard.Reject(w, http.StatusNotFound, r.Method+" "+r.URL.Path+" is not available in this version")
}

// gate applies one rule.
type gate struct {
	*Guard
	rule     auth.Rule
	sessions *sessions
	name     func(*http.Request) string // of a request in its access record
	next     http.Handler
}

// ServeHTTP implements http.Handler.
func (g *gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if g.rule.Public() {
		if p := r.URL.Path; strings.TrimSuffix(p, "/") != strings.TrimSuffix(path.Clean(p), "/") { // such as %2e%2e, which a later hop might resolve
			noRule(w, r)
			return
		}
		g.next.ServeHTTP(w, r)
		return
	}
	entry := Entry{What: g.name(r), Remote: r.RemoteAddr, RequestID: httpguard.RequestID(r.Context())}
	subject, err := g.subject(w, r)
	if err != nil {
		g.challenge(w, r, entry, err)
		return
	}
	entry.Who, entry.Via = subject.Name, subject.Via
	rule := g.rule.For(subject)
	noteCaller(r.Context(), subject)
	if err := admit(subject, rule, r); err != nil {
		entry.Outcome, entry.Status, entry.Reason = denied, "403", err.Error()
		g.Trail.record(entry)
		reject(w, r, http.StatusForbidden, err.Error())
		return
	}
	ctx := auth.NewContext(r.Context(), auth.Access{Subject: subject, Action: rule.Action})
	ctx = httpguard.WithCaller(context.WithValue(ctx, remoteKey{}, r.RemoteAddr), subject.Name)
	if r.URL.Path == "/api/v1/events" {
		var cancel context.CancelFunc
		ctx, cancel = whileValid(ctx, subject, func() (*auth.Subject, error) { return g.subject(nil, r) })
		defer cancel()
	}
	g.serve(w, r.WithContext(ctx), subject, entry)
}

// noteCaller names the caller of a request that may yet be rejected. If it has several tenants, the handler adds the request's.
func noteCaller(ctx context.Context, subject *auth.Subject) {
	note := rejection.Note(ctx)
	note.Caller = subject.Origin()
	if tenants, _ := subject.Tenants(auth.Pay); len(tenants) == 1 {
		note.Tenant = tenants[0]
	}
}

func admit(subject *auth.Subject, rule auth.Rule, r *http.Request) error {
	if subject.ReadOnly && hasWritingMethod(r) && !auth.OnlyReads(r.Pattern, rule) {
		return fmt.Errorf("%q is read-only", subject.Name)
	}
	return subject.Admit(rule)
}

func hasWritingMethod(r *http.Request) bool {
	return r.Method != http.MethodGet && r.Method != http.MethodHead
}

// serve runs the handler, and records a change, a download or a denial by the handler.
func (g *gate) serve(w http.ResponseWriter, r *http.Request, subject *auth.Subject, entry Entry) {
	action := g.rule.Action
	changes := hasWritingMethod(r)
	recorded := changes && (auth.RecordsChanges(r.Pattern, g.rule) || action == auth.Tasks && subject.Supervised(action, g.rule.Resource))
	recorded = recorded || auth.IsDownload(r.Pattern, r.URL)
	if action == auth.Administer && !strings.HasPrefix(r.URL.Path, "/api/") { // elsewhere a query may hold personal data
		entry.What = r.Method + " " + r.URL.RequestURI()
	}
	entry.routine = action == auth.Pay || action == auth.Deliver
	var effects *auth.Effects
	if recorded { // before it runs: the process may not live to record the result
		entry.Outcome = accepted
		g.Trail.record(entry)
		var ctx context.Context
		ctx, effects = auth.CollectEffects(r.Context())
		r = r.WithContext(ctx)
	}
	response := &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
	g.next.ServeHTTP(response, r)
	entry.Outcome, entry.Status = completed, strconv.Itoa(response.Status)
	switch {
	case response.Status == http.StatusForbidden:
		entry.Outcome = denied
		g.Trail.record(entry)
	case recorded:
		entry.Changes = effects.Lines()
		g.Trail.record(entry)
	case action == auth.Administer:
		LogEntry(g.Trail.log, entry)
	}
}

// subject authenticates a request. With a nil w, a session is only checked and not renewed.
func (g *gate) subject(w http.ResponseWriter, r *http.Request) (*auth.Subject, error) {
	subject, err := g.authenticate(r.Context(), r.TLS, r.Header.Values("Authorization"))
	// A managed browser may present a machine's certificate, which has no role.
	if g.sessions != nil && (errors.Is(err, errNoCredential) || err == nil && subject.Via == "certificate" && len(subject.Roles) == 0) {
		return g.sessions.subject(w, r)
	}
	return subject, err
}

// challenge responds to a request that is not authenticated.
func (g *gate) challenge(w http.ResponseWriter, r *http.Request, entry Entry, err error) {
	switch {
	case cannotBeJudged(err):
		w.Header().Set("Retry-After", "1")
		reject(w, r, http.StatusServiceUnavailable, err.Error())
	case g.sessions != nil && r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, consolePath) && r.Header.Get("Authorization") == "":
		http.Redirect(w, r, "/auth/login?return="+url.QueryEscape(r.URL.RequestURI()), http.StatusFound)
	default:
		entry.Outcome, entry.Status, entry.Reason = denied, "401", err.Error()
		g.Trail.record(entry)
		w.Header().Set("WWW-Authenticate", `Bearer realm="payhub"`)
		reject(w, r, http.StatusUnauthorized, err.Error())
	}
}

// reject writes an error in the form of the API that a path belongs to.
func reject(w http.ResponseWriter, r *http.Request, status int, detail string) {
	var body map[string]any
	switch first, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/"); first {
	case "api":
		body = map[string]any{"error": detail, "cure": "see docs/guides/operate/access-control.md"}
	case "channel", "batch", "batchtransactions", "accounts":
		body = paymentError(status, detail)
	default:
		httpguard.RejectRequest(w, r, status, detail)
		return
	}
	writeJSON(w, status, body)
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the caller is gone
}

// CurrentUser serves GET /v2/authentication/me. tenants is empty for a user who is not limited to some.
func CurrentUser(w http.ResponseWriter, r *http.Request) {
	access, ok := auth.FromContext(r.Context())
	if !ok {
		// The empty name tells the console and other programs that the hub has no login. Camunda's Python client rejects it.
		name := ""
		if strings.HasPrefix(r.UserAgent(), "python-httpx/") {
			name = "anonymous"
		}
		access.Subject = auth.NewSubject(name, "")
	}
	type tenant struct {
		ID          string `json:"tenantId"`
		Name        string `json:"name"`
		Description string `json:"description"`
	}
	ids, _ := access.Tenants(auth.ReadPayments)
	tenants := []tenant{}
	for _, id := range ids {
		tenants = append(tenants, tenant{ID: id, Name: id})
	}
	writeJSON(w, http.StatusOK, map[string]any{
		"username": access.Name, "displayName": cmp.Or(access.DisplayName, access.Name), "roles": access.Roles, "tenants": tenants,
		"groups": []string{}, "authorizedComponents": []string{}, "c8Links": map[string]string{}, "canLogout": access.Via == "session",
		"email": "", "salesPlanType": "", // Some of Camunda's clients require these, and others reject null.
	})
}

// paymentError is an error in the form of the payment API.
func paymentError(status int, detail string) map[string]any {
	return map[string]any{
		"errorCategory": "System", "errorCode": strings.ReplaceAll(http.StatusText(status), " ", ""),
		"errorDescription": detail, "developerMessage": detail, "defaultUserMessage": "This is not allowed.",
	}
}
