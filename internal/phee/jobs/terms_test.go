package jobs_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/observer"
)

type accepting struct{ ams.System }

func (accepting) Credit(context.Context, ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return ams.Done(ams.Receipt{})
}

// onePayment is an engine with a payment of 5.00 USD that has ordered its hold and its credit.
type onePayment struct {
	held string
	err  error
}

func (o onePayment) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{Journal: []sdk.JournalEntry{
		{Sequence: 1, Kind: record.JournalClient, Name: observer.Terms{}.Journal().Name, Variables: []byte(`{"transactionId":"t",` + usd5 + `}`)},
		{Sequence: 2, Kind: record.JournalJob, Name: contract.JobHold, Variables: fmt.Appendf(nil, `{"request":{"key":"t:hold","account":"ada","amount":{"amount":%q,"currency":"USD"}}}`, o.held)},
		{Sequence: 3, Kind: record.JournalJob, Name: contract.JobCredit, Variables: []byte(`{"request":` + credit + `}`)},
	}}, o.err
}

func (onePayment) Bind(context.Context, sdk.OnceKey, int64) error { return nil }

func (lookedUp) Bind(context.Context, sdk.OnceKey, int64) error { return nil }

// lookedUp is onePayment with the results of its lookups.
type lookedUp struct{ payer, payee string }

func (l lookedUp) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	view, err := onePayment{held: "5.00"}.Lookup(ctx, key)
	view.Journal = append(view.Journal, sdk.JournalEntry{
		Sequence: 4, Kind: record.JournalSet, Variables: fmt.Appendf(nil, `{"payerLookup":{"account":%q},"payeeLookup":{"account":%q}}`, l.payer, l.payee),
	})
	return view, err
}

func TestACreditIsNotSentWithOtherAccountsThanThoseOfTheParties(t *testing.T) {
	for engine, want := range map[lookedUp]ams.Kind{
		{"ada", "bob"}: ams.KindDone, {"", ""}: ams.KindDone, {"ada", "eve"}: ams.KindRejected, {"eve", "bob"}: ams.KindRejected,
	} {
		system, _ := jobs.WithinTerms(func(string) (ams.System, bool) { return accepting{}, true }, engine, entry.APITransfer)("blue")
		request := ams.CreditRequest{Reference: "t:credit", Account: "bob", Amount: money.Amount{Minor: 500, Currency: "USD"}}
		if got := system.Credit(observer.WithTenantHint(t.Context(), "green"), request); got.Kind() != want {
			t.Errorf("%+v: %s", engine, got)
		}
	}
}

func TestACreditBeyondTheTermsIsNotSent(t *testing.T) {
	for name, test := range map[string]struct {
		engine   onePayment
		key      ams.Reference
		minor    int64
		currency money.Currency
		want     ams.Kind
	}{
		"the agreed amount":    {onePayment{held: "5.00"}, "t:credit", 500, "USD", ams.KindDone},
		"fees on both sides":   {onePayment{held: "5.10"}, "t:credit", 490, "USD", ams.KindDone},
		"a further credit":     {onePayment{held: "5.00"}, "t:fee", 600, "USD", ams.KindDone},
		"an unknown payment":   {onePayment{err: sdk.ErrNotFound}, "t:credit", 600, "USD", ams.KindDone},
		"too much":             {onePayment{held: "5.01"}, "t:credit", 501, "USD", ams.KindRejected},
		"another currency":     {onePayment{held: "5.00"}, "t:credit", 500, "EUR", ams.KindRejected},
		"too little held":      {onePayment{held: "4.99"}, "t:credit", 500, "USD", ams.KindRejected},
		"an engine that fails": {onePayment{err: errors.New("no leader")}, "t:credit", 500, "USD", ams.KindNotSent},
	} {
		system, _ := jobs.WithinTerms(func(string) (ams.System, bool) { return accepting{}, true }, test.engine, entry.APITransfer)("blue")
		request := ams.CreditRequest{Reference: test.key, Account: "bob", Amount: money.Amount{Minor: test.minor, Currency: test.currency}}
		if got := system.Credit(observer.WithTenantHint(t.Context(), "green"), request); got.Kind() != test.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}
