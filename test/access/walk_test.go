//go:build integration || slow

package access

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// badCredentials returns Authorization headers. Each token claims every role.
func badCredentials(h *hub) map[string][]string {
	idp, key, stranger := h.idp, h.idp.Key(), authtest.NewProvider(h.t).Key()
	claims := func(changes map[string]any) map[string]any {
		all := idp.Claims("mallory", changes)
		all["groups"] = auth.Roles()
		return all
	}
	bearer := func(token string) []string { return []string{"Bearer " + token} }
	signed := func(changes map[string]any) []string {
		return bearer(authtest.Sign(h.t, jose.ES256, key, claims(changes)))
	}
	encode := func(v any) string {
		text, err := json.Marshal(v)
		h.must(err)
		return base64.RawURLEncoding.EncodeToString(text)
	}
	issue := func(name, lifetime string) string {
		secret, code := h.command(nil, "apikey", "create", name, "--role", "hub", "--expires", lifetime, "--file", h.keyFile())
		if code != 0 {
			h.t.Fatal(secret)
		}
		return secret
	}
	expired, revoked, valid := issue("expired", "1s"), issue("revoked", "1h"), issue("valid", "1h")
	h.command(nil, "apikey", "revoke", "revoked", "--file", h.keyFile())
	time.Sleep(2 * time.Second)
	good := signed(nil)[0]
	parts := strings.Split(strings.TrimPrefix(good, "Bearer "), ".")
	public, err := key.Public().MarshalJSON()
	h.must(err)
	impostor := stranger
	impostor.KeyID = key.KeyID
	return map[string][]string{
		"none":                     nil,
		"no token":                 {"Bearer"},
		"basic":                    {"Basic ZGVtbzpkZW1v"},
		"no scheme":                {strings.TrimPrefix(good, "Bearer ")},
		"two headers":              {good, good},
		"garbage":                  bearer("not.a.token"),
		"too long":                 bearer(strings.Repeat("a", 33<<10)),
		"alg none":                 bearer(encode(map[string]string{"alg": "none"}) + "." + parts[1] + "."),
		"HS256 with public key":    bearer(authtest.Sign(h.t, jose.HS256, jose.JSONWebKey{Key: public, KeyID: key.KeyID}, claims(nil))),
		"no signature":             bearer(parts[0] + "." + parts[1] + "."),
		"changed claims":           bearer(parts[0] + "." + encode(claims(map[string]any{"sub": "root"})) + "." + parts[2]),
		"other key under known id": bearer(authtest.Sign(h.t, jose.ES256, impostor, claims(nil))),
		"expired":                  signed(map[string]any{"exp": time.Now().Add(-time.Second).Unix()}),
		"no expiry":                signed(map[string]any{"exp": nil}),
		"not yet valid":            signed(map[string]any{"nbf": time.Now().Add(24 * time.Hour).Unix(), "exp": time.Now().Add(25 * time.Hour).Unix()}),
		"other issuer":             signed(map[string]any{"iss": idp.Issuer + "/other"}),
		"name of an API key":       signed(map[string]any{"preferred_username": "key:valid"}),
		"other audience":           signed(map[string]any{"aud": "console"}),
		"no audience":              signed(map[string]any{"aud": nil}),
		"no name":                  signed(map[string]any{"sub": nil, "preferred_username": nil}),
		"line break in name":       signed(map[string]any{"preferred_username": "a\nb"}),
		"unknown API key":          bearer(valid[:len(valid)-1] + "0"),
		"id of an API key":         bearer(valid[:12]),
		"expired API key":          bearer(expired),
		"revoked API key":          bearer(revoked),
	}
}

// endpoint is an RPC or a route. call returns the HTTP status, or the one that corresponds to a gRPC code.
type endpoint struct {
	name string
	rule auth.Rule
	call func(authorization []string) int
}

var wildcard = regexp.MustCompile(`\{\w+\}`)

// requestFor returns a request that matches a ServeMux pattern.
func requestFor(pattern string) string {
	if !strings.Contains(pattern, " ") {
		pattern = "POST " + pattern
	}
	return wildcard.ReplaceAllString(strings.NewReplacer("{tenant}", "greenbank", "{$}", "").Replace(pattern), "1")
}

