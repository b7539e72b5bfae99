//go:build integration || slow

package rails

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestAPreviewShowsEveryFee(t *testing.T) {
	withProducts(t, "of a batch", setup{}, func(h *hub, _ v1Client) {
		const file = "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n" +
			"1,msisdn,27710101999,msisdn,27713803912,bluebank,10,USD\n2,msisdn,27710101999,msisdn,27713803912,bluebank,20,USD\n"
		upload := `{"tenantId":"greenbank","fileName":"wages.csv","content":"` + base64.StdEncoding.EncodeToString([]byte(file)) + `"}`
		var draft struct{ BatchID string }
		h.Ask(http.MethodPost, "/api/v1/batches", upload, asJSON).JSON(h.t, &draft)
		shown := h.Ask(http.MethodPost, "/api/v1/batches/"+draft.BatchID+"/approve?dryRun=true", `{"reason":"a test"}`, asJSON).Body
		expectText(h.t, shown, `"amount":"2.40"`, `"amount":"32.40"`)
	})
	refunds := strings.NewReplacer("{decision: tariff}", "{decision: tariff, refunds: true}", "id: excise,", "id: excise, refunds: true,")
	withProducts(t, "of a refund", setup{}, func(h *hub, green v1Client) {
		const shop = `{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"}`
		id := green.payment("POST /payments", v1Order(greenParty, shop, "10", ""), "COMMITTED").ID
		time.Sleep(time.Minute)
		h.run("config", "apply", settingsFile(h.t, tenantsWith(refunds.Replace(productHooks)+", "+productGrants)), "--allow-move")
		time.Sleep(time.Minute)
		shown := h.onPayment(id, "refund?dryRun=true", `,"amount":{"amount":"5","currency":"USD"}`).Body
		expectText(h.t, shown, `"account":"fees"},"amount":{"amount":"1.00"`, `"account":"tax"},"amount":{"amount":"0.20"`)
	})
}
