//go:build integration || slow

package access

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestStaffFindTheRejectedRequestsOfTheirTenants(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		green, blue := h.keyOf("greenbank", "shop"), h.keyOf("bluebank", "blue")
		list := func(user, query string) response {
			return h.want(http.StatusOK, h.as(user, "GET /api/v1/rejections"+query, ""))
		}
		h.want(http.StatusCreated, green("POST /v1/payments", orderToBlue("1"), "Idempotency-Key", "accepted"))
		h.want(http.StatusBadRequest, green("POST /v1/payments", with(orderToBlue("1"), `"zqfield":"zqvalue"`), "Idempotency-Key", "k"))
		h.want(http.StatusForbidden, green("GET /v1/payments/zqpath", "", "Platform-TenantId", "bluebank"))
		h.want(http.StatusBadRequest, blue("POST /channel/transfer", `{}`, "Platform-TenantId", "bluebank"))
		h.want(http.StatusUnauthorized, h.send(http.DefaultClient, h.HTTP, "GET /v1/payments", "", "Platform-TenantId", "greenbank"))
		h.want(http.StatusForbidden, h.as("viewer", "POST /api/v1/transfers/1/refund", "{}"))
		testkit.Contains(t, "anonymous", func() string { return list("operator", "").body })

		for user, want := range map[string][]string{
			"operator":       {"GET /v1/payments", "GET /v1/payments/{id}", "POST /channel/transfer", "POST /v1/payments"},
			"green-operator": {"GET /v1/payments/{id}", "POST /v1/payments"},
			"blue-operator":  {"POST /channel/transfer"},
			"red-operator":   nil,
		} {
			got := list(user, "")
			if !slices.Equal(slices.Sorted(slices.Values(got.values("route"))), want) || strings.Contains(got.body, "zqvalue") {
				t.Errorf("%s gets %s, want the routes %v and nothing of a body", user, got.body, want)
			}
		}
		h.want(http.StatusForbidden, h.as("blue-operator", "GET /api/v1/rejections?tenant=greenbank", ""))

		own := list("green-operator", "?caller=key:shop")
		id := own.values("requestId")[slices.Index(own.values("code"), "invalid_request")]
		for _, path := range []string{"/api/v1/rejections?requestId=" + id, "/api/v1/search?q=" + id, "/api/v1/search?q=shop"} {
			for user, want := range map[string][2]bool{"green-operator": {true, true}, "viewer": {true, false}, "blue-operator": {}} {
				got := h.want(http.StatusOK, h.as(user, "GET "+path, "")).body
				if seen := [2]bool{strings.Contains(got, id), strings.Contains(got, "zqfield")}; seen != want {
					t.Errorf("%s gets %s from %s; want the request and its field to be shown: %v", user, got, path, want)
				}
			}
		}
		environ := []string{"PAYHUB_TOKEN=" + h.idp.Token("green-operator")}
		for _, arguments := range [][]string{{"payment", "show", id}, {"payment", "rejections", "--request", id}} {
			if out, _ := h.command(environ, arguments...); !strings.Contains(out, "400 invalid_request: zqfield") {
				t.Errorf("%v prints %s", arguments, out)
			}
		}
	})
}
