package intake_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

func startEngine(t *testing.T) *sdk.Client {
	client, err := hubtest.Dial(dev.Start(t, "").Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestEveryNodeFollowsTheFirstCertainModel(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		client := startEngine(t)
		for _, step := range []struct {
			name, tenant                                            string
			inferred, uncertain, oldFormat, replaced, limited, want bool
		}{
			{name: "an older format stores nothing", tenant: "a", oldFormat: true},
			{name: "an uncertain inference stores nothing", tenant: "a", uncertain: true},
			{name: "the first certain one is stored", tenant: "a", inferred: true, want: true},
			{name: "a node with other roles follows", tenant: "a", want: true},
			{name: "a later copy of the released flow runs", tenant: "a", replaced: true},
			{name: "but not for a tenant with limits, whose payments it would reject", tenant: "a", replaced: true, limited: true, want: true},
			{name: "a node without its store follows", tenant: "a", uncertain: true, want: true},
			{name: "another tenant has its own model", tenant: "b"},
			{name: "and keeps it", tenant: "b", inferred: true},
		} {
			node := intake.Models{
				Engine: client, Log: slog.New(slog.DiscardHandler),
				Infer:    func(context.Context, string) (bool, bool) { return step.inferred, !step.uncertain },
				Replaced: func(context.Context, string) bool { return step.replaced },
				Stores:   func(context.Context) (bool, error) { return !step.oldFormat, nil },
			}
			owner := tenant.Tenant{ID: step.tenant, Scheme: tenant.SchemeLocal, Limited: step.limited}
			if legs, err := node.HasLegs(t.Context(), owner); legs != step.want || err != nil {
				t.Errorf("%s: got %t and %v", step.name, legs, err)
			}
		}
	})
}

func TestOnlyANewSinglePaymentNeedsItsPlaces(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		tenants, err := tenant.Local(contract.PaymentBetweenAccounts, "ledger", dev.PayerBank, dev.PayeeBank)
		if err != nil {
			t.Fatal(err)
		}
		starter := intake.NewStarter(startEngine(t), tenants, nil, nil)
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
			starter.Available = func(payment.Terms) error { return step.place }
			key := sdk.OnceKey{Tenant: dev.PayerBank, API: journal.APITransfer, Key: step.id}
			_, created, err := starter.Start(t.Context(), intake.Request{
				Once: sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: contract.PaymentBetweenAccounts}, Single: step.single,
				Terms: payment.Terms{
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
