package refunds_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/request"
	"github.com/payhub/payhub/hub/internal/phee/refunds"
)

// log has instances without journals, like those that were started on data format 1.
type log struct {
	intake.Engine
	started map[sdk.OnceKey]sdk.Once
	running bool // what was started has not ended
}

func (l *log) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	once, known := l.started[key]
	if !known {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	text, err := json.Marshal(once.Variables)
	return sdk.InstanceView{Variables: text, Ended: !l.running}, err
}

func handlerOf(l *log, tenants *tenant.Directory) sdk.Handler {
	orders := &intake.Service{Engine: l, Tenants: tenants, Now: time.Now}
	return request.CheckHandler(refunds.Checker{Next: request.BookChecker{Orders: orders}, Orders: orders})
}

// transfer is a transfer of greenbank's customer 1 to bluebank's customer 2, with what ledgers said.
func transfer(ledgers map[string]any) sdk.Once {
	variables := map[string]any{
		"tenantId": "greenbank", "payeeTenantId": "bluebank", "payer": contract.Party{Type: "MSISDN", ID: "1"}, "payee": contract.Party{Type: "MSISDN", ID: "2"},
		"amount": contract.Amount{Value: "10.50", Currency: "USD"},

		"payerLookup": contract.LookupResult{Account: "green-1"}, "payeeLookup": contract.LookupResult{Account: "blue-1"},
	}
	for name, value := range ledgers {
		variables[name] = value
	}
	return sdk.Once{Variables: variables}
}

func TestWhatMayBeGivenBack(t *testing.T) {
	done := map[string]string{"outcome": "done"}
	l := &log{started: map[sdk.OnceKey]sdk.Once{
		{Tenant: "greenbank", API: "transfer", Key: "paid"}: transfer(map[string]any{"hold": done, "credit": done, "book": done}),
		{Tenant: "greenbank", API: "transfer", Key: "held"}: transfer(map[string]any{"hold": done}),
		{Tenant: "greenbank", API: "transfer", Key: "half"}: transfer(map[string]any{"hold": done, "credit": done}),
	}}
	payout := map[string]string{"outcome": "done", "source": "scheme"}
	l.started[sdk.OnceKey{
		Tenant: "greenbank", API: "transfer", Key: "payout",
	}] = transfer(map[string]any{"hold": done, "credit": payout, "book": done})
	// One that was given up, and booked when its success came.
	l.started[sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: "late"}] = transfer(map[string]any{"hold": done, "release": done})
	l.started[sdk.OnceKey{Tenant: "greenbank", API: contract.APILate, Key: "late"}] = sdk.Once{Variables: map[string]any{"inbound": map[string]any{}}}
	l.started[sdk.OnceKey{Tenant: "greenbank", API: contract.APILateSettled, Key: "late"}] = sdk.Once{Variables: map[string]any{"book": done}}
	l.started[sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransfers, Key: "came"}] = sdk.Once{Variables: map[string]any{
		"source": "pinkbank", "quoteId": "q", "account": "blue-1", "credit": done,
		"body": map[string]any{"transferId": "came", "amount": contract.Amount{Value: "10.5", Currency: "USD"}},
	}}
	l.started[sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransfers, Key: "taken back"}] = l.started[sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeTransfers, Key: "came"}]
	l.started[sdk.OnceKey{Tenant: "bluebank", API: contract.APILateSettled, Key: "taken back"}] = sdk.Once{Variables: map[string]any{"reversal": done}}
	side := func(id string) any { return map[string]any{"partyIdInfo": contract.Party{Type: "MSISDN", ID: id}} }
	l.started[sdk.OnceKey{Tenant: "bluebank", API: contract.APISchemeQuotes, Key: "q"}] = sdk.Once{Variables: map[string]any{
		"body": map[string]any{"transactionId": "theirs", "payer": side("1"), "payee": side("2")},
	}}
	tenants, err := tenant.Local("local-transfer", "ledger", "greenbank", "bluebank")
	if err != nil {
		t.Fatal(err)
	}
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, handlerOf(l, tenants))()
	for _, c := range []struct {
		tenant, original, amount string
		code                     contract.Code
		back                     string
	}{
		{"bluebank", "paid", `null`, "", "10.50"},
		{"bluebank", "paid", `{"amount":"4.00","currency":"USD"}`, "", "4.00"},
		{"bluebank", "came", `null`, "", "10.5"}, // over a scheme
		{"bluebank", "late", `null`, "", "10.50"},
		{"bluebank", "taken back", `null`, contract.CodeNotReversible, ""}, // by the scheme, and the credit was reversed
		{"bluebank", "came", `{"amount":"10.51","currency":"USD"}`, contract.CodeLimitExceeded, ""},
		{"greenbank", "came", `null`, contract.CodeOriginalNotFound, ""},
		{"bluebank", "paid", `{"amount":"10.51","currency":"USD"}`, contract.CodeLimitExceeded, ""},
		{"bluebank", "paid", `{"amount":"1.00","currency":"EUR"}`, contract.CodeCurrencyMismatch, ""},
		{"bluebank", "paid", `{"amount":"0","currency":"USD"}`, contract.CodeInvalidRequest, ""},
		{"greenbank", "paid", `null`, contract.CodeOriginalNotFound, ""}, // who paid cannot give it back
		{"bluebank", "nothing", `null`, contract.CodeOriginalNotFound, ""},
		{"bluebank", "held", `null`, contract.CodeNotReversible, ""},
		{"bluebank", "payout", `null`, contract.CodeNotReversible, ""},
		{"bluebank", "half", `null`, contract.CodeNotReversible, ""},
	} {
		end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
			Type: contract.JobRefundCheck, Retries: 3,
			Variables: `{"request":{"tenant":"` + c.tenant + `","original":"` + c.original + `","amount":` + c.amount + `}}`,
		}), "completed", "error", "incident", "waiting")
		var answer contract.Answer[contract.RefundCheckResult]
		if err := json.Unmarshal([]byte(end.Variables), &answer); err != nil {
			t.Errorf("%+v: %+v", c, end)
			continue
		}
		r := answer.Result
		if r.Code != c.code || r.Amount.Value != c.back {
			t.Errorf("%+v: %+v", c, r)
		}
		from, id := "greenbank", c.original
		if c.original == "came" {
			from, id = "", "theirs"
		}
		if c.code == "" && (r.Tenant != "bluebank" || r.PayeeTenant != from || r.Original != id || r.Payer.ID != "2" || r.Payee.ID != "1") {
			t.Errorf("%+v: not turned around: %+v", c, r)
		}
	}
}

// Who is paid hears of it before the payer's side has ended; a refund that is asked for then waits for that.
func TestARefundWaitsForTheEndOfItsPayment(t *testing.T) {
	done := map[string]string{"outcome": "done"}
	key := sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: "half"}
	l := &log{started: map[sdk.OnceKey]sdk.Once{key: transfer(map[string]any{"hold": done, "credit": done})}, running: true}
	tenants, err := tenant.Local("local-transfer", "ledger", "greenbank", "bluebank")
	if err != nil {
		t.Fatal(err)
	}
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, handlerOf(l, tenants))()
	for retries, want := range map[int32]string{3: "waiting", 1: "completed"} {
		end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
			Type: contract.JobRefundCheck, Retries: retries, Variables: `{"request":{"tenant":"bluebank","original":"half"}}`,
		}), "completed", "error", "incident", "waiting")
		if end.State != want {
			t.Errorf("with %d retries left it is %+v", retries, end)
		}
	}
}
