//go:build integration || slow

package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestALimitedKeyUploadsAndRetriesOnlyItsOwnPayroll(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		shop, other := h.keyOf("greenbank", "shop", "--account", "MSISDN/"+greenPhone), h.keyOf("greenbank", "other", "--account", "ACCOUNT_ID/7")
		const file = "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n" +
			"1,MSISDN," + greenPhone + ",MSISDN," + unknownPhone + ",2,USD\n"
		header := []string{"Idempotency-Key", "one", "Content-Type", "text/csv"}
		denied := h.want(http.StatusForbidden, other("POST /v1/batches/upload?institution=bluebank", file, header...))
		if !strings.Contains(denied.body, "line 2, payer_identifier is not one of the accounts") {
			t.Errorf("the denial is %s", denied.body)
		}
		batch := "/v1/batches/" + h.want(http.StatusCreated, shop("POST /v1/batches/upload?institution=bluebank", file, header...)).field("id")
		testkit.Contains(t, "ABORTED", func() string { return shop("GET "+batch+"/result.csv", "").body })
		time.Sleep(2 * time.Second)
		const correction = `{"rows":[{"row":1,"to":{"id":"` + bluePhone + `"}}]}`
		h.want(http.StatusNotFound, other("GET "+batch+"/result.csv", ""))
		h.want(http.StatusNotFound, other("POST "+batch+"/retry", correction, header[:2]...))
		retry := h.want(http.StatusCreated, shop("POST "+batch+"/retry", correction, header[:2]...)).field("id")
		testkit.Contains(t, "COMMITTED", func() string { return shop("GET /v1/batches/"+retry+"/result.csv", "").body })
	})
}

func TestOnlyItsCreatorChangesAWebhook(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		shop, other := h.keyOf("greenbank", "shop", "--account", "MSISDN/"+greenPhone), h.keyOf("greenbank", "other", "--account", "ACCOUNT_ID/7")
		bank, colleague := h.keyOf("greenbank", "bank"), h.keyOf("greenbank", "colleague")
		receiver := hubtest.NewServer(t, http.NotFoundHandler()).URL
		first, moved := `{"url":"`+receiver+`"}`, `{"url":"`+receiver+`/moved"}`
		ofShop := "PUT /v1/webhooks/" + h.want(http.StatusCreated, shop("POST /v1/webhooks", first, "Idempotency-Key", "one")).field("id")
		ofBank := "PUT /v1/webhooks/" + h.want(http.StatusCreated, bank("POST /v1/webhooks", first, "Idempotency-Key", "one")).field("id")
		h.want(http.StatusNotFound, other(ofShop, moved))
		h.want(http.StatusNotFound, shop(ofBank, moved))
		h.want(http.StatusForbidden, bank(ofShop, moved))
		h.want(http.StatusForbidden, colleague(ofBank, moved))
		if listed := bank("GET /v1/webhooks", "").body; strings.Contains(listed, "moved") {
			t.Errorf("a denied request has changed a webhook: %s", listed)
		}
		h.want(http.StatusOK, shop(ofShop, moved))
		h.want(http.StatusOK, bank(ofBank, moved))
	})
}
