package payments_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// takeAsReleased stores payroll(1, 2) for bluebank's customer as data format 3 did: without a claim and a checksum.
func takeAsReleased(t *testing.T, p *dev.Process, key string) (id string) {
	client, err := hubtest.Dial(p.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var rows batch.Rows
	for i := range 2 {
		rows.Add(contract.BatchRow{
			RequestID: fmt.Sprint("r", i), PayeeTenant: "bluebank", Amount: contract.Amount{Value: fmt.Sprint("0.0", i+1), Currency: "USD"},
			Payer: contract.Party{Type: "MSISDN", ID: dev.Payer}, Payee: contract.Party{Type: "MSISDN", ID: dev.Payee},
		})
	}
	order := contract.BatchOrder{
		ID: batch.ID(dev.PayerBank, key), CorrelationID: key, Purpose: "wages", File: rows.Hash(), TakenAt: time.Now().UnixMilli(),
	}
	withoutJournals := struct{ batch.Engine }{client}
	if _, err := batch.Take(t.Context(), withoutJournals, dev.PayerBank, order, &rows, batch.RequestHash(order)); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "it is listed", func() bool { return p.Ask(http.MethodGet, "/api/v1/batches/"+order.ID, "").Status == 200 })
	return order.ID
}

func TestABatchOfAnEarlierRelease(t *testing.T) {
	const rerouted = "[{id: greenbank, defaultPayee: redbank, duplicateBatches: hold}, bluebank, redbank]"
	t.Run("is repeated after a change of routes", func(t *testing.T) {
		hubtest.Test(t, func(t *testing.T) {
			p := dev.Start(t, "", "--hub.tenants", rerouted)
			takeAsReleased(t, p, "wages")
			for _, c := range []struct {
				file, payee string
				want        int
			}{
				{payroll(1, 2), "", http.StatusAccepted},
				{payroll(1, 2), "redbank", http.StatusConflict},
				{payroll(1, 3), "", http.StatusConflict},
			} {
				form := "--b\r\nContent-Disposition: form-data; name=data\r\n\r\n" + c.file + "\r\n--b--\r\n"
				a := p.Ask(http.MethodPost, "/batchtransactions", form, "Content-Type: multipart/form-data; boundary=b", "Purpose: wages",
					"Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: wages", "X-PayeeDFSP-ID: "+c.payee)
				if a.Status != c.want {
					t.Errorf("%+v: %d %s", c, a.Status, a.Body)
				}
			}
		})
	})
	t.Run("is compared by row", func(t *testing.T) {
		hubtest.Test(t, func(t *testing.T) {
			p := dev.Start(t, "", "--hub.tenants", holdingTenants)
			first := takeAsReleased(t, p, "wages")
			corrected := sendBatch(t, p, "corrected", payroll(1, 4))
			expectBatch(t, p, corrected, "HELD", `"duplicateRows":1,`, first)
			decideBatch(t, p, "approve-new-rows", corrected)
			expectBatch(t, p, corrected, `"successful":1,`, `"skipped":1,`)
		})
	})
}
