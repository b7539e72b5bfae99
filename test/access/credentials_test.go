//go:build integration || slow

package access

import (
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const me = "GET /v2/authentication/me"

func TestAPIKeyLifeCycle(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		apikey := func(args ...string) string {
			out, code := h.command(nil, append(append([]string{"apikey"}, args...), "--file", h.keyFile())...)
			if code != 0 {
				t.Fatal(out)
			}
			time.Sleep(time.Second)
			return out
		}
		pay := func(key, tenant string) int {
			return h.send(http.DefaultClient, h.HTTP, "POST /channel/transfer", transferBody,
				"Authorization", "Bearer "+key, "Platform-TenantId", tenant, "X-CorrelationID", "one", "X-PayeeDFSP-ID", "bluebank").status
		}
		first := apikey("create", "shop", "--tenant", "greenbank")
		second := apikey("rotate", "shop", "--overlap", "10s")
		if a, b, other := pay(first, "greenbank"), pay(second, "greenbank"), pay(second, "bluebank"); a != 200 || b != 200 || other != 403 {
			t.Errorf("during the overlap: %d, %d, and %d for another tenant", a, b, other)
		}
		content, err := os.ReadFile(h.keyFile())
		h.must(err)
		if text := string(content) + h.log.String() + apikey("list"); strings.Contains(text, first[13:]) || strings.Contains(text, second[13:]) {
			t.Error("a key is in the file, the log or the list")
		}
		h.must(os.WriteFile(h.keyFile(), []byte("[{"), 0o600))
		time.Sleep(10 * time.Second)
		if a, b := pay(first, "greenbank"), pay(second, "greenbank"); a != 401 || b != 200 || !strings.Contains(h.log.String(), "cannot be reloaded") {
			t.Errorf("after the overlap, with a damaged file: %d, %d", a, b)
		}
		h.must(os.WriteFile(h.keyFile(), content, 0o600))
		apikey("revoke", second[:12])
		if got := pay(second, "greenbank"); got != 401 {
			t.Errorf("a revoked key: %d", got)
		}
	})
}

func TestPaymentsGoOnWhileTheProviderIsDown(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		idp := newProvider(t)
		idp.SetDown(true)
		h := start(t, idp)
		h.want(http.StatusServiceUnavailable, h.as("viewer", me, "")) // no key is known yet
		idp.SetDown(false)
		h.want(http.StatusOK, h.as("viewer", me, ""))
		idp.SetDown(true)
		h.pay("during the outage")
	})
}

func TestClientCredentialsAndDeviceLogin(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		environment := map[string]string{"ZEEBE_CLIENT_ID": "worker", "ZEEBE_CLIENT_SECRET": "secret", "ZEEBE_AUTHORIZATION_SERVER_URL": h.idp.Issuer + "/token"}
		tokens, err := sdk.TokensFromEnvironment(func(name string) string { return environment[name] })
		h.must(err)
		client := h.dial(sdk.WithTokens(tokens))
		home := []string{"HOME=" + t.TempDir()}
		expect := func(environ []string, want string, args ...string) {
			t.Helper()
			if out, _ := h.command(environ, args...); !strings.Contains(out, want) {
				t.Errorf("payhub %v: %s", args, out)
			}
		}
		expect(home, "no credential", "topology")
		expect([]string{"ZEEBE_CLIENT_ID=worker", "ZEEBE_CLIENT_SECRET=secret", "ZEEBE_AUTHORIZATION_SERVER_URL=" + h.idp.Issuer + "/token"}, "leader", "topology")
		h.idp.SetUser("viewer")
		expect(home, "logged in as viewer with the roles [viewer]", "login")
		for range 2 {
			_, err = client.Gateway().Topology(t.Context(), &gatewaypb.TopologyRequest{})
			h.must(err)
			expect(home, "leader", "topology")
			expect(home, `"items"`, "transfer", "list", "-o", "json")
			time.Sleep(authtest.TokenLifetime)
		}
		expect(home, "", "logout")
		expect(home, "no credential", "transfer", "list")
	})
}

