//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// sendWages sends a batch of three M-PESA payouts, and returns its id.
func sendWages(h *hub, shillings int) string {
	var rows []string
	for i := range 3 {
		rows = append(rows, fmt.Sprintf(`{"requestId":"%d","debitParty":[{"key":"msisdn","value":%q}],"payeeDfspId":"mpesa",`+
			`"creditParty":[{"key":"msisdn","value":"25472210010%[1]d"}],"amount":"%[3]d","currency":"KES"}`, i, employer, shillings))
	}
	var created struct{ PollingPath string }
	body := "[" + strings.Join(rows, ",") + "]"
	h.Ask(http.MethodPost, "/batchtransactions", body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID()).JSON(h.t, &created)
	return path.Base(created.PollingPath)
}

func cancelBatch(h *hub, id string) {
	var listed struct{ ProcessInstanceKey string }
	h.Ask(http.MethodGet, "/api/v1/batches/"+id, "").JSON(h.t, &listed)
	h.Ask(http.MethodPost, "/api/v1/instances/"+listed.ProcessInstanceKey+"/cancel", `{"reason":"a mistake"}`, asJSON)
}

func TestRowsWaitForTheirRailUnlessTheirBatchIsCancelled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 1000, "")
		h := startKenya(t, 1000, rail, "")
		h.onRail("pause", "mpesa")
		wanted, mistake := sendWages(h, 10), sendWages(h, 100)
		atEngine := sendWages(h, 20)
		time.Sleep(10 * time.Minute)
		cancelBatch(h, mistake)
		var listed struct{ ProcessInstanceKey string }
		h.Ask(http.MethodGet, "/api/v1/batches/"+atEngine, "").JSON(t, &listed)
		h.Ask(http.MethodPost, "/v2/process-instances/"+listed.ProcessInstanceKey+"/cancellation", "{}", asJSON)
		h.onRail("resume", "mpesa")
		h.waitFor(3, "/batch/Summary/"+wanted, `"successful":3,`)
		h.waitFor(3, "/batch/Summary/"+mistake, `"failed":3,`)
		h.waitFor(3, "/batch/Summary/"+atEngine, `"failed":3,`)
		h.expectAt("/api/v1/batches/"+atEngine+"/failed-rows", `"code":"CANCELLED"`)
		if paid := provider.Transactions(); len(paid) != 3 {
			t.Errorf("M-PESA has paid %+v", paid)
		}
	})
}
