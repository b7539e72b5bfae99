//go:build integration || slow

package payments_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/sdk"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheRoundUpExampleRunsOnFineract(t *testing.T) {
	const tenant = `hooks: {payer: {committed: {process: round-up}}}, grants: [{name: round-up, process: round-up, from: payer, ` +
		`to: payer.savings, most: "1.00", limit: {period: day, amount: "20.00", currency: USD}}]`
	check := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, settings := range map[string]string{"interoperation": "", "payment types": paymentTypes} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := startFineractHub(t, settings+", attributesTable: "+fineractdouble.AttributesTable, tenant)
			model, err := os.ReadFile(filepath.Join(dev.Root(), "examples/round-up/round-up.bpmn"))
			check(t, err)
			h.deployModels(sdk.Resource{Name: "round-up.bpmn", Content: model})
			savings := fineractdouble.Account{Tenant: dev.PayerBank, ExternalID: "savings", Holder: "Ada", Opening: cash.Amount{Currency: "USD"}}
			check(t, h.core.OpenAccount(savings))
			h.pay("without-a-row", dev.PayeeBank, "1.50")

			path := fineractdouble.Root + "/datatables/" + fineractdouble.AttributesTable + "/1?tenantIdentifier=" + dev.PayerBank
			row := httptest.NewRequest(http.MethodPost, path, strings.NewReader(`{"savings": "savings"}`))
			row.SetBasicAuth("hub", "hub")
			h.core.ServeHTTP(httptest.NewRecorder(), row)
			h.pay("with-a-row", dev.PayeeBank, "2.20")
			time.Sleep(5 * time.Second)

			url := hubtest.NewServer(t, h.core).URL + fineractdouble.Root
			books, err := fineract.New(fineract.Options{URL: url, Tenant: dev.PayerBank, User: "hub", Password: "hub", Notes: guard.NewMemory()})
			check(t, err)
			for account, want := range map[ams.Account]string{"savings": "0.80", dev.PayerBank + dev.Payer: "995.50"} {
				if got, _ := books.Balance(t.Context(), account).Value(); got.Available.Decimal() != want {
					t.Errorf("%s has %s, want %s", account, got.Available, want)
				}
			}
			h.ExpectReconciled(dev.PayerBank, "")
		})
	}
}
