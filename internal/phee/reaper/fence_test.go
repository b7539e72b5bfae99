package reaper_test

import (
	"context"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/reaper"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// onePayment is an engine whose every payment has these variables.
type onePayment struct {
	reaper.Engine
	variables string
}

func (e onePayment) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{Variables: []byte(e.variables)}, nil
}

func noScheme(context.Context, string, string) contract.Result {
	return contract.Result{Outcome: contract.None}
}

func TestAReleaseAfterAnOperatorsRejectionFencesTheCredit(t *testing.T) {
	ten := money.Amount{Minor: 1000, Currency: "USD"}
	for _, credit := range []string{"executed", "late", "spent", "known to be done"} {
		result, kept := `{"outcome":"rejected","source":"operator"}`, credit == "spent"
		if credit == "known to be done" {
			result, kept = `{"outcome":"done"}`, true
		}
		variables := `{"payeeTenantId":"bank","payeeLookup":{"account":"bob"},"hold":{"outcome":"done"},"credit":` + result + `}`
		t.Run(credit, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			subject, err := ledgertest.Make()
			check(err)
			defer func() { check(subject.Close()) }()
			check(subject.OpenAccount("alice", "Alice", ten, ams.PartyID{Type: "MSISDN", Identifier: "1"}))
			check(subject.OpenAccount("bob", "Bob", money.Amount{Currency: "USD"}, ams.PartyID{Type: "MSISDN", Identifier: "2"}))
			bank, ctx := subject.System(), t.Context()
			pay := ams.CreditRequest{Reference: "t:credit", Account: "bob", Amount: ten}
			check(bank.Hold(ctx, ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: ten}).Err())
			if credit != "late" {
				check(bank.Credit(ctx, pay).Err())
			}
			if credit == "spent" {
				check(bank.Hold(ctx, ams.HoldRequest{Reference: "u:hold", Account: "bob", Amount: ten}).Err())
			}

			payer, _ := reaper.FenceBeforeRelease(func(string) (ams.System, bool) { return bank, true }, onePayment{variables: variables}, noScheme, "transfer")("bank")
			released := payer.Release(ctx, ams.ReleaseRequest{Reference: "t:release", Hold: "t:hold"})
			bank.Credit(ctx, pay) // a late copy

			alice, _ := bank.Balance(ctx, "alice").Value()
			bob, _ := bank.Balance(ctx, "bob").Value()
			if alice.Available.Minor+bob.Ledger.Minor != ten.Minor || (released.Kind() == ams.KindDone) == kept {
				t.Errorf("the release is %s; alice has %s available, bob has %s", released, alice.Available, bob.Ledger)
			}
		})
	}
}