func TestConsoleSession(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		idp := newProvider(t)
		idp.SetUser("green-operator")
		flags := []string{"--gateway.security.oidc.idleTimeout", "1m", "--roles", "[engine, gateway, hub]"}
		h, other := start(t, idp, flags...), start(t, idp, flags...)
		jar, err := cookiejar.New(nil)
		h.must(err)
		var visited []*url.URL
		browser := &http.Client{Jar: jar, CheckRedirect: func(r *http.Request, _ []*http.Request) error { visited = append(visited, r.URL); return nil }}
		home := &url.URL{Scheme: "http", Host: h.HTTP, Path: "/"}
		h.want(http.StatusUnauthorized, h.send(browser, h.HTTP, "GET /api/v1/transfers", ""))
		h.want(http.StatusUnauthorized, h.send(browser, h.HTTP, "GET /auth/callback?code=x&state=y", ""))
		h.want(http.StatusOK, h.send(browser, h.HTTP, "GET /console/?page=1", ""))
		if last := visited[len(visited)-1]; last.RequestURI() != "/console/?page=1" || visited[1].Query().Get("code_challenge_method") != "S256" {
			t.Errorf("the login went through %v", visited)
		}
		user := h.want(http.StatusOK, h.send(browser, other.HTTP, me, "")) // another node
		if user.field("username") != "green-operator" || user.field("roles") != "[operator]" || user.field("canLogout") != "true" || !strings.Contains(user.field("tenants"), "greenbank") {
			t.Error(user.body)
		}
		h.want(http.StatusUnauthorized, h.send(browser, h.Management, "GET /metrics", ""))
		h.want(http.StatusForbidden, h.send(browser, h.HTTP, "POST /auth/logout", "", "Origin", "https://other.test"))
		stolen := jar.Cookies(home)[0]
		h.want(http.StatusUnauthorized, h.send(http.DefaultClient, h.HTTP, me, "", "Cookie", stolen.Name+"=AAAA"+stolen.Value))
		time.Sleep(authtest.TokenLifetime)
		h.want(http.StatusOK, h.send(browser, h.HTTP, me, "")) // renewed at the provider
		h.want(http.StatusNoContent, h.send(browser, h.HTTP, "POST /auth/logout", ""))
		h.want(http.StatusUnauthorized, h.send(browser, h.HTTP, me, ""))
		h.want(http.StatusUnauthorized, h.send(http.DefaultClient, other.HTTP, me, "", "Cookie", stolen.String()))
		for i, foreign := range []string{"https://other.test/", "//other.test/", `/console/../\other.test`, "/console/../docs"} {
			visited = nil
			h.want(http.StatusOK, h.send(browser, h.HTTP, "GET /auth/login?return="+url.QueryEscape(foreign), ""))
			if last := visited[len(visited)-1]; last.String() != "http://"+h.HTTP+"/console/" || (visited[0].Query().Get("prompt") == "login") != (i == 0) {
				t.Errorf("return=%s went through %v", foreign, visited)
			}
		}
		time.Sleep(40 * time.Second)
		h.want(http.StatusOK, h.send(browser, h.HTTP, me, "", "X-User-Idle", "true")) // a poll does not extend the session
		time.Sleep(20 * time.Second)
		h.want(http.StatusUnauthorized, h.send(browser, h.HTTP, me, ""))
	})
}

func TestCertificatesTokensAndKeysSideBySideOverTLS(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		servers, clients := certificatetest.NewAuthority(t, "public"), certificatetest.NewAuthority(t, "clients")
		files := servers.Issue(t, certificatetest.Options{Name: "gateway", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}}).Write(t, t.TempDir(), clients)
		h := start(t, newProvider(t), "--operations.operators", "ada",
			"--gateway.security.cert", files.Cert, "--gateway.security.key", files.Key, "--gateway.security.ca", files.CA)
		certificate := func(name string) []string {
			own := clients.Issue(t, certificatetest.Options{Name: name}).Write(t, t.TempDir(), servers)
			return []string{"PAYHUB_CA=" + own.CA, "PAYHUB_CERT=" + own.Cert, "PAYHUB_KEY=" + own.Key}
		}
		ada := certificate("ada")
		key, _ := h.command(nil, "apikey", "create", "reports", "--role", "viewer", "--file", h.keyFile())
		time.Sleep(time.Second)
		for _, c := range []struct {
			environ []string
			want    string
		}{
			{ada, "leader"},
			{ada[:1], "no credential"},
			{certificate("gateway"), "lacks the permission"},
			{[]string{ada[0], "PAYHUB_TOKEN=" + key}, "leader"},
			{[]string{ada[0], "PAYHUB_TOKEN=" + h.idp.Token("viewer")}, "leader"},
			{append([]string{"PAYHUB_TOKEN=wrong"}, ada...), "token is invalid"},
		} {
			if out, _ := h.command(c.environ, "topology"); !strings.Contains(out, c.want) {
				t.Errorf("with %.60q: %s", c.environ, out)
			}
		}
	})
}
