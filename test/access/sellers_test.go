//go:build integration || slow

package access

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAKeyReadsTheBalancesOfItsOwnAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		h.pay("first")
		bank := h.client("bank", "--tenant", "greenbank")
		seller := h.client("seller", "--tenant", "greenbank", "--read-only",
			"--account", "MSISDN/"+greenPhone+",ACCOUNT_ID/green-shop,MSISDN/27710000000")
		const own = "GET /v1/accounts/MSISDN/" + greenPhone + "/balance"
		const want = `{"account":"green-1","currency":"USD","booked":"987.66","held":"0.00","available":"987.66"}`
		if got := seller(own, "").body; strings.TrimSpace(got) != want {
			t.Errorf("the balance is %s", got)
		}
		h.want(http.StatusOK, seller("GET /v1/accounts/ACCOUNT_ID/green-shop/balance", ""))
		h.want(http.StatusNotFound, seller("GET /v1/accounts/ACCOUNT_ID/green-fees/balance", ""))
		h.want(http.StatusNotFound, seller("GET /v1/accounts/MSISDN/27710000000/balance", ""))
		h.want(http.StatusNotFound, bank(own, ""))
	})
}

func TestAReadOnlyKeyChangesNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		h.apikey("create", "reports", "--tenant", "greenbank", "--read-only")
		key := h.apikey("rotate", "reports")
		for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
			if auth.HTTPRules[pattern].Action != auth.Pay {
				continue
			}
			got := h.send(http.DefaultClient, h.HTTP, requestFor(pattern), "?", "Authorization", "Bearer "+key, "Platform-TenantId", "greenbank")
			if reads := readsOnly.MatchString(pattern) || unrecorded.MatchString(pattern); reads == (got.status == http.StatusForbidden) {
				t.Errorf("%s: %d %s", pattern, got.status, got.body)
			}
		}
		if out, code := h.command(nil, "apikey", "create", "worker", "--role", "worker", "--read-only", "--file", h.keyFile()); code == 0 {
			t.Errorf("a read-only worker got the key %s", out)
		}
	})
}

func TestPaymentsAreListedByDateAndKind(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		green, blue := h.client("green", "--tenant", "greenbank"), h.client("blue", "--tenant", "bluebank")
		transfer := h.want(http.StatusCreated, green("POST /v1/payments", orderToBlue("1"))).field("id")
		time.Sleep(2 * time.Second)
		refund := h.want(http.StatusCreated, blue("POST /v1/payments/"+transfer+"/refunds", "")).field("id")
		time.Sleep(2 * time.Second)
		at := url.QueryEscape(green("GET /v1/payments/"+refund, "").field("createdAt"))
		for query, want := range map[string][]string{
			"kind=refund": {refund}, "kind=transfer": {transfer}, "kind=payout": nil,
			"createdFrom=" + at: {refund}, "createdBefore=" + at: {transfer}, "createdBefore=1970-01-01T00:00:00Z": nil,
		} {
			listed := h.want(http.StatusOK, green("GET /v1/payments?"+query, "")).values("id")
			if got := slices.DeleteFunc(listed, func(id string) bool { return id != transfer && id != refund }); !slices.Equal(got, want) {
				t.Errorf("%s lists %v, want %v", query, got, want)
			}
		}
		h.want(http.StatusBadRequest, green("GET /v1/payments?kind=gift", ""))
		h.want(http.StatusBadRequest, green("GET /v1/payments?createdFrom=yesterday", ""))
	})
}

func TestAResponseHasTheIDOfItsRecords(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dir := startAudited(t)
		var records []string
		for _, token := range []string{"unknown", h.idp.Token("green-client")} {
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+h.HTTP+"/v1/payments/1/cancel", nil)
			h.must(err)
			request.Header = http.Header{"Authorization": {"Bearer " + token}, "X-Request-Id": {"chosen"}}
			got, err := http.DefaultClient.Do(request)
			h.must(err)
			h.must(got.Body.Close())
			id := got.Header.Get("X-Request-Id")
			if !strings.HasPrefix(id, "req_") || !strings.Contains(h.log.String(), id) {
				t.Errorf("the log lacks the id %q of a %d", id, got.StatusCode)
			}
			records = append(records, `"requestId":"`+id+`"`)
		}
		h.wantExported(dir, records...)
	})
}

func TestTheWebhooksOfManySellersOutliveACompaction(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		const sellers, each = 13, 16
		body := `{"url":"` + hubtest.NewServer(t, http.NotFoundHandler()).URL + "/" + strings.Repeat("p", 400) + `"}`
		for n := range sellers {
			seller := h.client(fmt.Sprint("seller-", n), "--tenant", "greenbank", "--account", fmt.Sprint("ACCOUNT_ID/", n))
			for range each {
				h.want(http.StatusCreated, seller("POST /v1/webhooks", body))
			}
		}
		if listed := h.as("operator", "GET /api/v1/webhooks", "").values("createdBy"); len(listed) != sellers*each {
			t.Errorf("%d webhooks are listed", len(listed))
		}
	})
}
