//go:build integration || slow

package access

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// logIn returns a browser with an operator's session, and the query of its authorization request.
func (h *hub) logIn() (browser *http.Client, authorization url.Values) {
	h.t.Helper()
	h.idp.SetUser("operator")
	jar, err := cookiejar.New(nil)
	h.must(err)
	browser = &http.Client{Jar: jar, CheckRedirect: func(r *http.Request, _ []*http.Request) error {
		if r.URL.Path == "/authorize" {
			authorization = r.URL.Query()
		}
		return nil
	}}
	h.want(http.StatusOK, h.send(browser, h.HTTP, "GET /console/", ""))
	return browser, authorization
}

// cookies returns a copy of a browser's Cookie header.
func (h *hub) cookies(browser *http.Client) string {
	var pairs []string
	for _, c := range browser.Jar.Cookies(&url.URL{Scheme: "http", Host: h.HTTP, Path: "/"}) {
		pairs = append(pairs, c.String())
	}
	return strings.Join(pairs, "; ")
}

func TestSessionSurvivesWhatProvidersDo(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		h.idp.RotateRefreshTokens(3000)
		browser, authorization := h.logIn()
		device := h.send(http.DefaultClient, h.HTTP, "GET /auth/config", "")
		if authorization.Get("audience") != authtest.Audience || device.field("audience") != authtest.Audience {
			t.Errorf("a login names no audience: %v, %s", authorization, device.body)
		}

		time.Sleep(authtest.TokenLifetime)
		stale := h.cookies(browser) // of a request that left before the renewed cookie arrived
		h.want(http.StatusOK, h.send(browser, h.HTTP, me, ""))
		h.want(http.StatusOK, h.send(http.DefaultClient, h.HTTP, me, "", "Cookie", stale))

		time.Sleep(authtest.TokenLifetime)
		h.idp.SetRateLimited(true)
		h.want(http.StatusServiceUnavailable, h.send(browser, h.HTTP, me, ""))
		h.idp.SetRateLimited(false)
		h.idp.RotateRefreshTokens(1) // the session fits into one cookie again
		h.want(http.StatusOK, h.send(browser, h.HTTP, me, ""))
		h.want(http.StatusOK, h.send(browser, h.HTTP, me, ""))
		h.want(http.StatusUnauthorized, h.send(http.DefaultClient, h.HTTP, me, "", "Cookie", stale))

		overage := map[string]any{
			"groups": nil, "_claim_names": map[string]string{"groups": "src1"},
			"_claim_sources": map[string]any{"src1": map[string]string{"endpoint": h.idp.Issuer + "/groups"}},
		}
		if got := h.want(http.StatusUnauthorized, h.withToken("operator", overage, me, "")); !strings.Contains(got.body, "too many groups") {
			t.Error(got.body)
		}
	})
}

func TestCopiedCookieEndsWithTheLogout(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		browser, _ := h.logIn()
		copied := h.cookies(browser)
		h.want(http.StatusOK, h.send(http.DefaultClient, h.HTTP, me, "", "Cookie", copied))
		h.want(http.StatusNoContent, h.send(browser, h.HTTP, "POST /auth/logout", ""))
		h.want(http.StatusUnauthorized, h.send(http.DefaultClient, h.HTTP, me, "", "Cookie", copied))

		// A node that has not served the logout learns of it from the engine. The cookie's token is still valid.
		h.stop()
		restarted := start(t, h.idp, "--data", h.dir+"/data")
		restarted.want(http.StatusUnauthorized, restarted.send(http.DefaultClient, restarted.HTTP, me, "", "Cookie", copied))
	})
}