// endpoints lists every RPC of the service descriptors and every route. A test in hub/internal/server checks that each route has a rule.
func endpoints(h *hub) (all []endpoint) {
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	route := func(address, pattern string, rule auth.Rule) {
		all = append(all, endpoint{pattern, rule, func(authorization []string) int {
			headers := []string{"Platform-TenantId", "greenbank"}
			for _, value := range authorization {
				headers = append(headers, "Authorization", value)
			}
			return h.send(client, address, requestFor(pattern), "?", headers...).status // no handler accepts this body
		}})
	}
	for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
		route(h.HTTP, pattern, auth.HTTPRules[pattern])
	}
	for _, pattern := range slices.Sorted(maps.Keys(auth.ManagementRules)) {
		route(h.Management, pattern, auth.ManagementRules[pattern])
	}
	for _, request := range []string{"GET /actuator/cluster", "DELETE /actuator/backups/1", "POST /actuator/exporters/none/disable", "GET /debug/pprof/", "POST /health/live"} {
		route(h.Management, request, auth.Rule{Action: auth.Administer})
	}
	conn, err := grpc.NewClient("passthrough:///"+h.GRPC, grpc.WithTransportCredentials(insecure.NewCredentials()), network.GRPC())
	h.must(err)
	h.t.Cleanup(func() { conn.Close() })
	for _, service := range []grpc.ServiceDesc{gatewaypb.Gateway_ServiceDesc, enginepb.Engine_ServiceDesc} {
		var names []string
		for _, m := range service.Methods {
			names = append(names, m.MethodName)
		}
		for _, s := range service.Streams {
			names = append(names, s.StreamName)
		}
		for _, name := range names {
			method := "/" + service.ServiceName + "/" + name
			if auth.RPCRules[method].Public() {
				h.t.Errorf("%s needs a rule in internal/auth/rules.go", method)
			}
			all = append(all, endpoint{method, auth.RPCRules[method], func(authorization []string) int { return invoke(h, conn, method, authorization) }})
		}
	}
	return all
}

func invoke(h *hub, conn *grpc.ClientConn, method string, authorization []string) int {
	ctx, cancel := context.WithCancel(metadata.NewOutgoingContext(h.t.Context(), metadata.MD{"authorization": authorization}))
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method)
	h.must(err)
	if err := stream.SendMsg(&emptypb.Empty{}); err != io.EOF { // with io.EOF, the status follows
		h.must(err)
	}
	h.must(stream.CloseSend())
	return map[codes.Code]int{codes.Unauthenticated: 401, codes.PermissionDenied: 403}[status.Code(stream.RecvMsg(&emptypb.Empty{}))]
}

func TestEveryEndpointRejectsBadCredentials(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		bad := badCredentials(h)
		// The token that they were made from is still valid at the end, so each is rejected for its own fault.
		defer func() {
			h.want(http.StatusOK, h.send(http.DefaultClient, h.HTTP, me, "", "Authorization", bad["two headers"][0]))
		}()
		if len(bad) != 25 {
			t.Fatalf("%d credentials", len(bad))
		}
		for _, e := range endpoints(h) {
			for name, authorization := range bad {
				if e.rule.Public() {
					continue
				}
				if got := e.call(authorization); got != http.StatusUnauthorized {
					t.Errorf("%s with %s: %d", e.name, name, got)
				}
			}
		}
	})
}

func TestEveryEndpointAdmitsOnlyItsRoles(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		all := groups()
		for _, name := range []string{"blue-operator", "blue-approver", "red-client", "red-operator", "red-approver"} {
			delete(all, name) // the requests are for greenbank
		}
		for _, e := range endpoints(h) {
			if e.rule.Public() {
				continue
			}
			for group, assignment := range all {
				want := auth.NewSubject(group, "token", assignment).May(e.rule.Action, e.rule.Resource) ||
					e.rule.ForStaff && auth.NewSubject(group, "token", assignment).May(auth.Read, e.rule.Resource)
				want = want && (e.rule.Action != auth.Journal || assignment.Role == auth.Hub) // A worker also needs a money job.
				got := e.call([]string{"Bearer " + h.idp.Token(group)})
				if got == http.StatusUnauthorized || (got != http.StatusForbidden) != want {
					t.Errorf("%s by %s: status %d, allowed %v", e.name, group, got, want)
				}
				if assignment.Role == auth.Viewer && want && !readsOnly.MatchString(e.name) && got != http.StatusNotImplemented && got != http.StatusNotFound {
					t.Errorf("a viewer may call %s", e.name)
				}
			}
			if got := e.call([]string{"Bearer " + h.idp.Token("no-role")}); (got == http.StatusForbidden) == (e.rule.Action == auth.Identify) {
				t.Errorf("%s without a role: %d", e.name, got)
			}
		}
	})
}

var readsOnly = regexp.MustCompile(`^GET |/search$|/statistics/|/Topology$|^/(console|v1)/$|` +
	`^POST /api/v1/(transfers|transactionRequests|lint)$`)
