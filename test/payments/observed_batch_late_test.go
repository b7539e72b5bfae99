//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestBatchTotalsFollowALateSuccessWithoutAnOperationsStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "", "--operations.store", "none")
		file, _ := wages(50) // the last row, of 0.50, has an unknown payee
		path := sendBatch(t, p, "wages-may", file)
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 49, 1, 0, 0, "12.25", "0.50"} })

		id := dev.RowPaymentID(dev.PayerBank, path[strings.LastIndex(path, "/")+1:], 50)
		message := lateSuccess(t, p, id)
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 49, 0, 0, 1, "12.25", "0.00"} })

		atDesk(t, p, message, "compensate")
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 50, 0, 0, 0, "12.75", "0.00"} })
	})
}

func TestARowWithoutLegsDoesNotStartAfterItHasSucceededLate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		file, _ := wages(50)
		first := sendBatch(t, p, "wages-may", file)
		expectBatch(t, p, first, `"failed":1,`)
		row := fmt.Sprintf(`[{"requestId":"again","debitParty":[{"key":"msisdn","value":%q}],`+
			`"creditParty":[{"key":"msisdn","value":"27719999999"}],"amount":"0.50","currency":"USD"}]`, dev.Payer)
		var second struct{ PollingPath string }
		p.Ask(http.MethodPost, "/batchtransactions?executeAt="+time.Now().Add(time.Minute).UTC().Format(time.RFC3339), row,
			"Content-Type: application/json", "Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: corrected").JSON(t, &second)

		idOf := func(path string) string { return path[strings.LastIndex(path, "/")+1:] }
		lateSuccess(t, p, dev.RowPaymentID(dev.PayerBank, idOf(first), 50))
		time.Sleep(2 * time.Minute)
		expectBatch(t, p, second.PollingPath, `"failed":1,`)
		failed := p.Ask(http.MethodGet, "/api/v1/batches/"+idOf(second.PollingPath)+"/failed-rows", "", "Platform-TenantId: "+dev.PayerBank)
		if !strings.Contains(failed.Body, "earlier attempt") {
			t.Errorf("the row has run its flow: %s", failed.Body)
		}
	})
}
