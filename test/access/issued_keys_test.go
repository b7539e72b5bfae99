//go:build integration || slow

package access

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestStaffIssueListAndRevokeAKeyOnTheCommandLine(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, audit := startAudited(t)
		key := h.run("operator", "apikey", "create", "shop", "--tenant", "greenbank", "--account", "MSISDN/"+greenPhone, "--reason", "new")
		time.Sleep(2 * time.Second)
		waiting := h.as("approver", "GET /api/v1/actions?kind=issue-key", "").body
		actionID := regexp.MustCompile(`"action":\{[^{]*?"id":"([^"]+)"`)
		action := actionID.FindStringSubmatch(waiting)
		if action == nil || strings.Contains(waiting, key) {
			t.Fatalf("the command prints %s, and the approver gets %s", key, waiting)
		}
		shop := func(request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+key, "Idempotency-Key", "one")
		}
		h.want(http.StatusUnauthorized, shop("GET /v1/payments", ""))
		approved := h.run("approver", "action", "approve", action[1], "--reason", "known")
		time.Sleep(2 * time.Second)
		h.want(http.StatusOK, shop("GET /v1/accounts/MSISDN/"+greenPhone+"/balance", ""))
		h.want(http.StatusNotFound, shop("GET /v1/accounts/ACCOUNT_ID/green-shop/statement", ""))
		h.want(http.StatusForbidden, shop("GET /api/v1/api-keys", ""))

		receiver := hubtest.NewServer(t, http.NotFoundHandler()).URL
		webhook := h.want(http.StatusCreated, shop("POST /v1/webhooks", `{"url":"`+receiver+`"}`))
		if strings.Contains(webhook.body, "problem") {
			t.Errorf("the issued key's webhook is %s", webhook.body)
		}
		if listed := h.run("operator", "apikey", "list"); !strings.Contains(listed, key[:12]) || !strings.Contains(listed, greenPhone) {
			t.Errorf("an operator lists %s", listed)
		}
		if listed := h.run("viewer", "apikey", "list"); !strings.Contains(listed, key[:12]) || strings.Contains(listed, greenPhone) {
			t.Errorf("a viewer lists %s", listed)
		}
		if listed := h.want(http.StatusOK, h.as("red-operator", "GET /api/v1/api-keys", "")).body; strings.Contains(listed, key[:12]) {
			t.Errorf("another tenant's operator lists %s", listed)
		}

		key = h.run("operator", "apikey", "rotate", "shop", "--tenant", "greenbank", "--account", "ACCOUNT_ID/green-shop", "--reason", "moved")
		time.Sleep(2 * time.Second)
		waiting = h.as("approver", "GET /api/v1/actions?kind=rotate-key", "").body
		h.run("approver", "action", "approve", actionID.FindStringSubmatch(waiting)[1], "--reason", "known")
		time.Sleep(2 * time.Second)
		h.want(http.StatusOK, shop("GET /v1/accounts/ACCOUNT_ID/green-shop/statement", ""))
		h.want(http.StatusNotFound, shop("GET /v1/accounts/MSISDN/"+greenPhone+"/balance", ""))
		h.run("operator", "apikey", "revoke", "shop", "--tenant", "greenbank", "--reason", "leaked")
		time.Sleep(2 * time.Second)
		h.want(http.StatusUnauthorized, shop("GET /v1/payments", ""))
		testkit.Contains(t, `"state":"disabled"`, func() string { return h.as("operator", "GET /api/v1/webhooks", "").body })
		h.wantExported(audit, "revoke-key")
		if strings.Contains(approved+h.log.String(), key) {
			t.Error("the approver or the log has the secret")
		}
	})
}
