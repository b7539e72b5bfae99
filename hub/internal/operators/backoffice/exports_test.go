package backoffice_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

// addRequests stores requests to pay of one payer. Each has started one millisecond after the last.
func addRequests(t *testing.T, store *ops.Store, count int64) {
	c := ops.NewChanges(1, 30)
	c.Progress = ops.Progress{Position: 31, Timestamp: 100_000}
	for n := range count {
		key, at := 1000+n, 10_000+n
		c.Instances[key] = &ops.InstanceChange{New: &ops.Instance{Key: key, ProcessID: "pay", Version: 1, DefinitionKey: 7, StartedAt: at}}
		c.Payments[key] = &ops.PaymentChange{ChangedAt: at, Facts: map[string]json.RawMessage{
			"transactionId": fmt.Appendf(nil, `"request-%d"`, n),
			"tenantId":      json.RawMessage(`"greenbank"`),
			"consentTime":   json.RawMessage(`"P1D"`),
			"payer":         json.RawMessage(`{"partyIdType":"MSISDN","partyIdentifier":"255700"}`),
			"amount":        json.RawMessage(`{"amount":"1.00","currency":"USD"}`),
		}}
	}
	if err := store.Apply(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func TestAnExportIsWholeOrRejectedBeforeItsFirstByte(t *testing.T) {
	const (
		beyondOnePage = 1001
		green         = "Platform-TenantId: greenbank"
		export        = "/api/v1/transactionRequests?command=export"
		ofPayer       = `{"payerId":["255700"]}`
	)
	d := newDesk(t)
	addRequests(t, d.store, beyondOnePage)

	got := d.call("GET", "/api/v1/transfers.csv?requests=true", "")
	if rows := strings.Count(got.text, "request-"); got.status != http.StatusOK || rows != beyondOnePage {
		t.Errorf("the download has the status %d and %d rows", got.status, rows)
	}

	got = d.call("POST", export, ofPayer, green)
	if got.status != http.StatusUnprocessableEntity || !strings.Contains(got.text, "startFrom") {
		t.Errorf("an export beyond the limit gets %d: %.200s", got.status, got.text)
	}

	got = d.call("POST", export+"&startFrom=1970-01-01+00:00:11", ofPayer, green)
	if rows := strings.Count(got.text, "request-"); got.status != http.StatusOK || rows != 1 {
		t.Errorf("a narrowed export has the status %d and %d rows", got.status, rows)
	}
}
