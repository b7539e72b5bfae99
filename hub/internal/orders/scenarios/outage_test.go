//go:build integration || slow

package scenarios_test

import (
	"errors"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func startEngine(t *testing.T) *sdk.Client {
	client, err := hubtest.Dial(dev.Start(t, "").Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestOnlyANewSinglePaymentNeedsItsPlaces(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		tenants, err := tenant.Local(contract.PaymentBetweenAccounts, "ledger", dev.PayerBank, dev.PayeeBank)
		if err != nil {
			t.Fatal(err)
		}
		starter := intake.NewStarter(startEngine(t), tenants, nil)
		down := errors.New("the ledger is down")
		for _, step := range []struct {
			name, id                 string
			place                    error
			single, created, refused bool
		}{
			{name: "a payment", id: "1", single: true, created: true},
			{name: "its repeat in an outage", id: "1", place: down, single: true},
			{name: "a new payment in an outage", id: "2", place: down, single: true, refused: true},
			{name: "a batch row in an outage", id: "3", place: down, created: true},
		} {
			starter.Available = func(model.Terms) error { return step.place }
			key := sdk.OnceKey{Tenant: dev.PayerBank, API: journal.APITransfer, Key: step.id}
			_, created, err := starter.Start(t.Context(), intake.Request{
				Once: sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: contract.PaymentBetweenAccounts}, Single: step.single,
				Terms: model.Terms{
					TransactionID: step.id, Tenant: dev.PayerBank, PayeeTenant: dev.PayeeBank, Amount: contract.Amount{Value: "1", Currency: "USD"},
					Payer: contract.Party{Type: "MSISDN", ID: dev.Payer}, Payee: contract.Party{Type: "MSISDN", ID: dev.Payee},
				},
			})
			_, refused := errors.AsType[*intake.UnavailableError](err)
			if created != step.created || refused != step.refused || err != nil && !refused {
				t.Errorf("%s: created is %t, with the error %v", step.name, created, err)
			}
		}
	})
}
