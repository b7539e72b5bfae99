//go:build integration || slow

package rails

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestACorrectedPayrollPaysEachWalletOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 500_000, "")
		h := startKenya(t, 0, rail, "")
		for _, command := range []string{
			"open firm --holder Firm --alias MSISDN:254711000222",
			"open clerk --holder Clerk --alias MSISDN:254711000111",
			"fund firm --amount 500000 --reference 1",
		} {
			h.run(strings.Fields("account " + command + " --tenant greenbank --currency KES --reason test")...)
		}
		send := func(file string) (id string) {
			var batch struct{ BatchID string }
			if err := json.Unmarshal([]byte(h.run("batch", "create", file, "--tenant", "greenbank", "-o", "json")), &batch); err != nil {
				t.Fatal(err)
			}
			return batch.BatchID
		}
		h.waitFor(6, "/batch/Summary/"+send("testdata/wages.csv"), `"status":"COMPLETED"`)
		fixed := send("testdata/wages-fixed.csv")
		h.run("batch", "approve-new-rows", fixed, "--tenant", "greenbank")
		h.run("batch", "show", fixed, "--tenant", "greenbank", "--watch")
		h.expectAt("/batch/Summary/"+fixed, `"skippedAmount":"47000.00"`)
		var paid int64
		for _, payout := range provider.Transactions() {
			paid += payout.Shillings
		}
		if paid != 51_000 {
			t.Errorf("M-PESA has paid %d shillings", paid)
		}
	})
}

func TestAPreviewComparesALargePayrollWithTheFloat(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 1000, "")
		h := startKenya(t, 0, rail, "")
		file := []byte("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_name," +
			"payee_dfsp_id,bank_code,amount,currency,note\r\n")
		for i := range 10_000 {
			file = fmt.Appendf(file, "%d,msisdn,%s,msisdn,2547221%05d,,mpesa,,10,KES,\n", i, employer, i)
		}
		var draft struct{ BatchID string }
		body := `{"tenantId":"greenbank","content":"` + base64.StdEncoding.EncodeToString(file) + `"}`
		h.Ask(http.MethodPost, "/api/v1/batches", body, asJSON).JSON(t, &draft)
		h.expectAt("/api/v1/batches/"+draft.BatchID+"/preview?page=100", `"float":{"amount":"1000.00"`, `"short":true`, `"row":10000`)
	})
}
