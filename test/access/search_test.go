//go:build integration || slow

package access

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestOnlyThoseWhoMaySeeNamesFindAPaymentByOne(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		transaction, _ := h.pay("named")
		finds := func(user string) bool {
			return strings.Contains(h.as(user, "GET /api/v1/search?q=grace+green", "").body, transaction)
		}
		testkit.Eventually(t, "the tenant's operator finds it", func() bool { return finds("green-operator") })
		for _, user := range []string{"viewer", "red-operator"} {
			if finds(user) {
				t.Errorf("%s finds it", user)
			}
		}
	})
}

func TestThePayeesTenantFindsNoPaymentByWhatItMayNotSee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		created := h.keyOf("greenbank", "green")("POST /v1/payments", orderToBlue("1"), "Idempotency-Key", "zqkey-1", "Prefer", "wait=5")
		id := h.want(http.StatusCreated, created).field("id")
		finds := func(user, query string) bool {
			return strings.Contains(h.want(http.StatusOK, h.as(user, "GET /api/v1/"+query, "")).body, id)
		}
		for _, query := range []string{"search?q=blue-1", "search?q=USD+1", "search?q=grace+green", "transfers?reference=" + id} {
			testkit.Eventually(t, "the payee's tenant finds it by "+query, func() bool { return finds("blue-operator", query) })
		}
		for _, query := range []string{"search?q=ZQREFERENCE", "search?q=zqkey", "search?q=green-1", "transfers?reference=zqreference"} {
			if finds("blue-operator", query) || !finds("green-operator", query) {
				t.Errorf("%s must find the payment for the payer's tenant alone", query)
			}
		}
		for user, want := range map[string]bool{"green-operator": true, "blue-operator": true, "viewer": false} {
			if strings.Contains(h.as(user, "GET /api/v1/transfers", "").body, "Grace Green") != want {
				t.Errorf("%s must see the payer's name: %v", user, want)
			}
		}
	})
}

func TestThePayeesTenantLearnsNoNameWhileThePayerIsScreened(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		id := h.begin("first")
		h.openTask("")
		testkit.Eventually(t, "the payer's tenant finds it", func() bool {
			return strings.Contains(h.as("green-operator", "GET /api/v1/search?q=grace+green", "").body, id)
		})
		for _, query := range []string{"search?q=grace+green", "transfers", "transfers/" + id} {
			got := h.as("blue-operator", "GET /api/v1/"+query, "").body
			if strings.Contains(got, "Grace") || strings.HasPrefix(query, "search") && strings.Contains(got, id) {
				t.Errorf("%s: %s", query, got)
			}
		}
	})
}
