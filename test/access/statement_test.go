//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestListsByAccountAndPartyKeepToTheKeysAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		bank, customer := h.keyOf("greenbank", "bank"), h.keyOf("greenbank", "customer", "--account", "MSISDN/"+greenPhone)
		shop := h.keyOf("greenbank", "shop", "--account", "ACCOUNT_ID/green-shop")
		const toShop = `{"from":{"type":"MSISDN","id":"` + greenPhone + `"},` +
			`"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},"amount":"2","currency":"USD"}`
		var ids []string
		for _, order := range []string{orderToBlue("3"), toShop} {
			ids = append(ids, h.want(http.StatusCreated, customer("POST /v1/payments", order, "Idempotency-Key", fmt.Sprint(len(ids)))).field("id"))
			time.Sleep(2 * time.Second)
		}
		toBlue, toTheShop := ids[0], ids[1]
		for _, c := range []struct {
			got  response
			want []string
		}{
			{bank("GET /v1/payments?account=green-shop", ""), []string{toTheShop}},
			{bank("GET /v1/payments?party="+bluePhone, ""), []string{toBlue}},
			{customer("GET /v1/payments?account=green-1", ""), []string{toTheShop, toBlue}},
			{customer("GET /v1/payments?party="+bluePhone, ""), []string{toBlue}},
			{shop("GET /v1/payments?party="+greenPhone+"&limit=1", ""), []string{toTheShop}},
			{shop("GET /v1/payments?party="+bluePhone, ""), nil},
		} {
			var page struct {
				Items []public.Payment
				Next  string
			}
			h.must(json.Unmarshal([]byte(h.want(http.StatusOK, c.got).body), &page))
			var got []string
			for _, p := range page.Items {
				got = append(got, p.ID)
			}
			if fmt.Sprint(got) != fmt.Sprint(c.want) || page.Next != "" {
				t.Errorf("want %v and no further page, got %s", c.want, c.got.body)
			}
		}
		h.want(http.StatusNotFound, shop("GET /v1/payments?account=green-1", ""))

		const ofCustomer = "GET /v1/accounts/MSISDN/" + greenPhone + "/statement"
		h.want(http.StatusNotFound, shop(ofCustomer, ""))
		h.want(http.StatusNotFound, bank(ofCustomer, ""))
		if got, want := entriesOf(h, customer(ofCustomer, "")), "debit green-shop, debit "+bluePhone; got != want {
			t.Errorf("the customer's statement is %q, want %q", got, want)
		}
		if got, want := entriesOf(h, shop("GET /v1/accounts/ACCOUNT_ID/green-shop/statement", "")), "credit "+greenPhone; got != want {
			t.Errorf("the shop's statement is %q, want %q", got, want)
		}
	})
}

// entriesOf returns the side and the counterparty of each dated entry of a statement.
func entriesOf(h *hub, statement response) string {
	var page struct{ Items []public.StatementEntry }
	h.must(json.Unmarshal([]byte(h.want(http.StatusOK, statement).body), &page))
	var entries []string
	for _, e := range page.Items {
		if !e.CreatedAt.IsZero() && !e.CompletedAt.IsZero() {
			entries = append(entries, string(e.Side)+" "+e.Counterparty.ID)
		}
	}
	return strings.Join(entries, ", ")
}
